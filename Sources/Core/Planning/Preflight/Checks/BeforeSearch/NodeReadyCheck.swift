import ClusterModel
import PlanModel

/// Blocks the drain of a NotReady node. A plan that removes the node gets only a warning: its pods might never
/// terminate.
struct NodeReadyCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        for index in nodes where !context.indexed.node(index).ready {
            let node = context.indexed.node(index)
            if context.request.returnsNodes {
                result.add(
                    DrainObstacle(
                        node: index,
                        rule: .nodeNotReady,
                        message: "\(node.name) is not Ready, so its pods cannot be drained safely",
                        fix: "repair \(node.name), or skip it\(poweredOffHint(for: node))"
                    )
                )
            } else if hasPodsToStop(index) {
                result.add(
                    Finding(
                        rule: .nodeNotReady,
                        severity: .warning,
                        node: node.name,
                        message:
                            "\(node.name) is not Ready; if the machine is powered off, the node's pods will be stuck Terminating",
                        fix:
                            "if the machine is powered off, run this plan with `evenkeel run PLAN --powered-off \(node.name)`"
                    )
                )
            }
        }
        return result
    }

    /// Suggests `--powered-off` for a NotReady node with terminating pods. On a powered-off node they never release
    /// their volumes, so their replacements cannot start.
    private func poweredOffHint(for node: Node) -> LocalizableMessage {
        guard wording == PlatformSpecificTerminology(), cluster.pods(on: node.name).contains(where: \.terminating)
        else {
            return ""
        }
        return
            "; if the machine is powered off, run `evenkeel drain \(node.name) --powered-off \(node.name)` so that the node's pods can start elsewhere"
    }

    /// Whether the node has pods that a drain must stop, including pods that are already terminating. Kubernetes marks
    /// the pods of an unreachable node for deletion, but no kubelet stops them.
    private func hasPodsToStop(_ index: Int) -> Bool {
        !context.indexed.evictablePods[index].isEmpty
            || cluster.pods(on: nodeName(index)).contains(where: \.terminating)
    }
}
