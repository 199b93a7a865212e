import ClusterModel
import PlanModel

/// Blocks a node with a pod that several PDBs select. The API server refuses to evict such a pod.
struct OverlappingPDBCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        if context.ledger.overlappingBudgets.isEmpty { return result }
        for node in nodes {
            var podsByBudgets: [[Int]: [Int]] = [:]
            for pod in context.indexed.evictablePods[node] {
                if let budgets = context.ledger.overlappingBudgets[pod] {
                    podsByBudgets[budgets, default: []].append(pod)
                }
            }
            for (budgets, all) in podsByBudgets.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
                let byWaiver = Dictionary(grouping: all) { isWaived($0, budgets) }
                for pods in [byWaiver[false], byWaiver[true]].compactMap(\.self) {
                    result.add(obstacle(on: node, budgets: budgets, pods: pods))
                }
            }
        }
        return result
    }

    private func isWaived(_ pod: Int, _ budgets: [Int]) -> Bool {
        context.waivers.waives(
            .twoBudgets,
            context.indexed.pod(pod).waiverSubjects + budgets.map { "\(cluster.budgets[$0].id)" }
        )
    }

    private func obstacle(on node: Int, budgets: [Int], pods: [Int]) -> DrainObstacle {
        let (first, firstBudget) = (pods[0], budgets[0])
        let pod = context.indexed.pod(first).id
        let names = budgets.map { "\(cluster.budgets[$0].id)" }.joined(separator: " and ")
        let others: LocalizableMessage =
            pods.count == 1 ? "" : " and \(pods.count - 1, "other pod") on \(nodeName(node))"
        let fix: LocalizableMessage =
            "change the selectors so that only one of \(names) selects these pods, or delete the redundant PDBs"
        let redundant = context.redundantBudgets(among: budgets).map { cluster.budgets[$0].id }
        return DrainObstacle(
            node: node,
            rule: .twoBudgets,
            pod: pod,
            budget: cluster.budgets[firstBudget].id,
            subjects: context.indexed.pod(first).waiverSubjects + budgets.map { "\(cluster.budgets[$0].id)" },
            message: """
                PDBs \(names) both select \(pod)\(others), and the API server refuses to evict pods that have more \
                than one PDB
                """,
            fix: redundant.isEmpty ? fix : "\(fix): \(command: "\(context.kubectl("delete", redundant))")"
        )
    }
}
