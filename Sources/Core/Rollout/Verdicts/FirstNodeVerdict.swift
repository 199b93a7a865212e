import ClusterModel

/// Ends the test of the first maintained node.
package enum FirstNodeVerdict {
    /// Judges the last connections to the node's pods. There is no event if the run does not need the result any more.
    package static func events(
        afterRetestOf node: String,
        _ results: [PodReachability],
        in run: RunView
    ) throws(FailedAttempt) -> [RunEvent] {
        guard run.stopReason == nil, PlaybookTest.nodeUnderTest(in: run) == node else { return [] }
        // An unreachable pod fails the node by its own timeout, unless a person has cordoned the node.
        let isReached = results.allSatisfy { $0.result == .reached || $0.result == .unknown }
        guard isReached || run.cluster?.node(node)?.unschedulable == true else {
            throw FailedAttempt(.noData, "the node's pods have not responded yet")
        }
        return events(forTested: node, in: run)
    }

    static func events(forTested node: String, in run: RunView) -> [RunEvent] {
        let pod = PodStartCheck.servingPod(on: node, in: run)
        let lacksPod = pod == nil && run.cluster?.snapshot.controlPlane.contains(node) == false
        let gap = CheckGap(
            .realPod,
            on: node,
            because: "no pod of a multi-replica workload has been scheduled on \(node)"
        )
        return [lacksPod ? gap.event(in: run) : nil, .firstNodeTested(node: node, pod: pod?.id)].compactMap(\.self)
    }
}
