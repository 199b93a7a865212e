import ClusterModel
import Planning

/// Watches the nodes that this run has already maintained. If one of them seems broken, the playbook might be the
/// cause. So the run does not start the playbook on further nodes in the meantime.
extension RunStateMachine {
    /// How long an uncordoned node may be NotReady before it counts as failed. A short time is tolerated, because
    /// software on the node might restart the node once more.
    static let notReadyTimeout: Duration = .seconds(60)

    mutating func watchReturned() {
        for node in nodes.keys { trackNotReadyTime(of: node) }
    }

    /// Tracks since when a maintained node has been NotReady. A node that was cordoned from outside this run is
    /// ignored, because a user is probably working on it.
    mutating func trackNotReadyTime(of node: String) {
        guard [.returned, .recovered].contains(nodes[node]?.phase), spec.returnsNodes,
            let liveNode = cluster?.node(node),
            !liveNode.ready, !liveNode.unschedulable || ownsCordon(liveNode)
        else {
            session.notReadySince[node] = nil
            return
        }
        if session.notReadySince[node] == nil { session.notReadySince[node] = now }
    }

    /// The wait for a maintained node that seems broken. Nil if there is none.
    var waitForSuspectNode: Wait? {
        let service = serviceFailures.first(where: \.hasData).map {
            Wait($0.text, since: $0.unexcusedSince, deadline: nil)
        }
        return Wait.firstToExpire(
            of: [waitForFailingPod, waitForBrokenNode, waitForNextRestart, service].compactMap(\.self)
        )
    }

    private var waitForBrokenNode: Wait? {
        if let (node, since) = session.notReadySince.min(by: { ($0.value, $0.key) < ($1.value, $1.key) }) {
            let message = cluster?.node(node)?.notReadyMessage
            let failure: LocalizableMessage =
                "was back in service, and has not been Ready for \(DurationFormatter.text(now.since(since)))"
            let end = session.watchGaps.deadline(for: Self.notReadyTimeout, since: since)
            // An undo needs a cordoned node. The run cordons a failed node again only if the failure's phase is `verifying`.
            let undoes =
                spec.undoesFailures && nodes[node]?.isUntouched == false && recorded.stepWithoutUndo(on: node) == nil
            let deadline = Wait.Deadline(
                before: end,
                then: .nodeFailed(
                    node: node,
                    phase: undoes ? .verifying : .returned,
                    reason: failure.with(detail: message)
                )
            )
            return Wait("\(node) was back in service, and is not Ready now", since: since, deadline: deadline)
        }
        guard spec.podCheck != nil else { return nil }
        let slow = session.checks.keys.compactMap(\.node).filter { slowProbeTime(on: $0).map { now >= $0 } == true }
        // A node that is retried in a later wave cannot start a pod before that wave, so the run must not wait for it.
        let suspects = recorded.podStartTracker.failedNodes.union(slow).filter {
            nodes[$0]?.phase == .verifying && currentWave?.nodes.contains($0) == true
        }
        guard let node = suspects.min(), let progress = nodes[node] else { return nil }
        let hasStartedPod = [.loss, .noData].contains(probePodCheck(on: node)?.last.kind)
        let end = lostConnectionDeadline(on: node) ?? verificationDeadline(progress)
        return Wait(
            hasStartedPod
                ? "\(node) has to pass the test of its connections first" : "\(node) has to start a pod first",
            since: progress.phaseStartedAt,
            deadline: Wait.Deadline(end, then: nil)
        )
    }
}
