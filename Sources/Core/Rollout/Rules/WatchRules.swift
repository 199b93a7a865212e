import ClusterModel
import PlanModel

/// Keeps the journal up to date with what the pods do, so that a resume or a takeover knows it too.
struct RecordPods: BackgroundRule {
    func decide(in run: inout RunView) -> Decision {
        let restarted = run.comparison.maintainedPods.newRestarts
        run.comparison.maintainedPods.newRestarts = []
        // A run that waits for its window holds no Lease, so it must not write to the cluster.
        guard run.session.waveStart.awaitedWindowStart == nil else { return .idle }
        var events = restarted.compactMap { pod in
            pod.node.map { RunEvent.podRestarted(node: $0, pod: pod.id, uid: pod.uid, count: pod.restarts) }
        }
        if let baseline = run.recorded.baseline?.pods, let cluster = run.cluster {
            let owners = run.comparison.maintainedPods.healthyOwners.subtracting(baseline.healthyOwners)
            let complete = baseline.brokenPods.filter {
                cluster.healthyPods[$0.key, default: 0] >= cluster.expectedPods(of: $0.key)
            }
            let recovered = run.comparison.maintainedPods.recoveredPods.union(complete.values.joined())
            run.comparison.maintainedPods.recoveredPods = []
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
    func decide(in run: inout RunView) -> Decision {
        guard run.cluster != nil else { return .idle }
        var excuses = Dictionary(uniqueKeysWithValues: FailingPods.podExcuses(in: run).map { ("\($0.key)", $0.value) })
        for failure in run.comparison.services.failures {
            excuses[failure.observation.name] = failure.excuse.map {
                "\(failure.observation.title) is failing, possibly because \($0)"
            }
        }
        let new = excuses.filter { !run.comparison.excused.contains($0.key) }.values.sorted()
        run.comparison.excused = Set(excuses.keys)
        return Decision(effects: new.map { .record(.failureExcused(reason: $0)) })
    }
}

/// Time alone changes what a pod counts as: it becomes available after its `minReadySeconds`, or overdue.
struct WaitForStartingPods: BackgroundRule {
    func decide(in run: inout RunView) -> Decision {
        let availability = run.nextAvailability.map {
            Wait(
                "waiting for a pod to stay Ready for its minReadySeconds",
                since: run.now,
                deadline: nil,
                recheckAt: [$0]
            )
        }
        return Decision(otherWaits: FailingPods.waitsForStartingPods(in: run) + [availability].compactMap(\.self))
    }
}

struct ReachPods: BackgroundRule {
    func decide(in run: inout RunView) -> Decision { run.comparison.connectionRounds.advance(in: run) }
}

struct TestFirstNode: BackgroundRule {
    func decide(in run: inout RunView) -> Decision {
        run.comparison.firstNodeTest.advance(&run.comparison.sparePods, holding: &run.session.firstNode, in: run)
    }
}

/// Asks again while a probe or a server fails. If that lasts, it fails the node that is most likely the cause, or stops
/// the run.
struct WatchServices: BackgroundRule {
    private static let interval: Duration = .seconds(2)

    func decide(in run: inout RunView) -> Decision {
        guard let first = run.comparison.services.failures.first, let round = run.comparison.services.round,
            run.session.waveStart.awaitedWindowStart == nil
        else { return .idle }
        if run.stopReason == nil,
            let event = run.comparison.services.serviceFailures(in: run).lazy.compactMap({ [run] in
                outcome(of: $0, at: round.end, in: run)
            }).first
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
        in run: RunView
    ) -> RunEvent? {
        guard answeredAt >= run.comparison.services.deadline(of: failure, in: run) else { return nil }
        // A cordoned node that waits for a probe fails by its own deadline.
        let waiting = (run.currentWave?.nodes ?? []).filter(run.isVerifying).compactMap { run.nodes[$0] }
        if failure.observation.node == nil,
            waiting.contains(where: { run.comparison.services.serviceBlocker(of: $0, in: run) != nil })
        {
            return nil
        }
        guard failure.hasData else { return .drifted(reason: failure.text) }
        let latest = run.comparison.services.nodesOnTrial(in: run).max {
            run.nodes[$0]?.lastStepEnd ?? run.now < run.nodes[$1]?.lastStepEnd ?? run.now
        }
        if let node = failure.observation.node ?? latest {
            return .nodeFailed(node: node, phase: .verifying, reason: "after the uncordon, \(failure.text)")
        }
        // No node is a suspect, so the service gets as much time to recover as a workload does.
        let isOverdue = answeredAt >= run.deadline(for: run.spec.timeouts.recover, since: failure.unexcusedSince)
        return isOverdue ? .drifted(reason: failure.text) : nil
    }
}
