import ClusterModel
import PlanModel

/// Warns about pods with an unknown kind of controller, which might not recreate them after an eviction.
struct UnknownControllerCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        // Group the batch pods only on demand. Few plans need the groups, and grouping reads every pod of the cluster.
        lazy var batchGroups = context.batchPodsByGroup()
        for node in nodes {
            for (kind, pods) in podsByControllerKind(on: node).sorted(by: { $0.key < $1.key }) {
                guard let first = pods.first else { continue }
                let pod = context.indexed.pod(first).id
                let subject: LocalizableMessage =
                    pods.count == 1
                    ? "\(pod) on \(nodeName(node)) belongs"
                    : "\(pods.count, "pod") on \(nodeName(node)), such as \(pod), belong"
                result.add(
                    Finding(
                        rule: .unknownController,
                        severity: .warning,
                        node: nodeName(node),
                        pod: pod,
                        pods: pods.count,
                        message:
                            "\(subject) to a \(kind), and Evenkeel cannot tell whether that controller recreates evicted pods",
                        fix: endsByItself(context.indexed.pod(first))
                            ? batchFix + groupWarning(for: first, batchGroups)
                            : "make sure the \(kind) controller replaces evicted pods"
                    )
                )
            }
        }
        return result
    }

    /// The workers of a service can have the restart policy of a batch pod, and never end.
    private func endsByItself(_ pod: Pod) -> Bool {
        pod.isBatch && !cluster.servicesOfOnePod.values.contains { $0.workload == pod.workload }
    }

    private func podsByControllerKind(on node: Int) -> [String: [Int]] {
        var unknown: [String: [Int]] = [:]
        for pod in context.indexed.evictablePods[node] where context.indexed.flags[pod].contains(.unknownController) {
            guard let owner = context.indexed.pod(pod).owner, !owner.holdsWork else { continue }
            // With `--jobs never`, a batch pod is not evicted at all.
            if context.waivers.policy.jobs == .never, context.indexed.pod(pod).isBatch { continue }
            var hasManagingOperator = false
            context.ledger.forEachLimit(of: pod) {
                if context.ledger.perNodeLimits.contains($0) { hasManagingOperator = true }
            }
            if !hasManagingOperator { unknown[owner.kind, default: []].append(pod) }
        }
        return unknown
    }

    /// The advice for a batch pod: let the pod finish first. The work of a workflow or a build is often lost when its
    /// pod is evicted.
    private var batchFix: LocalizableMessage {
        guard case .wait = context.waivers.policy.jobs else {
            return "wait for the pod to finish, or let the drain wait for it: --jobs wait:30m"
        }
        return "make sure that --jobs wait:DURATION gives the pod enough time to finish"
    }

    /// Builds the warning that evicting one batch pod might stop the other pods of its group, as in distributed
    /// training. The text is empty unless the group runs on several nodes.
    private func groupWarning(for pod: Int, _ batchGroups: [WorkloadID: [Int]]) -> LocalizableMessage {
        guard let group = cluster.workGroup(of: context.indexed.pod(pod)), let pods = batchGroups[group],
            Set(pods.compactMap { context.indexed.initialNode[$0] }).count > 1
        else { return "" }
        return ". All \(pods.count) pods in the group may stop if one does, so save a checkpoint first"
    }
}
