import ClusterModel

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
                // If several PDBs select the pod, check all of them, so that the user sees every blocking PDB at once.
                var limits = context.ledger.overlappingBudgets[pod] ?? []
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
                        fix: explanation.fix
                    )
                )
            }
        }
        return result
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
