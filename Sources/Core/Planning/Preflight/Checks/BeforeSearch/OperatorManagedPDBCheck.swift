import ClusterModel
import PlanModel

/// Reports PDBs that allow no eviction now, but that a Kubernetes operator (a controller) relaxes during a drain.
struct OperatorManagedPDBCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let managers = context.ledger.perNodeLimits.compactMap { context.ledger.limits[$0].managingOperator }
        let absent = cluster.missingKinds.contains(.pods) ? [] : managers.filter { !cluster.hasPod(of: $0) }
        for node in nodes {
            var limits: Set<Int> = []
            for pod in context.indexed.evictablePods[node] {
                context.ledger.forEachLimit(of: pod) { limits.insert($0) }
            }
            for limit in limits.intersection(context.ledger.perNodeLimits).sorted().map({ context.ledger.limits[$0] })
            where limit.allowedByStatus == 0 && limit.podsDownWithOnlyNode == nil {
                guard let manager = limit.managingOperator else { continue }
                let isWaived = limit.allowedWithoutWaiver != nil
                let isRunning = !absent.contains { $0.name == manager.name }
                let missingOperator: LocalizableMessage =
                    isRunning ? "" : "; but no pod of \(manager.name) is in the cluster"
                result.add(
                    Finding(
                        rule: .operatorBudget,
                        severity: isWaived || !isRunning ? .warning : .note,
                        node: nodeName(node),
                        budget: limit.budget,
                        message:
                            "budget \(limit.name) allows no eviction, and belongs to \(manager.name), which \(manager.actionText)\(missingOperator)",
                        fix: !isRunning
                            ? "nothing, if \(manager.name) runs outside; otherwise install it again: the drain would wait in vain"
                            : isWaived
                                ? "take out its waiver, by which a run would delete pods before \(manager.name) is ready for it"
                                : "nothing: \(manager.name) sees to it"
                    )
                )
            }
        }
        if let warning = longhornWarning() { result.add(warning) }
        return result
    }

    /// Whether Longhorn blocks a drain depends on its drain policy, and on where the replicas are. Evenkeel reads neither.
    private func longhornWarning() -> Finding? {
        let claims = cluster.volumes.values.filter { $0.onlyReplica == .anywhere }.map(\.claim)
        guard let first = claims.min(), !nodes.isEmpty else { return nil }
        let subject: LocalizableMessage =
            claims.count == 1
            ? "the volume of claim \(first) was"
            : "\(claims.count) volumes, such as that of claim \(first), were"
        return Finding(
            rule: .notChecked,
            severity: .warning,
            message: "\(subject) made with 1 replica: whether Longhorn allows the drain of its node was not checked",
            fix:
                "nothing, if Longhorn has more replicas by now; otherwise set its node-drain-policy to "
                + "block-for-eviction-if-contains-last-replica, which moves them first"
        )
    }
}
