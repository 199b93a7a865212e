import ClusterModel
import PlanModel

/// Reports PDBs that select no pod.
struct UnusedPDBCheck: PreflightCheck {
    let context: PreflightContext

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        if context.ledger.emptyBudgets.isEmpty { return result }
        let scaledToZero = Dictionary(
            grouping: cluster.workloads.values.filter { $0.replicas == 0 },
            by: \.id.namespace
        )
        for budget in context.ledger.emptyBudgets.map({ cluster.budgets[$0] }) {
            // Skip a PDB that a Kubernetes operator manages. Some operators add the selected label to pods only when
            // needed, so an empty PDB is normal.
            if budget.managingOperator != nil { continue }
            let correction: LocalizableMessage = "correct the PDB's selector, or delete the PDB"
            let owner = Self.likelyWorkload(of: budget, among: scaledToZero[budget.id.namespace, default: []])
            result.add(
                Finding(
                    rule: .emptyBudget,
                    severity: .note,
                    budget: budget.id,
                    message: "PDB \(budget.id) selects no pods",
                    fix: owner.map {
                        """
                        no action is needed if the PDB is meant for \($0), which is scaled to 0; otherwise \
                        \(correction)
                        """
                    }
                        ?? correction
                )
            )
        }
        return result
    }

    /// Guesses which workload the PDB belongs to, among the workloads with zero replicas. Prefers a workload whose pod
    /// labels match the PDB's selector. Otherwise returns a workload whose pod labels are unknown.
    private static func likelyWorkload(of budget: DisruptionBudget, among scaledToZero: [Workload]) -> WorkloadID? {
        let selected = scaledToZero.filter {
            $0.scaledToZeroLabels.map { budget.selector?.matches($0) ?? false } ?? false
        }
        let unknown = scaledToZero.filter { $0.scaledToZeroLabels == nil }
        return (selected.isEmpty ? unknown : selected).map(\.id).min()
    }
}
