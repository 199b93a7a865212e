import ClusterModel
import Planning

/// The progress of the test of the first node, while another node waits for it.
struct FirstNodeTest: Sendable {
    var node: String
    var wait: WaitDescription
    /// When the node had its pods, and the time of its watch was over.
    var watchEndedAt: Instant?
    var unfitSince: Instant?
}

/// Tests the first maintained node of each kind with real pods, before the next node gets the playbook.
///
/// The node gets a pod, is watched for some time, and must then still be fit.
struct TestFirstNode: BackgroundRule {
    private static let maxMovesDuringWatch = 10
    private static let maxRepeatedWatch: Duration = .seconds(60)

    func decide(in run: inout RunStateMachine) -> Decision {
        guard let wave = run.currentWave, let cluster = run.cluster else { return .idle }
        let earlier = run.session.firstNodeTest.take()
        guard run.stopReason == nil, !run.isPausedByWindow(at: run.now), run.recorded.hasBegun(wave) else {
            return .idle
        }
        let draining = wave.nodes.filter { [.admitted, .draining].contains(run.nodes[$0]?.phase) }
        // The test must not count toward the timeouts of the drains.
        if earlier != nil { for name in draining { run.session.drainHeldAt[name] = run.now } }
        let gone = run.recordGoneSparePods(cluster)
        guard let node = run.nodeUnderTest,
            !draining.isEmpty || wave.nodes.contains(where: { run.nodes[$0]?.awaitsFirstStep == true })
        else { return Decision(effects: gone) }
        let last: LocalizableMessage = "\(node) is tested once more"
        var test =
            earlier.flatMap { $0.node == node ? $0 : nil }
            ?? FirstNodeTest(node: node, wait: WaitDescription(last, since: run.now))
        let decision =
            run.bringPod(to: node, from: draining, since: test.wait.since, cluster)
            ?? watch(node, besides: draining, cluster, in: &run) ?? conclude(&test, cluster, in: run)
        test.wait.reason = decision.wait?.reason ?? last
        run.session.firstNodeTest = test
        return Decision(effects: gone + decision.effects, wait: decision.wait)
    }

    private func watchTime(of node: String, in run: RunStateMachine) -> Duration {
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
        in run: inout RunStateMachine
    ) -> Decision? {
        let time = watchTime(of: node, in: run)
        guard let start = run.nodes[node]?.lastStepEnd else { return nil }
        // The run watches the node again after a resume or a repair, because it has not seen the node in between.
        let restarts = [run.session.resumedAt, run.recorded.lastRepairAt].compactMap(\.self)
        let end = restarts.map { $0 + min(time, Self.maxRepeatedWatch) }.reduce(start + time, max)
        guard run.now < end else { return nil }
        let reason: LocalizableMessage = "\(node) is watched for \(DurationFormatter.text(time)) after its last step"
        let mayMove = !run.isEvicting && run.waitForUnscheduledPods == nil && run.servingPod(on: node) != nil
        let move =
            mayMove ? run.moveSparePod(to: node, besides: draining, limit: Self.maxMovesDuringWatch, cluster) : []
        return .wait(Wait(reason, since: start, deadline: nil, recheckAt: [end]), doing: move)
    }

    private func conclude(
        _ test: inout FirstNodeTest,
        _ cluster: WatchedClusterCache,
        in run: RunStateMachine
    ) -> Decision {
        let (node, since) = (test.node, test.watchEndedAt ?? run.now)
        test.watchEndedAt = since
        // The other rules give up a node that is NotReady, or has a failing pod.
        if let wait = run.waitForSuspectNode { return .wait(Wait(following: wait.description)) }
        if let services = run.awaitServices(since: since) { return services }
        let isInService = cluster.node(node).map { $0.ready && !$0.unschedulable } ?? false
        if isInService, let blocker = run.uncordonBlocker(of: node, cluster) {
            let (start, limit) = (test.unfitSince ?? run.now, run.spec.timeouts.nodeReady)
            test.unfitSince = start
            let reason: LocalizableMessage = "was uncordoned, but fails its second test: \(blocker.text(after: limit))"
            let failure = RunEvent.nodeFailed(node: node, phase: .verifying, reason: reason)
            let deadline = Wait.Deadline(run.deadline(for: limit, since: start), then: failure)
            return .wait(Wait("\(node): \(blocker.text())", since: start, deadline: deadline))
        }
        test.unfitSince = nil
        if watchTime(of: node, in: run) == .zero {
            return .record(.firstNodeTested(node: node, pod: run.servingPod(on: node)?.id))
        }
        return Decision(effects: run.isDeletingProbePod(on: node) ? [] : [.retestNode(node: node)])
    }
}
