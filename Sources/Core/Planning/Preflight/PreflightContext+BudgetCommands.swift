import ClusterModel
import PlanModel

/// Tells the user where and how to change a PDB.
extension PreflightContext {
    /// Completes the advice to change a PDB. An owner would undo a direct change, so the advice then names the owner.
    ///
    /// - Parameter fields: The new members of the PDB's `spec`, as JSON. Nil if no command should be given.
    func advice(
        _ change: LocalizableMessage,
        patching limit: PDBOrDefaultBudget,
        _ fields: String?
    ) -> LocalizableMessage {
        guard let budget = limit.budget.flatMap({ cluster.budget($0) }) else { return change }
        if let owner = budget.owner {
            return "\(change) (make the change in the \(owner.kind) resource \(owner.name), which manages the PDB)"
        }
        guard let fields, canEditDirectly(budget), hasOrdinaryWorkloads(limit) else { return change }
        let command = kubectl("patch", [budget.id]) + " -p " + ShellQuoting.quoted("{\"spec\":{\(fields)}}")
        return "\(change): \(command: "\(command)")"
    }

    /// The members of a PDB's `spec` that let this many pods be down.
    func fieldsToAllow(podsDown pods: Int, under limit: PDBOrDefaultBudget) -> String {
        if case .maxUnavailable = limit.rule { return "\"maxUnavailable\":\(pods)" }
        return "\"minAvailable\":null,\"maxUnavailable\":\(pods)"
    }

    /// Chooses which of several overlapping PDBs the user can delete. Empty if a pod would lose its protection by that,
    /// or if an operator would create the PDB again.
    func redundantBudgets(among budgets: [Int]) -> [Int] {
        // The strictest PDB that allows an eviction stays.
        func rank(_ index: Int) -> [Int] {
            let allowed = ledger.limits[index].allowed
            return [canEditDirectly(cluster.budgets[index]) ? 1 : 0, allowed > 0 ? 0 : 1, allowed]
        }
        guard let kept = budgets.min(by: { rank($0).lexicographicallyPrecedes(rank($1)) }) else { return [] }
        let others = budgets.filter { $0 != kept }
        let areRedundant = others.allSatisfy { index in
            let (limit, keptLimit) = (ledger.limits[index], ledger.limits[kept])
            return canEditDirectly(cluster.budgets[index]) && limit.podCountByWorkload == keptLimit.podCountByWorkload
                && limit.healthy == keptLimit.healthy
        }
        return areRedundant ? others : []
    }

    /// - Parameter budgets: PDBs of one namespace.
    func kubectl(_ verb: String, _ budgets: [BudgetID]) -> String {
        let words = ["kubectl", "-n", budgets.first?.namespace ?? "", verb, "pdb"] + budgets.map(\.name)
        return words.map(ShellQuoting.quoted).joined(separator: " ")
    }

    /// An operator that creates pods itself usually keeps their PDB too, also without an owner reference.
    private func hasOrdinaryWorkloads(_ limit: PDBOrDefaultBudget) -> Bool {
        let kinds = ["Deployment", "DeploymentConfig", "ReplicaSet", "ReplicationController", "Rollout", "StatefulSet"]
        return !limit.podCountByWorkload.isEmpty && limit.podCountByWorkload.keys.allSatisfy { kinds.contains($0.kind) }
    }

    private func canEditDirectly(_ budget: DisruptionBudget) -> Bool {
        budget.owner == nil && budget.managingOperator == nil && wording == PlatformSpecificTerminology()
    }
}
