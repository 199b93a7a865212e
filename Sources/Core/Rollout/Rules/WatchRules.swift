import ClusterModel
import Planning

/// Keeps the journal up to date with what the pods do, so that a resume or a takeover knows it too.
struct RecordPods: BackgroundRule {
    func decide(in run: inout RunStateMachine) -> Decision {
        let restarted = run.session.maintainedPods.newRestarts
        run.session.maintainedPods.newRestarts = []
        // A run that waits for its window holds no Lease, so it must not write to the cluster.
        guard run.session.awaitedWindowStart == nil else { return .idle }
        var events = restarted.compactMap { pod in
            pod.node.map { RunEvent.podRestarted(node: $0, pod: pod.id, uid: pod.uid, count: pod.restarts) }
        }
        if let baseline = run.recorded.baseline?.pods, let cluster = run.cluster {
            let owners = run.session.maintainedPods.healthyOwners.subtracting(baseline.healthyOwners)
            let complete = baseline.brokenPods.filter {
                cluster.healthyPods[$0.key, default: 0] >= cluster.expectedPods(of: $0.key)
            }
            let recovered = run.session.maintainedPods.recoveredPods.union(complete.values.joined())
            run.session.maintainedPods.recoveredPods = []
            if !owners.isEmpty || !recovered.isEmpty {
                events.append(
                    .baselineExtended(by: .init(healthyOwners: owners.sorted(), recoveredPods: recovered.sorted()))
                )
            }
        }
        return Decision(effects: events.map { .record($0) })
    }
}

/// Tells the user once why a failure blames no node, and again if the excuse has ended in between.
struct RecordExcuses: BackgroundRule {
    func decide(in run: inout RunStateMachine) -> Decision {
        guard run.cluster != nil else { return .idle }
        var excuses = Dictionary(uniqueKeysWithValues: run.podExcuses.map { ("\($0.key)", $0.value) })
        for failure in run.session.services.failures {
            excuses[failure.observation.name] = failure.excuse.map { "\(failure.observation.title) fails, but \($0)" }
        }
        let new = excuses.filter { !run.session.excused.contains($0.key) }.values.sorted()
        run.session.excused = Set(excuses.keys)
        return Decision(effects: new.map { .record(.failureExcused(reason: $0)) })
    }
}

/// Time alone changes what a pod counts as: it becomes available after its `minReadySeconds`, or overdue.
struct WaitForStartingPods: BackgroundRule {
    func decide(in run: inout RunStateMachine) -> Decision {
        let availability = run.nextAvailability.map {
            Wait("a pod has to stay Ready for its minReadySeconds", since: run.now, deadline: nil, recheckAt: [$0])
        }
        return Decision(otherWaits: run.waitsForStartingPods + [availability].compactMap(\.self))
    }
}

/// Connects to each new pod on a maintained node, and again to all pods there at growing intervals. The number of
/// connections stays small, because a server such as MySQL blocks a host after a hundred empty ones.
struct ReachPods: BackgroundRule {
    private static let retryInterval: Duration = .seconds(2)
    private static let shortestInterval: Duration = .seconds(5)
    private static let maxNodesAtOnce = 8

    func decide(in run: inout RunStateMachine) -> Decision {
        guard run.spec.podCheck?.checksConnections == true, run.recorded.baseline?.workloads.isEmpty == false,
            run.cluster != nil, !run.isIdle(at: run.now, for: .zero)
        else { return .idle }
        let busy = Set(
            run.session.inFlight.observations.compactMap { if case .reachPods(let node, _) = $0 { node } else { nil } }
        )
        let isRound = run.now >= run.session.nextConnectionRound
        // An attempt that leaves a new pod without a result must not be repeated at once.
        let pods = run.podsToReach.filter { isRound || $0.isNew && !run.session.triedPods.contains($0.pod.uid) }.map(
            \.pod
        )
        var work = Dictionary(grouping: pods) { $0.node ?? "" }.filter { !busy.contains($0.key) }
        if isRound {
            (run.session.nextConnectionRound, run.session.triedPods) = (run.now + Self.retryInterval, [])
            for node in dueNodes(in: run).filter({ !busy.contains($0) }).prefix(
                max(0, Self.maxNodesAtOnce - busy.count)
            ) {
                (work[node], run.session.podsReachedAt[node]) = (run.comparedPods(on: node), run.now)
            }
        }
        let next = work.filter { !$0.value.isEmpty }.sorted { $0.key < $1.key }.prefix(
            max(0, Self.maxNodesAtOnce - busy.count)
        )
        run.session.triedPods.formUnion(next.flatMap(\.value).map(\.uid))
        let wait = Wait(
            "the next connections to pods",
            since: run.now,
            deadline: nil,
            recheckAt: [run.session.nextConnectionRound]
        )
        return .wait(wait, doing: next.map { .reachPods(node: $0.key, pods: $0.value.map(\.id).sorted()) })
    }

    private func dueNodes(in run: RunStateMachine) -> [String] {
        run.nodes.filter { node, progress in
            guard run.isBackInService(node) else { return false }
            let last = max(run.session.podsReachedAt[node] ?? progress.phaseStartedAt, progress.phaseStartedAt)
            return run.now >= last + max(Self.shortestInterval, last.since(progress.phaseStartedAt) / 2)
        }.keys.sorted()
    }
}

/// Asks again while a probe or a server fails. If that lasts, it fails the node that is most likely the cause, or stops
/// the run.
struct WatchServices: BackgroundRule {
    private static let interval: Duration = .seconds(2)

    func decide(in run: inout RunStateMachine) -> Decision {
        guard let first = run.session.services.failures.first, let round = run.session.services.round,
            run.session.awaitedWindowStart == nil
        else { return .idle }
        if run.stopReason == nil,
            let event = run.serviceFailures.lazy.compactMap({ [run] in outcome(of: $0, at: round.end, in: run) }).first
        {
            return .record(event)
        }
        let next = round.end + Self.interval
        return .wait(
            Wait(first.text, since: first.since, deadline: nil, recheckAt: [next]),
            doing: run.now >= next ? [.observeServices] : []
        )
    }

    private func outcome(
        of failure: ServiceAnswers.Failure,
        at answeredAt: Instant,
        in run: RunStateMachine
    ) -> RunEvent? {
        guard answeredAt >= run.deadline(of: failure) else { return nil }
        // A cordoned node that waits for a probe fails by its own deadline.
        let waiting = (run.currentWave?.nodes ?? []).filter(run.isVerifying).compactMap { run.nodes[$0] }
        if failure.observation.node == nil, waiting.contains(where: { run.serviceBlocker(of: $0) != nil }) {
            return nil
        }
        guard failure.hasData else { return .drifted(reason: failure.text) }
        let latest = run.nodesOnTrial.max {
            run.nodes[$0]?.lastStepEnd ?? run.now < run.nodes[$1]?.lastStepEnd ?? run.now
        }
        if let node = failure.observation.node ?? latest {
            return .nodeFailed(node: node, phase: .verifying, reason: "was uncordoned, but \(failure.text)")
        }
        // No node is a suspect, so the service gets as much time to recover as a workload does.
        let isOverdue = answeredAt >= run.deadline(for: run.spec.timeouts.recover, since: failure.unexcusedSince)
        return isOverdue ? .drifted(reason: failure.text) : nil
    }
}
