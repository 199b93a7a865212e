import ClusterModel
import PlanModel

/// Tests the first maintained node of each kind with real pods, before the next node gets the playbook.
///
/// The node gets a pod, is watched for some time, and must then still be fit.
struct FirstNodeTest: Sendable {
    private struct Progress {
        var node: String
        var wait: WaitDescription
        /// When the node had its pods, and the time of its watch was over.
        var watchEndedAt: Instant?
        var unfitSince: Instant?
    }

    private var progress: Progress?

    /// Nil if no node waits for the test.
    var wait: WaitDescription? { progress?.wait }
    var isRunning: Bool { progress != nil }

    private static let maxMovesDuringWatch = 10
    private static let maxRepeatedWatch: Duration = .seconds(60)

    /// - Parameter drains: the other nodes, whose timeouts must not count the time of the test.
    mutating func advance(_ sparePods: inout SparePods, holding drains: inout FirstNode, in run: RunView) -> Decision {
        guard let wave = run.currentWave, let cluster = run.cluster else { return .idle }
        let earlier = progress.take()
        guard run.stopReason == nil, !WindowWaits.isPausedByWindow(at: run.now, in: run), run.recorded.hasBegun(wave)
        else {
            return .idle
        }
        let draining = wave.nodes.filter { [.admitted, .draining].contains(run.nodes[$0]?.phase) }
        if earlier != nil { drains.holdDrains(of: draining, at: run.now) }
        let gone = sparePods.recordGoneSparePods(cluster, in: run)
        guard let node = PlaybookTest.nodeUnderTest(in: run),
            !draining.isEmpty || wave.nodes.contains(where: { run.nodes[$0]?.awaitsFirstStep == true })
        else { return Decision(effects: gone) }
        let last: LocalizableMessage = "verifying \(node) again after its uncordon"
        var test =
            earlier.flatMap { $0.node == node ? $0 : nil }
            ?? Progress(node: node, wait: WaitDescription(last, since: run.now))
        let leaving = draining.filter { !InPlaceProof.isExpectedInPlace($0, in: run) }
        let decision =
            sparePods.bringPod(to: node, from: leaving, since: test.wait.since, cluster, in: run)
            ?? watch(node, besides: leaving, cluster, &sparePods, in: run) ?? conclude(&test, cluster, in: run)
        test.wait.reason = decision.wait?.reason ?? last
        progress = test
        return Decision(effects: gone + decision.effects, wait: decision.wait)
    }

    private func watchTime(of node: String, in run: RunView) -> Duration {
        let reachesPods =
            run.recorded.baseline?.sources.isEmpty == false
            || run.recorded.nodeBaselines[node]?.paths.contains { $0.destination == .probePod } == true
        let usual = reachesPods ? run.spec.podCheck?.defaultFirstNodeWatch : nil
        return run.spec.podCheck?.firstNodeWatch ?? usual ?? .zero
    }

    /// A fault can hit one application only. So the node gets replicas of further workloads while it is watched.
    private func watch(
        _ node: String,
        besides draining: [String],
        _ cluster: WatchedClusterCache,
        _ sparePods: inout SparePods,
        in run: RunView
    ) -> Decision? {
        let time = watchTime(of: node, in: run)
        guard let start = run.nodes[node]?.lastStepEnd else { return nil }
        // A repair has changed the node, so it is watched again.
        let end = max(start + time, run.recorded.lastRepairAt.map { $0 + min(time, Self.maxRepeatedWatch) } ?? start)
        guard run.now < end else { return nil }
        let reason: LocalizableMessage =
            "monitoring \(node) for \(DurationFormatter.text(time)) after its last playbook step"
        let mayMove =
            !run.isEvicting && PodStartCheck.waitForUnscheduledPods(in: run) == nil
            && PodStartCheck.servingPod(on: node, in: run) != nil
        let move =
            mayMove
            ? sparePods.moveSparePod(to: node, besides: draining, limit: Self.maxMovesDuringWatch, cluster, in: run)
            : []
        return .wait(Wait(reason, since: start, deadline: nil, recheckAt: [end]), doing: move)
    }

    private func conclude(
        _ test: inout Progress,
        _ cluster: WatchedClusterCache,
        in run: RunView
    ) -> Decision {
        let (node, since) = (test.node, test.watchEndedAt ?? run.now)
        test.watchEndedAt = since
        // The other rules give up a node that is NotReady, or has a failing pod.
        if let wait = run.comparison.returnedNodes.waitForSuspectNode(in: run) {
            return .wait(Wait(following: wait.description))
        }
        if let services = run.comparison.services.awaitServices(since: since, in: run) { return services }
        let isInService = cluster.node(node).map { $0.ready && !$0.unschedulable } ?? false
        if isInService, let blocker = NodeFitness.uncordonBlocker(of: node, cluster, in: run) {
            let (start, limit) = (test.unfitSince ?? run.now, run.spec.timeouts.nodeReady)
            test.unfitSince = start
            let reason: LocalizableMessage = "a post-uncordon check failed: \(blocker.text(after: limit))"
            let failure = RunEvent.nodeFailed(node: node, phase: .verifying, reason: reason)
            let deadline = Wait.Deadline(run.deadline(for: limit, since: start), then: failure)
            return .wait(Wait("\(node): \(blocker.text())", since: start, deadline: deadline))
        }
        test.unfitSince = nil
        if watchTime(of: node, in: run) == .zero {
            return Decision(effects: FirstNodeVerdict.events(forTested: node, in: run).map { .record($0) })
        }
        return Decision(effects: run.isDeletingProbePod(on: node) ? [] : [.retestNode(node: node)])
    }
}
