import ClusterModel
import PlanModel

/// Blocks the replacement of a node if the replacement node is missing or cannot take its pods.
struct NodeReplacementCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        guard case .replace(_, let replacement?) = context.request.purpose else { return result }
        guard let index = context.indexed.nodeIndex[replacement] else {
            // The replacement node does not exist, so block the drain. Add no finding here, because
            // `UnknownNodeNameCheck` reports the unknown name.
            result.blockedNodes = nodes
            return result
        }
        if !context.indexed.isSchedulable[index] {
            let state: LocalizableMessage = cluster.nodes[index].ready ? "is \(wording.cordoned)" : "is not Ready"
            for node in nodes {
                result.add(
                    DrainObstacle(
                        node: node,
                        rule: .nodeNotReady,
                        subjects: [],
                        message: "the replacement node \(replacement) \(state), so it cannot replace \(nodeName(node))",
                        fix: "wait until \(replacement) is Ready and schedulable"
                    )
                )
            }
        } else if let evicted = cluster.podsEvictedByTaints(from: replacement).first {
            // The new node would get a `NoExecute` taint from the old node. That taint would evict one of its pods and
            // ignore PDBs. So block the drain.
            for node in nodes {
                result.add(
                    DrainObstacle(
                        node: node,
                        rule: .nodeNotReady,
                        pod: evicted.id,
                        subjects: [],
                        message:
                            "the replacement node \(replacement) will inherit the taints of \(nodeName(node)), but it already runs pod \(evicted.id), which those taints would evict",
                        fix:
                            "move the pod safely with `evenkeel drain \(replacement)`, then make the node schedulable again with `evenkeel uncordon \(replacement)`"
                    )
                )
            }
        }
        return result
    }
}
