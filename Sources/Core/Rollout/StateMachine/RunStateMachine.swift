package import ClusterModel
import PlanModel

/// The state machine of a run. It receives events and cluster changes, and returns the next actions, such as evictions.
///
/// It does no I/O and has no clock. To resume a run, replay the journal through `apply`, then pass a new snapshot of
/// the cluster.
package struct RunStateMachine: Sendable {
    package private(set) var run: RunView

    package init(_ spec: RunStateMachineConfiguration) { run = RunView(spec) }

    /// Applies an input, and returns the effects to perform next.
    package mutating func handle(_ input: RunInput, at instant: Instant) -> [RunEffect] {
        receive(input, at: instant)
        run.cacheNodeCounts()
        let effects = RuleEvaluator.nextEffects(in: &run)
        for case .cordon(let node) in effects { run.recordCordonRequest(of: node) }
        // The watch can show the pod as Terminating before the eviction has its answer.
        for case .evict(_, let id, _) in effects {
            guard let cluster = run.cluster, let pod = cluster.pod(id) else { continue }
            run.session.surprises.members.record(evictionOf: pod)
            // The pod of a node that leaves for good needs a new claim for a local volume.
            if run.spec.returnsNodes { run.session.surprises.claims.record(evictionOf: pod, in: cluster.snapshot) }
        }
        return effects.map { if case .record(let event) = $0 { Inquiry.effect(recording: event, in: run) } else { $0 } }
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
    package mutating func receive(_ input: RunInput, at instant: Instant) {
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
        case .clearedForInPlace(let node): run.session.inPlace.recordClearance(of: node, at: run.now)
        case .witnessStarted(let node): run.session.inPlace.recordWitness(on: node)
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
        run.session.surprises.lostAPI = LostAPI(seeing: snapshot)
        run.session.surprises.outages.trackAllNodes(in: run)
        run.session.surprises.controllerManager.track(snapshot, at: run.now)
        for volume in snapshot.volumes.values { run.session.surprises.claims.track(volume) }
        PodTracking.trackAllPods(in: &run)
        for node in run.nodes.keys { run.session.cordons.confirm(node, run.recorded, run.cluster) }
        run.session.cordons.checkCordonOwners(in: run)
    }

    private mutating func observe(_ change: ClusterChange) {
        run.session.earlyStarts.invalidateBlockingLimits(after: change, run.cluster)
        PodTracking.trackPods(before: change, in: &run)
        run.session.surprises.controllerManager.track(change, at: run.now)
        if case .pod(let pod) = change { run.session.inPlace.observe(pod, in: run) }
        if ClusterCacheUpdates.applyChange(change, in: &run) { run.session.earlyStarts.resumeSearch(at: run.now) }
        switch change {
        case .node(let node):
            run.comparison.returnedNodes.trackNotReadyTimes(of: [node.name], in: run)
            run.session.surprises.outages.track([node.name], in: run)
            run.session.cordons.confirm(node.name, run.recorded, run.cluster)
        case .nodeGone(let node):
            run.comparison.returnedNodes.trackNotReadyTimes(of: [node], in: run)
            run.session.surprises.outages.track([node], in: run)
        case .volume(let volume): run.session.surprises.claims.track(volume)
        case .pod(let pod):
            run.session.surprises.members.forget(recovered: pod)
            guard let node = pod.node else { return }
            run.session.stayingPods.track(on: node, run.recorded, run.cluster)
            if pod.isHealthy { run.session.earlyStarts.checkAgain(by: run.now + run.spec.earlyStartInterval) }
        default: break
        }
    }
}
