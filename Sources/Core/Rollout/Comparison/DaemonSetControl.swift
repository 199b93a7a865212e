import ClusterModel

/// The control for a node that lacks a DaemonSet's pod after its steps: that DaemonSet's pods on untouched nodes.
///
/// If they fail too, the node is neither at fault nor fit. It stays cordoned until they recover, or until a resume.
struct DaemonSetControl: Sendable {
    /// When each node has last got back a pod whose DaemonSet had failed elsewhere too.
    private var recoveries: [String: Instant] = [:]

    /// Call this before ``MaintainedPodTracker`` has the pod.
    mutating func observe(_ pod: Pod, of workload: WorkloadID, onMaintained node: String, in run: RunView) {
        guard pod.isDaemon, pod.ready, run.comparison.untouchedPods.troubles[workload] != nil else { return }
        // The pod might have failed before its node's steps, and a snapshot has replaced the cluster already.
        if run.cluster?.pod(pod.id)?.ready == false || run.comparison.maintainedPods.entries[pod.id]?.state == .notReady
        {
            recoveries[node] = run.now
        }
    }

    /// Nil unless the control fails.
    static func awaitRecovery(on node: String, since start: Instant, in run: RunView) -> Decision? {
        guard let agent = failingAgent(on: node, in: run) else { return nil }
        if run.stopReason != nil { return .idle }
        let reason: LocalizableMessage =
            "\(node) is waiting for \(agent), which is failing for reasons unrelated to maintenance"
        let end = run.deadline(for: run.spec.timeouts.recover, since: start)
        let deadline = Wait.Deadline(end, then: .drifted(reason: reason))
        let recheckAt = [run.comparison.untouchedPods.troubles[agent]?.until].compactMap(\.self)
        return .wait(Wait(reason, since: start, deadline: deadline, recheckAt: recheckAt))
    }

    /// True if the run halts without a verdict on the node.
    static func endsChecks(on node: String, in run: RunView) -> Bool {
        run.stopReason != nil && failingAgent(on: node, in: run) != nil
    }

    /// The start of the node's timeouts. The time in which the control has failed does not count.
    static func afterTroubles(on node: String, since start: Instant, in run: RunView) -> Instant {
        let trouble = missingAgent(on: node, in: run).flatMap { run.comparison.untouchedPods.troubles[$0] }
        return [trouble?.endOfBackoff, run.comparison.daemonSets.recoveries[node]].compactMap(\.self).reduce(start, max)
    }

    private static func failingAgent(on node: String, in run: RunView) -> WorkloadID? {
        missingAgent(on: node, in: run).flatMap { FailingPods.failingNode(of: $0, in: run) == nil ? nil : $0 }
    }

    private static func missingAgent(on name: String, in run: RunView) -> WorkloadID? {
        guard run.isVerifying(name), !run.comparison.untouchedPods.troubles.isEmpty, let cluster = run.cluster,
            let node = cluster.node(name), node.ready
        else { return nil }
        let held = run.session.firstNode.nodesHeld(by: name, in: run)
        return run.requiredReadiness(of: name).missingAgent(on: node, holding: held, in: cluster)
    }
}
