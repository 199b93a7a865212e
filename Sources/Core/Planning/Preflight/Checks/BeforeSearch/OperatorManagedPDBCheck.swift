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
                    isRunning ? "" : "; the drain may hang, because the cluster has no \(manager.name) pod to do that"
                result.add(
                    Finding(
                        rule: .operatorBudget,
                        severity: isWaived || !isRunning ? .warning : .note,
                        node: nodeName(node),
                        budget: limit.budget,
                        message:
                            "PDB \(limit.name) allows no evictions and is managed by \(manager.name), which \(manager.actionText)\(missingOperator)",
                        fix: !isRunning
                            ? "reinstall \(manager.name), unless it runs outside the cluster"
                            : isWaived
                                ? "this PDB has a waiver, which would let a run delete pods before \(manager.name) allows it; remove the waiver"
                                : "no action is needed: \(manager.name) handles this"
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
            ? "the volume of PVC \(first) was"
            : "\(claims.count) volumes, including the one for PVC \(first), were"
        return Finding(
            rule: .notChecked,
            severity: .warning,
            message: "\(subject) created with only 1 replica, so Longhorn may block the drain",
            fix:
                "if a volume's only replica is on a node to be drained, set Longhorn's node-drain-policy to "
                + "block-for-eviction-if-contains-last-replica, which moves the replica first"
        )
    }
}
