package import ClusterModel
package import Planning

/// The state machine of a run. It receives events and changes of the cluster. It returns the next actions to perform
/// (`RunEffect`s), such as cordons and evictions.
///
/// The state machine does no I/O and has no clock. Replaying the journal's events through `apply` restores its state.
/// The journal does not contain the cluster's state, so a resumed run also needs a new snapshot of the cluster.
package struct RunStateMachine: Sendable {
    package internal(set) var spec: RunSpec
    package internal(set) var nodes: [String: NodeProgress]
    /// The index of the current wave, or of the next one between waves. Equals the number of waves when all are done.
    /// Restored from the journal.
    package internal(set) var waveIndex = 0
    /// The number of healthy pods of each workload at the start of the current wave. Restored from the journal.
    package internal(set) var baseline: [WorkloadID: Int] = [:]
    /// For each workload: the number of evicted pods that can run only on their old node. They stay Pending until that
    /// node is uncordoned. Restored from the journal.
    package internal(set) var waitingForNode: [WorkloadID: Int] = [:]
    /// The end of the soak time. After a canary wave (a small test wave), the run watches the cluster for problems
    /// until this time. Only then may the next wave start. Restored from the journal.
    package internal(set) var soakEnd: Instant?
    /// For each target version: the number of nodes in the plan's canary waves. A canary wave is a small wave that
    /// tests the playbook first.
    let canarySizes: [Version?: Int]
    package internal(set) var isAdmitted = false
    /// The nodes whose preparation steps are done. Restored from the journal.
    package internal(set) var prepared: Set<String> = []
    /// The nodes that have Evenkeel's `PreferNoSchedule` taint, because they await maintenance. While
    /// `areTaintsConfirmed` is false, some of them may not have the taint. Restored from the journal.
    package internal(set) var taintedNodes: Set<String> = []
    var areTaintsConfirmed = true
    /// The reason why the run is stopping. While it is set, no further node starts its maintenance. Restored from the
    /// journal.
    package internal(set) var stopReason: String?
    /// True if the run is stopping because a stop was requested, and not because something failed.
    package internal(set) var stopsOnRequest = false
    /// True if the run was asked to stop sooner. Nodes in maintenance then finish only their current step, not the
    /// whole playbook. Restored from the journal.
    package internal(set) var isHurried = false
    /// True if the run is being aborted. Restored from the journal.
    package internal(set) var isAborting = false
    package internal(set) var openGates: Set<TriggeredHealthGate> = []
    /// The name of the gate (a user-defined check) whose failure stopped the run, with the reason. Restored from the
    /// journal.
    package internal(set) var failedGate: String?
    /// The time of the last event about a node of the current wave, such as a cordon or an eviction. Restored from the
    /// journal.
    var lastNodeEventAt: Instant?
    /// The last reported reason why the current wave has to wait. Restored from the journal.
    package internal(set) var pauseReason: String?
    package internal(set) var conclusion: RunConclusion?
    /// The machine-readable reason why the run last halted. Restored from the journal.
    var haltCode: HaltReasonCode?
    /// The progress of moving pods to emptier nodes after the last wave. Restored from the journal.
    var rebalanceProgress = RebalanceProgress()

    /// The live state of the cluster. Nil before the first snapshot, and while the watch on the cluster is down. Not
    /// restored from the journal.
    package internal(set) var cluster: WatchedClusterCache?
    /// The start of the maintenance window that the current wave waits for; nil if it waits for none. Not restored from
    /// the journal.
    var awaitedWindowStart: Instant?
    /// The time when the run began to wait. Before a wave, the run waits until the wave is safe to start. After a wave,
    /// it waits until the workloads are healthy again. Not restored from the journal.
    var waitingSince: Instant?
    /// How often the run has reordered or replanned its remaining waves since it last started a wave. Resuming the run
    /// resets the count.
    var postponements = 0
    /// The earliest time to check again on the live cluster whether the wave is safe to start. Set after a check has
    /// failed. Not restored from the journal.
    var proofDue = Instant(milliseconds: 0)
    /// The run checks on the live cluster whether nodes are safe to drain. This is the time when it last requested such
    /// a check. `proofCooldownEnd` is the earliest time for the next check. Neither property is restored from the
    /// journal.
    var proofRequestedAt = Instant(milliseconds: 0)
    var proofCooldownEnd = Instant(milliseconds: 0)
    /// The earliest time to check again whether a node can start its maintenance before its planned wave.
    /// `earlyStartDelay` is the pause after a check that found no such node. Neither is restored from the journal.
    var earlyStartDue = Instant(milliseconds: 0)
    var earlyStartDelay = RunStateMachine.minEarlyStartDelay
    /// The run searches for nodes that can start their maintenance before their planned wave. If a search finds none,
    /// the next search waits until this time. A change of the cluster or of the run ends the wait earlier. Not restored
    /// from the journal.
    var idleUntil = Instant(milliseconds: 0)
    /// For each node: the disruption limit, such as a PDB, that blocked the last attempt to drain it ahead of the plan.
    /// Not restored from the journal.
    var blockingLimits: [String: BudgetPrecheck.BlockingDisruptionLimit] = [:]
    /// The earliest time to check again whether the workloads of uncordoned nodes are healthy again. Not restored from
    /// the journal.
    var recoveryDue = Instant(milliseconds: 0)
    /// For each node: the workloads that must become healthy again before the node counts as recovered. At first these
    /// are all workloads that had pods on the node when it was cordoned. Not restored from the journal.
    var workloadsToRecover: [String: Set<WorkloadID>] = [:]
    /// For each workload with too few healthy pods: the time when the run first noticed that. Updated whenever the run
    /// tries to start a node's maintenance before its planned wave. Not restored from the journal.
    var shortfallSince: [WorkloadID: Instant] = [:]
    /// The time when the drains became deadlocked. In a deadlock, PDBs block all drains until a Pending pod starts, but
    /// no schedulable node has room for that pod. `deadlockUncordons` counts how often the run has uncordoned a node to
    /// make room. Neither property is restored from the journal.
    var blockedSince: Instant?
    var deadlockUncordons = 0
    /// The estimated replica counts of workloads whose controller objects Evenkeel does not read, such as a CloneSet.
    /// Not restored from the journal.
    var replicas = LastKnownReplicas()
    /// A cache of how many of the run's nodes are unavailable or finished. Nil if the counts have to be computed again.
    private var cachedCounts: NodeProgressCounts?
    /// For each cordoned node: the pods that the scheduler has put on it because they tolerate the cordon. After a
    /// resume, the entries are rebuilt from the live cluster and `evictedPods`.
    var returnedPods: [String: ReturnedPods] = [:]
    /// The time since which each maintained node has been NotReady. Not restored from the journal.
    var notReadySince: [String: Instant] = [:]
    /// Tracks the maintained nodes that have not started a pod yet. Partly restored from the journal.
    var podChecks = PodStartTracker()
    /// The nodes whose cordon by this run has already appeared in the watch on the cluster. Not restored from the
    /// journal.
    var confirmedCordons: Set<String> = []
    /// The nodes that the run had cordoned before it was resumed or aborted. A user may have changed these cordons in
    /// the meantime. So the run checks them in the next snapshot of the cluster, and then clears this set. Derived from
    /// the journal.
    var uncheckedCordons: Set<String> = []
    /// The nodes that are about to be skipped, each with the reason. Either a user or another tool has changed the
    /// node's cordon, or a user has asked to skip the node. Only the skip requests of users are restored from the
    /// journal.
    var pendingSkips: [String: NodeSkipReason] = [:]
    /// The pods that the run has evicted, by node. Restored from the journal.
    var evictedPods: [String: [EvictedPod]] = [:]
    var inFlight = InFlightEffects()
    var watchGaps = WatchGaps()
    var now = Instant(milliseconds: 0)
    /// The reason why the next wave failed its last validation against the live cluster. Not restored from the journal.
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
        /// An event that has been written to the journal.
        case recorded(RunEvent)
        /// A check on the live cluster has found that the wave is not safe to start at the moment. `reason` says why.
        case unproven(wave: Int, reason: String? = nil)
        /// The run has checked whether nodes of later waves can be drained now, ahead of the plan. At the moment, this
        /// is not safe for any of the checked nodes.
        case noEarlyStart
        /// The next playbook step starts on the node. From now on, the step may be half done.
        case stepStarted(node: String)
        /// The probe pod, which tests that the node can start pods, has not started yet, for this reason.
        case probeWaits(node: String, reason: String)
        /// This action was given up before it finished, so no result will arrive for it.
        case dropped(RunEffect)
        case observed(Cluster)
        /// The cluster has changed since the last input.
        case changed(ClusterChange)
        /// The watch is down: changes of the cluster may have been missed since this time.
        case watchLost(since: Instant)
        case tick
    }

    /// Applies an input, and returns the effects to perform next.
    package mutating func handle(_ input: Input, at instant: Instant) -> [RunEffect] {
        receive(input, at: instant)
        return decide()
    }

    /// Starts a pause between two checks of whether nodes are safe to drain. The pause is four times as long as the
    /// last check took. On a large cluster a check takes seconds. Without a pause, Evenkeel would use the CPU all the
    /// time.
    mutating func startProofCooldown() { proofCooldownEnd = now + now.since(proofRequestedAt) * 4 }

    /// Updates the state for an input, but does not compute the next actions. Use this method if more inputs are
    /// already waiting.
    package mutating func receive(_ input: Input, at instant: Instant) {
        now = max(now, instant)
        switch input {
        case .recorded(let event): apply(event, at: instant)
        case .unproven(let wave, let reason):
            inFlight.remove { $0 == .validateWave(wave: wave) }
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

    /// The wall-clock time, which the cluster and the users use. The run's internal clock (`now`) never goes backwards,
    /// so it may be ahead of the wall clock.
    var wallTime: Instant { now + (.zero - spec.windows.clockOffset) }

    /// The next time when a pod becomes available, because it has been Ready for its `minReadySeconds`. The time is
    /// converted to the run's internal clock, which may be ahead of the wall clock.
    var nextAvailability: Instant? { cluster?.nextAvailability.map { $0 + spec.windows.clockOffset } }

    /// The current wave. Nil when all waves are done.
    package var wave: Wave? { waveIndex < spec.waves.count ? spec.waves[waveIndex] : nil }

    /// The numbers of the current wave and of the last wave. When all waves are done, both are the number of the last
    /// wave.
    ///
    /// Wave numbers can have gaps. If all nodes of a wave were maintained ahead of the plan, that wave is removed. The
    /// other waves keep their numbers.
    package var waveNumbers: (present: Int, last: Int) {
        let last = spec.waves.last?.number ?? 0
        return (wave?.number ?? last, last)
    }

    /// Returns the counts of all nodes by state, from the cache if possible.
    package mutating func nodeCounts() -> NodeProgressCounts {
        if let cachedCounts { return cachedCounts }
        let fresh = NodeProgressCounts(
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

    /// The current wave, reduced to the nodes that still need a safety check. The check tests on the live cluster
    /// whether the nodes can be drained now.
    package var waveToProve: Wave? {
        guard var wave else { return nil }
        wave.nodes = wave.nodes.filter { nodes[$0]?.phase == .pending || nodes[$0]?.needsProof == true }
        return wave
    }

    /// The deadline for the current wave to pass its validation against the live cluster. Nil if no wave waits for its
    /// validation.
    package var proofDeadline: Instant? {
        isAdmitted ? nil : waitingSince.map { watchGaps.deadline(for: spec.timeouts.recover, since: $0) }
    }

    /// The nodes that the run has cordoned, or may have cordoned, and has not uncordoned.
    package var cordonedNodes: [String] { nodes.filter(\.value.needsUncordon).map(\.key).sorted() }
}

/// A summary of all nodes of a run. It is cached until a node makes progress, so that a decision in a large run does
/// not scan all nodes.
package struct NodeProgressCounts: Sendable {
    /// The nodes of the current wave that have not recovered yet. A node has recovered when it is maintained and its
    /// workloads are healthy again.
    package var unrecovered: [String]
    /// The number of nodes that are cordoned, or about to be.
    package var unavailable: Int
    /// The number of nodes that are finished or skipped.
    package var done: Int
}
