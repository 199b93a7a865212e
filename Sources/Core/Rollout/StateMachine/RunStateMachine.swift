package import ClusterModel
package import Planning

/// The state machine of a run. It receives events and cluster changes, and returns the next actions, such as evictions.
///
/// It does no I/O and has no clock. To resume a run, replay the journal through `apply`, then pass a new snapshot of
/// the cluster.
package struct RunStateMachine: Sendable {
    /// Only events and new freezes change this, and the two actions whose outcome a crash can lose: a cordon and a step.
    package private(set) var recorded: RecordedRun
    var session = RunSession()
    /// The live state of the cluster. Nil before the first snapshot, and while the watch on the cluster is down.
    package internal(set) var cluster: WatchedClusterCache?
    private(set) var now = Instant(milliseconds: 0)

    /// From this size on, a run accepts short delays to save requests and CPU time.
    package static let nodesOfLargeRun = 50

    package init(_ spec: RunStateMachineConfiguration) { recorded = RecordedRun(spec) }

    package var spec: RunStateMachineConfiguration { recorded.spec }
    package var nodes: [String: NodeProgress] { recorded.nodes }
    package var waveIndex: Int { recorded.waveIndex }
    package var currentWave: Wave? { recorded.currentWave }
    package var stopReason: LocalizableMessage? { recorded.stopReason }
    package var isAborting: Bool { recorded.isAborting }
    package var conclusion: RunFinalStatus? { recorded.conclusion }

    package enum Input: Sendable {
        /// An event that has been written to the journal.
        case recorded(RunEvent)
        /// A check on the live cluster has found that the wave is not safe to start at the moment. `reason` says why.
        case validationFailed(wave: Int, reason: LocalizableMessage? = nil)
        /// A check has found that no node can safely start before its planned wave at the moment.
        case noEarlyStart
        /// The next playbook step starts on the node. From now on, the step might be half done.
        case stepStarted(node: String)
        /// An attempt of the check that this effect makes has not passed.
        case attemptFailed(RunEffect, FailedAttempt)
        /// The baseline needs the probe pods and the connections of these nodes.
        case baselinePlanned(nodes: [String])
        case nodeMeasured(String)
        case probePodCreated(node: String, pod: PodID)
        case podsChecked([PodReachability])
        case servicesObserved([ServiceObservation: ServiceObservation.Answer], askedAt: Instant)
        /// The preparation steps of the next task have ended. They might have taken a long time.
        case taskPrepared
        /// No script of the task is known to run any more.
        case scriptEnded(BetweenWavesTask)
        /// This action was given up before it finished, so no result will arrive for it.
        case dropped(RunEffect)
        case observed(Cluster)
        /// The cluster has changed since the last input.
        case clusterChanged(ClusterChange)
        /// The watch is down: changes of the cluster might have been missed since this time.
        case watchLost(since: Instant)
        /// The API server answers slowly. The executor repeats this input while that lasts.
        case serverIsSlow
        case tick
    }

    /// Applies an input, and returns the effects to perform next.
    package mutating func handle(_ input: Input, at instant: Instant) -> [RunEffect] {
        receive(input, at: instant)
        let effects = nextEffects()
        for case .cordon(let node) in effects { recorded.nodes[node]?.mayBeCordoned = true }
        return effects
    }

    /// Adds freezes that the settings have got since the run began. Returns false if it knows them all.
    package mutating func add(_ freezes: [MaintenanceFreeze]) -> Bool {
        let new = freezes.filter { !spec.windows.freezes.contains($0) }
        recorded.spec.windows.freezes += new
        return !new.isEmpty
    }

    /// Updates the state for one event. Replaying a journal calls this method for each of its events.
    package mutating func apply(_ event: RunEvent, at instant: Instant) {
        recorded.apply(event, at: instant)
        updateSession(after: event, at: instant)
    }

    /// Starts a pause before the next validation, four times as long as the last validation took. Without it, a large
    /// cluster would keep the CPU busy all the time.
    ///
    /// A validation also waits for the API and for etcd, which costs no CPU. So the cluster's size limits the pause.
    mutating func startValidationCooldown() {
        let limit = Duration.milliseconds(2) * (cluster?.nodes.count ?? 0)
        session.validationCooldownEnd = now + min(now.since(session.validationRequestedAt) * 4, limit)
    }

    /// Updates the state for an input, but does not compute the next actions. Use this method if more inputs are
    /// already waiting.
    package mutating func receive(_ input: Input, at instant: Instant) {
        now = max(now, instant)
        switch input {
        case .recorded(let event): apply(event, at: instant)
        case .validationFailed(let wave, let reason):
            session.inFlight.remove { $0 == .validateWave(wave: wave) }
            session.validationFailure = reason
            session.nextValidationAt = now + .seconds(2)
            startValidationCooldown()
        case .noEarlyStart:
            backOffEarlyStarts()
            startValidationCooldown()
        case .stepStarted(let node): recorded.nodes[node]?.stepBegan = true
        case .attemptFailed(let effect, let attempt): track(attempt, of: effect)
        case .scriptEnded(let task): session.tasksWithoutScript.insert(task)
        case .taskPrepared: forgetAnswersOfWaveGates()
        case .baselinePlanned(let nodes): session.nodesToMeasure = nodes
        case .nodeMeasured(let node): session.nodesToMeasure.removeAll { $0 == node }
        case .probePodCreated(let node, let pod): session.probePods[node] = pod
        case .servicesObserved(let answers, let start): track(answers, askedAt: start)
        case .podsChecked(let answers): track(answers)
        case .dropped(let effect):
            session.inFlight.remove(effect)
            session.checks[effect] = nil
        case .observed(let snapshot):
            session.lastKnownReplicas.extendDeadlines(by: session.watchGaps.end(at: now))
            applySnapshot(snapshot)
            rememberControlPlane(of: snapshot)
            session.blockingLimits = [:]
            session.earlyStartSearchPausedUntil = now
            trackReturnedPods()
            watchReturned()
            trackAllPods()
            trackConfirmedCordons()
            checkCordonOwners()
        case .clusterChanged(let change):
            invalidateBlockingLimits(after: change)
            trackPods(before: change)
            if applyChange(change) { session.earlyStartSearchPausedUntil = now }
            if case .node(let node) = change {
                trackNotReadyTime(of: node.name)
                watchCordon(node.name)
            }
            if case .nodeGone(let node) = change { trackNotReadyTime(of: node) }
            if case .pod(let pod) = change, let node = pod.node {
                trackReturnedPods(on: node)
                if pod.isHealthy { shortenEarlyStartDelay() }
            }
        case .watchLost(let since):
            session.watchGaps.begin(at: min(since, now))
            dropCluster()
        case .serverIsSlow: session.watchGaps.recordSlowServer(at: now)
        case .tick: break
        }
        let clock = wallTime
        cluster?.updateAvailability(until: clock)
        expireLostPods()
    }

    /// The wall-clock time, which the cluster and the users use. The run's internal clock (`now`) never goes backwards,
    /// so it might be ahead of the wall clock.
    var wallTime: Instant { now + (.zero - spec.windows.clockOffset) }

    /// The next time, on the run's internal clock, when a pod has been Ready for its `minReadySeconds`.
    var nextAvailability: Instant? { cluster?.nextAvailability.map { $0 + spec.windows.clockOffset } }

    package var serverSlowSince: Instant? { session.watchGaps.slowSince(at: now) }
    package var isServerSlow: Bool { serverSlowSince != nil }

    /// When a timeout ends, without the time in which the watch was down or the API server was slow.
    package func deadline(for limit: Duration, since start: Instant) -> Instant {
        session.watchGaps.deadline(for: limit, since: start)
    }

    /// The task that is running now.
    package var runningTask: BetweenWavesTask? {
        for effect in session.inFlight.globalEffects {
            switch effect {
            case .runTask(let task), .awaitScript(let task): return task
            default: continue
            }
        }
        return nil
    }

    package func runningTask(named name: String) -> BetweenWavesTask? {
        runningTask.flatMap { $0.name == name ? $0 : nil }
    }

    /// Returns the counts of all nodes by state, from the cache if possible.
    package mutating func nodeCounts() -> NodeProgressCounts {
        if let cachedCounts = session.cachedCounts { return cachedCounts }
        let fresh = NodeProgressCounts(
            unrecovered: (currentWave?.nodes ?? []).filter { nodes[$0]?.phase != .recovered },
            leftForUser: nodes.filter { $0.value.phase == .failed || $0.value.isSkippedAndCordoned }.keys.sorted(),
            unavailable: nodes.values.count { $0.isCordoned || $0.phase == .admitted },
            done: nodes.values.count { [.returned, .recovered, .skipped].contains($0.phase) },
            skipped: nodes.values.count { $0.phase == .skipped }
        )
        session.cachedCounts = fresh
        return fresh
    }

    mutating func invalidateCounts() {
        session.cachedCounts = nil
        session.earlyStartSearchPausedUntil = now
    }

    /// The deadline for the current wave to pass its validation against the live cluster. Nil if no wave waits for its
    /// validation.
    package var validationDeadline: Instant? {
        recorded.isAdmitted
            ? nil : session.waitingSince.map { session.watchGaps.deadline(for: spec.timeouts.recover, since: $0) }
    }
}

/// A summary of all nodes of a run. It is cached until a node makes progress, so that a decision in a large run does
/// not scan all nodes.
package struct NodeProgressCounts: Sendable {
    /// The nodes of the current wave that have not recovered yet. A node has recovered when it is maintained and its
    /// workloads are healthy again.
    package var unrecovered: [String]
    /// The nodes of all waves that have failed, or that a skip has left cordoned.
    package var leftForUser: [String]
    /// The number of nodes that are cordoned, or about to be.
    package var unavailable: Int
    /// The number of nodes that are finished or skipped.
    package var done: Int
    package var skipped: Int
}
