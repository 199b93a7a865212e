import ClusterModel
import PlanModel

/// Warns about nodes whose network or storage agent is missing or not Ready. The scheduler still assigns pods to such nodes.
struct CNIAndCSIReadinessCheck: PreflightCheck {
    let context: PreflightContext

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        for pod in cluster.unhealthyNodeAgents {
            guard let node = pod.node, cluster.node(node)?.unschedulable == false else { continue }
            result.add(
                Finding(
                    rule: .nodeNotReady,
                    severity: .warning,
                    node: node,
                    pod: pod.id,
                    message: "new pods may fail to start on \(node), because \(pod.id) is not Ready there",
                    fix:
                        """
                        wait for \(pod.id) to become Ready, or fix it if it does not recover; alternatively, cordon \
                        \(node) until then
                        """
                )
            )
        }
        for (node, plugin) in cluster.missingStoragePlugins where cluster.node(node)?.unschedulable == false {
            result.add(
                Finding(
                    rule: .brokenDaemon,
                    severity: .warning,
                    node: node,
                    workload: plugin,
                    message: "new pods may fail to mount volumes on \(node), because \(plugin) has no pod there",
                    fix: "check the DaemonSet's tolerations and node selector, or cordon \(node)"
                )
            )
        }
        return result
    }
}
