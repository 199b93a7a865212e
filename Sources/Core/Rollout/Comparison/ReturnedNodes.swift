import ClusterModel
import PlanModel

/// Watches the nodes that this run has already maintained. If one of them seems broken, the playbook might be the
/// cause. So the run does not start the playbook on further nodes in the meantime.
struct ReturnedNodes: Sendable {
    /// The time since which each maintained node has been NotReady.
    private(set) var notReadySince: [String: Instant] = [:]

    mutating func forget(_ node: String) { notReadySince[node] = nil }

    /// How long an uncordoned node may be NotReady before it counts as failed. A short time is tolerated, because
    /// software on the node might restart the node once more.
    static let notReadyTimeout: Duration = .seconds(60)

    mutating func trackNotReadyTimes(of names: some Sequence<String>, in run: RunView) {
        for node in names { trackNotReadyTime(of: node, in: run) }
    }

    /// Tracks since when a maintained node has been NotReady. A node that was cordoned from outside this run is
    /// ignored, because a user is probably working on it.
    private mutating func trackNotReadyTime(of node: String, in run: RunView) {
        guard [.returned, .recovered].contains(run.nodes[node]?.phase), run.spec.returnsNodes,
            let liveNode = run.cluster?.node(node),
            !liveNode.ready, !liveNode.unschedulable || run.ownsCordon(liveNode)
        else {
            notReadySince[node] = nil
            return
        }
        if notReadySince[node] == nil { notReadySince[node] = run.now }
    }

    /// The wait for a node that the maintenance might have broken. Nil if there is none.
    func waitForSuspectNode(in run: RunView) -> Wait? {
        let service = run.comparison.services.serviceFailures(in: run).first(where: \.hasData).map {
            Wait($0.text, since: $0.unexcusedSince, deadline: nil)
        }
        return Wait.firstToExpire(
            of: [
                FailingPods.waitForFailingPod(in: run), waitForBrokenNode(in: run),
                RestartingPods.waitForNextRestart(in: run), service, run.session.surprises.outages.wait(in: run),
                run.session.surprises.controllerManager.wait(in: run),
            ].compactMap(\.self)
        )
    }

    private func waitForBrokenNode(in run: RunView) -> Wait? {
        if let (node, since) = notReadySince.min(by: { ($0.value, $0.key) < ($1.value, $1.key) }) {
            let message = run.cluster?.node(node)?.notReadyMessage
            let failure: LocalizableMessage =
                """
                the node returned to service, but has been NotReady for \
                \(DurationFormatter.text(run.now.since(since)))
                """
            let end = run.deadline(for: Self.notReadyTimeout, since: since)
            // An undo needs a cordoned node. The run cordons a failed node again only if the failure's phase is `verifying`.
            let undoes =
                run.recorded.wantsUndo(on: node) && run.nodes[node]?.isUntouched == false
                && run.recorded.stepWithoutUndo(on: node) == nil
            let deadline = Wait.Deadline(
                before: end,
                then: .nodeFailed(
                    node: node,
                    phase: undoes ? .verifying : .returned,
                    reason: failure.with(detail: message)
                )
            )
            return Wait("\(node) returned to service, but is now NotReady", since: since, deadline: deadline)
        }
        guard run.spec.podCheck != nil else { return nil }
        let slow = run.session.checks.effects.compactMap(\.node).filter {
            PodStartCheck.slowProbeTime(on: $0, in: run).map { run.now >= $0 } == true
        }
        // A node that is retried in a later wave cannot start a pod before that wave, so the run must not wait for it.
        let suspects = run.recorded.podStartTracker.failedNodes.union(slow).filter {
            run.nodes[$0]?.phase == .verifying && run.currentWave?.nodes.contains($0) == true
        }
        guard let node = suspects.min(), let progress = run.nodes[node] else { return nil }
        let hasStartedPod = [.loss, .noData].contains(NodeFitness.probePodCheck(on: node, in: run)?.last.kind)
        let end =
            NodeFitness.lostConnectionDeadline(on: node, in: run) ?? NodeFitness.verificationDeadline(progress, in: run)
        return Wait(
            hasStartedPod
                ? "waiting for \(node) to pass its connectivity checks" : "waiting for a pod to start on \(node)",
            since: progress.phaseStartedAt,
            deadline: Wait.Deadline(end, then: nil)
        )
    }
}
