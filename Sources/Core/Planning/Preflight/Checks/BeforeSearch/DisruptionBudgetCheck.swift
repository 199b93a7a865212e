import ClusterModel
import PlanModel

/// Blocks a node if a PDB allows no eviction of one of its pods. Workloads without a PDB are checked against Evenkeel's
/// default limit.
struct DisruptionBudgetCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        // Create the explainer only on demand, because creating it reads every pod. It is needed only if a disruption
        // limit, such as a PDB, blocks a node.
        lazy var explainer = BlockingPDBExplainer(context: context)
        // Cache the explanations, because one disruption limit, such as a PDB, can block hundreds of nodes.
        var explanations: [Int: BlockingPDBExplainer.Explanation] = [:]
        let isClosed = context.ledger.limits.map {
            ($0.allowedWithoutWaiver ?? $0.allowed) == 0 && $0.podsDownWithOnlyNode == nil
        }
        let unreplacedPods = podsWithoutReplacement()
        for node in nodes {
            var podsByLimit: [Int: [Int]] = [:]
            for pod in context.indexed.evictablePods[node] + unreplacedPods[node, default: []] {
                var limits = context.ledger.overlappingBudgets[pod].map(budgetsToCheck) ?? []
                context.ledger.forEachLimit(of: pod) { if !limits.contains($0) { limits.append($0) } }
                for limit in limits where isClosed[limit] {
                    podsByLimit[limit, default: []].append(pod)
                }
            }
            for (limitIndex, pods) in podsByLimit.sorted(by: { $0.key < $1.key }) {
                let limit = context.ledger.limits[limitIndex]
                let explanation = explanations[limitIndex] ?? explainer.explain(limit)
                explanations[limitIndex] = explanation
                result.add(
                    DrainObstacle(
                        node: node,
                        rule: explanation.rule,
                        pod: pods.first.map { context.indexed.pod($0).id },
                        budget: limit.budget,
                        subjects: [limit.waiverSubject],
                        message: "\(context.title(of: limit)) \(explanation.why)",
                        fix: explanation.fix,
                        waiverLosesMajority: isLastMajority(limit)
                    )
                )
            }
        }
        return result
    }

    /// Checks all PDBs of a pod, so that the user sees every blocking PDB at once. The exception is a PDB that only its
    /// status closes, and that the fix of `two-budgets` deletes.
    private func budgetsToCheck(among budgets: [Int]) -> [Int] {
        let redundant = context.redundantBudgets(among: budgets)
        return budgets.filter { index in
            let limit = context.ledger.limits[index]
            return !redundant.contains(index) || !limit.isCurrent || limit.healthy <= limit.desired
        }
    }

    /// True if the healthy pods under this limit are a majority, and one pod fewer is none.
    private func isLastMajority(_ limit: PDBOrDefaultBudget) -> Bool {
        limit.quorum.map { $0.healthy == $0.members / 2 + 1 } ?? false
    }

    /// Returns, for each node, the evicted pods that get no replacement on another node. Their PDBs still limit these
    /// evictions.
    private func podsWithoutReplacement() -> [Int: [Int]] {
        var pods: [Int: [Int]] = [:]
        for index in cluster.podIndices(whereTemplate: { $0.drainBehavior == .leavesWithNode })
        where !cluster.pods[index].isFinished {
            if let node = context.indexed.initialNode[index] { pods[node, default: []].append(index) }
        }
        return pods
    }
}
