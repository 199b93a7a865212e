package import ClusterModel
package import Planning

/// The state machine of a run. It receives events and cluster changes, and returns the next actions, such as evictions.
///
/// It does no I/O and has no clock. To resume a run, replay the journal through `apply`, then pass a new snapshot of
/// the cluster.
package struct RunStateMachine: Sendable {
    package private(set) var run: RunView

    package init(_ spec: RunStateMachineConfiguration) { run = RunView(spec) }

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
        run.cacheNodeCounts()
        let effects = RuleEvaluator.nextEffects(in: &run)
        for case .cordon(let node) in effects { run.recordCordonRequest(of: node) }
        return effects
    }

    /// Adds freezes that the settings have got since the run began. Returns false if it knows them all.
    package mutating func add(_ freezes: [MaintenanceFreeze]) -> Bool {
        let new = freezes.filter { !run.spec.windows.freezes.contains($0) }
        run.add(new)
        return !new.isEmpty
    }

    package mutating func apply(_ event: RunEvent, at instant: Instant) { run.apply(event, at: instant) }

    /// Updates the state for an input, but does not compute the next actions. Use this method if more inputs are
    /// already waiting.
    package mutating func receive(_ input: Input, at instant: Instant) {
        run.advance(to: instant)
        switch input {
        case .recorded(let event): apply(event, at: instant)
        case .validationFailed(let wave, let reason):
            run.session.inFlight.remove(.validateWave(wave: wave))
            run.session.waveStart.recordFailure(reason, in: run)
        case .noEarlyStart:
            run.session.inFlight.remove(where: \.isEarlyStartProof)
            run.session.earlyStarts.backOff(at: run.now)
            run.session.waveStart.startCooldown(in: run)
        case .stepStarted(let node): run.recordStepStart(on: node)
        case .attemptFailed(let effect, let attempt):
            // A step makes the first attempt for its permission by itself.
            if case .recheckPermission = effect { run.session.inFlight.insert(effect) }
            // Another event can have ended the check while this attempt ran.
            if run.session.inFlight.contains(effect) { run.session.checks.track(attempt, of: effect, at: run.now) }
        case .scriptEnded(let task): run.session.tasksWithoutScript.insert(task)
        case .taskPrepared: run.session.gates.forgetAnswersOfWaveGates()
        case .baselinePlanned(let nodes): run.comparison.baseline.plan(nodes)
        case .nodeMeasured(let node): run.comparison.baseline.recordMeasurement(of: node)
        case .probePodCreated(let node, let pod): run.comparison.probePods[node] = pod
        case .servicesObserved(let answers, let start): run.comparison.services.track(answers, askedAt: start, in: run)
        case .podsChecked(let answers): PodTracking.track(answers, in: &run)
        case .dropped(let effect): run.session.drop(effect)
        case .observed(let snapshot): observe(snapshot)
        case .clusterChanged(let change): observe(change)
        case .watchLost(let since):
            run.session.watchGaps.begin(at: min(since, run.now))
            ClusterCacheUpdates.dropCluster(in: &run)
        case .serverIsSlow: run.session.watchGaps.recordSlowServer(at: run.now)
        case .tick: break
        }
        let clock = run.wallTime
        run.cluster?.updateAvailability(until: clock)
        ClusterCacheUpdates.expireLostPods(in: &run)
    }

    private mutating func observe(_ snapshot: Cluster) {
        run.session.lastKnownReplicas.extendDeadlines(by: run.session.watchGaps.end(at: run.now))
        ClusterCacheUpdates.applySnapshot(snapshot, in: &run)
        if run.spec.startsWithOneNode {
            run.session.liveControlPlaneNodes = Set(run.nodes.keys.filter(snapshot.controlPlane.contains))
        }
        run.session.earlyStarts.forgetBlockingLimits()
        run.session.earlyStarts.resumeSearch(at: run.now)
        for node in run.currentWave?.nodes ?? [] { run.session.stayingPods.track(on: node, run.recorded, run.cluster) }
        run.comparison.returnedNodes.trackNotReadyTimes(of: run.nodes.keys, in: run)
        PodTracking.trackAllPods(in: &run)
        for node in run.nodes.keys { run.session.cordons.confirm(node, run.recorded, run.cluster) }
        run.session.cordons.checkCordonOwners(in: run)
    }

    private mutating func observe(_ change: ClusterChange) {
        run.session.earlyStarts.invalidateBlockingLimits(after: change, run.cluster)
        PodTracking.trackPods(before: change, in: &run)
        if ClusterCacheUpdates.applyChange(change, in: &run) { run.session.earlyStarts.resumeSearch(at: run.now) }
        switch change {
        case .node(let node):
            run.comparison.returnedNodes.trackNotReadyTimes(of: [node.name], in: run)
            run.session.cordons.confirm(node.name, run.recorded, run.cluster)
        case .nodeGone(let node): run.comparison.returnedNodes.trackNotReadyTimes(of: [node], in: run)
        case .pod(let pod):
            guard let node = pod.node else { return }
            run.session.stayingPods.track(on: node, run.recorded, run.cluster)
            if pod.isHealthy { run.session.earlyStarts.checkAgain(by: run.now + run.spec.earlyStartInterval) }
        default: break
        }
    }
}
