package import ClusterModel
package import Planning

/// A campaign as a value machine: told what happened and what the cluster looks like, it answers with what to do next.
///
/// It does nothing itself and has no clock. Its state is the fold of `apply` over the journal's events; what it sees of
/// the cluster is never state, so a run that died goes on from its journal and the next look.
package struct RunStateMachine: Sendable {
    package internal(set) var spec: RunSpec
    package internal(set) var nodes: [String: NodeProgress]
    /// The wave that is admitted and not finished, or the next one; the number of waves when all are done.
    package internal(set) var waveIndex = 0
    /// Healthy pods of each workload when the present wave was admitted.
    package internal(set) var baseline: [WorkloadID: Int] = [:]
    /// Pods of each workload that wait for their own node's return.
    package internal(set) var waitingForNode: [WorkloadID: Int] = [:]
    /// Until when the canary wave before the present one is watched.
    package internal(set) var soakEnd: Instant?
    /// How many nodes the plan has in canary waves, by the version of these waves.
    let canarySizes: [Version?: Int]
    package internal(set) var isAdmitted = false
    /// Nodes on which everything is done that the playbook does before they leave service.
    package internal(set) var prepared: Set<String> = []
    /// Nodes that carry the steering mark, or may do so while `marksAreCertain` is false.
    package internal(set) var taintedNodes: Set<String> = []
    var areTaintsConfirmed = true
    /// Why nothing new starts any more.
    package internal(set) var stopReason: String?
    /// True if the cause in `stopping` is a request to stop, and no failure.
    package internal(set) var stopsOnRequest = false
    /// Nodes at work come to a stop after their present step.
    package internal(set) var isHurried = false
    /// The campaign is being given up.
    package internal(set) var isAborting = false
    package internal(set) var openGates: Set<GateAtRunPoint> = []
    /// The gate that stopped the run, and why.
    package internal(set) var failedGate: String?
    /// When something was last done to a node, in a wave that has not ended.
    var lastNodeEventAt: Instant?
    /// Why the present wave does not start yet, as said last.
    package internal(set) var pauseReason: String?
    package internal(set) var conclusion: RunConclusion?
    /// The code of the last halt.
    var haltCode: HaltCode?
    /// Pods that move to emptier nodes after the last wave.
    var rebalanceProgress = RebalanceProgress()

    /// The cluster as it is; nil before the first look and while changes may have been missed.
    package internal(set) var cluster: LiveCluster?
    /// When the maintenance window opens that the present wave waits for; nil where it waits for none.
    var awaitedWindowStart: Instant?
    /// Since when the present wave waits for its proof or for its workloads.
    var waitingSince: Instant?
    /// How often the remaining waves were reordered or replanned since a wave last started.
    var postponements = 0
    /// A proof that failed is not asked for again before this.
    var proofDue = Instant(milliseconds: 0)
    /// When the latest proof was asked for, of a wave or a guest, and before when there is to be no other.
    var proofRequestedAt = Instant(milliseconds: 0)
    var proofCooldownEnd = Instant(milliseconds: 0)
    /// The next invitation is not worth its proof before this, and how long the pause after it is.
    var earlyStartDue = Instant(milliseconds: 0)
    var earlyStartDelay = RunStateMachine.minEarlyStartDelay
    /// Nobody could be invited at the last look: until something changes, there is no other before this.
    var idleUntil = Instant(milliseconds: 0)
    /// What kept nodes from starting at the last look.
    var blockingLimits: [String: BudgetPrecheck.BlockingDisruptionLimit] = [:]
    /// Whether nodes have recovered is not looked at again before this.
    var recoveryDue = Instant(milliseconds: 0)
    /// By node: the workloads of the pods that it had when it was cordoned, but for those that have been whole since its
    /// return.
    var workloadsToRecover: [String: Set<WorkloadID>] = [:]
    /// Since when a workload has missed pods, as seen whenever somebody might start.
    var shortfallSince: [WorkloadID: Instant] = [:]
    /// Since when all nodes that are out have waited for pods without a place, and how often one went back for that.
    var blockedSince: Instant?
    var deadlockUncordons = 0
    /// Of workloads that nobody reads.
    var replicas = LastKnownReplicas()
    /// Nil where the nodes are to be looked through anew.
    private var cachedCounts: NodeCounts?
    /// What has come to cordoned nodes, by node.
    var returnedPods: [String: ReturnedPods] = [:]
    /// Since when a node that had come back has not been Ready.
    var notReadySince: [String: Instant] = [:]
    /// This tracks the maintained nodes that have not started a pod yet.
    var podChecks = PodStartTracker()
    /// Nodes of the run that the cluster has shown cordoned since the run did that.
    var confirmedCordons: Set<String> = []
    /// Nodes that an earlier process of the run had, until it is known whose they are.
    var uncheckedCordons: Set<String> = []
    /// Those that turned out to be somebody else's, each with what is to be said of it.
    var pendingSkips: [String: SkipReason] = [:]
    /// Whom the run has evicted, by node.
    var evictedPods: [String: [EvictedPod]] = [:]
    var inFlight = InFlightEffects()
    var watchGaps = WatchGaps()
    var now = Instant(milliseconds: 0)
    /// Why the wave that is next had no proof when it was last asked for.
    var proofFailure: String?

    package init(_ spec: RunSpec) {
        self.spec = spec
        canarySizes = spec.waves.filter(\.isCanary).reduce(into: [:]) {
            $0[$1.version, default: 0] += $1.nodes.count
        }
        nodes = Dictionary(
            spec.waves.flatMap(\.nodes).map { ($0, NodeProgress()) },
            uniquingKeysWith: { first, _ in first }
        )
    }

    package enum Input: Sendable {
        /// An event that the journal holds by now.
        case recorded(RunEvent)
        /// The wave's proof does not hold at the moment, and why.
        case unproven(wave: Int, reason: String? = nil)
        /// None of the nodes may start beside those that are out at the moment.
        case noEarlyStart
        /// The node's next step begins on its machine: from here on it may be half done.
        case stepStarted(node: String)
        /// The node's probe pod has not started yet, for this reason.
        case probeWaits(node: String, reason: String)
        /// The effect was given up, and nothing came of it.
        case dropped(RunEffect)
        case observed(Cluster)
        /// What is different since.
        case changed(ClusterChange)
        /// Changes of the cluster may have been missed since then.
        case watchLost(since: Instant)
        case tick
    }

    /// Takes in what happened and says what to do next.
    package mutating func handle(_ input: Input, at instant: Instant) -> [RunEffect] {
        receive(input, at: instant)
        return decide()
    }

    /// What a big cluster takes seconds to prove is not to keep this machine busy all the time.
    mutating func startProofCooldown() { proofCooldownEnd = now + now.since(proofRequestedAt) * 4 }

    /// Takes in what happened, where more of it is to come before the next decision.
    package mutating func receive(_ input: Input, at instant: Instant) {
        now = max(now, instant)
        switch input {
        case .recorded(let event): apply(event, at: instant)
        case .unproven(let wave, let reason):
            inFlight.remove { $0 == .prove(wave: wave) }
            proofFailure = reason
            proofDue = now + .seconds(2)
            startProofCooldown()
        case .noEarlyStart:
            backOffEarlyStarts()
            startProofCooldown()
        case .stepStarted(let node): nodes[node]?.stepBegan = true
        case .probeWaits(let node, let reason):
            podChecks.probes[node, default: PodStartTracker.PendingProbePod(since: now, reason: reason)].reason = reason
        case .dropped(let effect): inFlight.remove(effect)
        case .observed(let snapshot):
            replicas.extend(by: watchGaps.end(at: now))
            applySnapshot(snapshot)
            blockingLimits = [:]
            idleUntil = now
            trackReturnedPods()
            watchReturned()
            watchCordons()
            checkCordonOwners()
        case .changed(let change):
            invalidateBlockingLimits(after: change)
            if applyChange(change) { idleUntil = now }
            if case .node(let node) = change {
                watchReturned(node.name)
                watchCordon(node.name)
            }
            if case .nodeGone(let node) = change { watchReturned(node) }
            if case .pod(let pod) = change, let node = pod.node {
                trackReturnedPods(on: node)
                if pod.isHealthy { shortenEarlyStartDelay() }
            }
        case .watchLost(let since):
            watchGaps.begin(at: min(since, now))
            dropCluster()
        case .tick: break
        }
        let clock = wallTime
        cluster?.updateAvailability(until: clock)
        expireLostPods()
    }

    /// What the clock on the wall says, by which the cluster and people date things.
    var wallTime: Instant { now + (.zero - spec.windows.clockOffset) }

    /// When the next pod counts as available, in the run's own time.
    var nextAvailability: Instant? { cluster?.nextAvailability.map { $0 + spec.windows.clockOffset } }

    /// The present wave; nil when all are done.
    package var wave: Wave? { waveIndex < spec.waves.count ? spec.waves[waveIndex] : nil }

    /// The number of the present wave, or of the last one when all are done, and that of the last.
    ///
    /// A wave whose nodes have all started earlier is gone, and the others keep their numbers.
    package var waveNumbers: (present: Int, last: Int) {
        let last = spec.waves.last?.number ?? 0
        return (wave?.number ?? last, last)
    }

    /// What is known of all nodes together.
    package mutating func nodeCounts() -> NodeCounts {
        if let cachedCounts { return cachedCounts }
        let fresh = NodeCounts(
            unrecovered: (wave?.nodes ?? []).filter { nodes[$0]?.phase != .recovered },
            unavailable: nodes.values.count { $0.isCordoned || $0.phase == .admitted },
            done: nodes.values.count { [.returned, .recovered, .skipped].contains($0.phase) }
        )
        cachedCounts = fresh
        return fresh
    }

    mutating func invalidateCounts() {
        cachedCounts = nil
        idleUntil = now
    }

    /// The present wave as it is still to be proven: without the nodes that an interrupted run has begun or served.
    package var waveToProve: Wave? {
        guard var wave else { return nil }
        wave.nodes = wave.nodes.filter { nodes[$0]?.phase == .pending || nodes[$0]?.needsProof == true }
        return wave
    }

    /// When the run halts if the present wave cannot be proven before; nil where none waits for its proof.
    package var proofDeadline: Instant? {
        isAdmitted ? nil : waitingSince.map { watchGaps.deadline(for: spec.timeouts.recover, since: $0) }
    }

    /// Nodes of the run that it has taken from the scheduler and not given back, as far as it knows.
    package var cordonedNodes: [String] { nodes.filter(\.value.needsUncordon).map(\.key).sorted() }
}

/// A look through all nodes, kept until one of them gets further: in a big campaign a decision is to cost what is at work.
package struct NodeCounts: Sendable {
    /// Nodes of the present wave about which something may still have to be decided.
    package var unrecovered: [String]
    /// How many nodes are out, or about to be.
    package var unavailable: Int
    /// How many are back for good, or left out.
    package var done: Int
}
