import ClusterModel
import PlanModel

/// Warns that pods without a node might use the free capacity that the plan needs.
struct PendingPodsCheck: PreflightCheck {
    let context: PreflightContext

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        var pending: [Int] = []
        for pod in cluster.pods.indices where cluster.pods[pod].waitsForScheduler {
            if let finding = cordonWarning(for: pod) { result.add(finding) } else { pending.append(pod) }
        }
        guard let first = pending.first else { return result }
        let sum = pending.reduce(ResourceAmounts.zero) { $0 + cluster.pods[$1].requests }
        let amounts: LocalizableMessage =
            "\(ResourceQuantityFormatter.text(sum.cpu, of: "cpu")) and \(ResourceQuantityFormatter.text(sum.memory, of: "memory"))"
        let subject: LocalizableMessage =
            pending.count == 1
            ? "1 \(wording.pod), \(cluster.pods[first].id), waits" : "\(pending.count) \(wording.pod)s are waiting"
        result.add(
            Finding(
                rule: .pendingPods,
                severity: .warning,
                pod: cluster.pods[first].id,
                message: "\(subject) to be scheduled and may consume capacity that the plan relies on (\(amounts))",
                fix: "free up capacity for pending \(wording.pod)s first, or delete them"
            )
        )
        return result
    }

    /// Nil unless every node on which the pod may run is cordoned. Such a pod takes no room from the plan.
    private func cordonWarning(for pod: Int) -> Finding? {
        let filters = context.indexed.nodeFilters
        let fitting = cluster.nodes.lazy.filter { filters.admits(pod, onReturnOf: $0, isUncordoned: true) }
        guard let node = fitting.first?.name, fitting.allSatisfy(\.staysCordoned) else { return nil }
        return Finding(
            rule: .pendingPods,
            severity: .warning,
            pod: cluster.pods[pod].id,
            message: """
                \(cluster.pods[pod].id) is Pending and will stay down, because it needs \(node), which was cordoned \
                outside this plan
                """,
            fix: "find out who cordoned the node, and wait until they uncordon it"
        )
    }
}
