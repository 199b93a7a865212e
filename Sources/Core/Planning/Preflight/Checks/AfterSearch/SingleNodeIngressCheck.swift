import ClusterModel
import PlanModel

/// Warns about an ingress or a load balancer that is bound to a single node. A drain does not move such a service to
/// another node.
struct SingleNodeIngressCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        // No warning is needed if the node is being replaced. The new node gets the labels of the old node, and so runs
        // the ingress or load balancer too.
        if context.request.replacementNode != nil { return result }
        let drained = Set(nodes)
        for service in cluster.singleNodeServices {
            guard let home = service.pod.node, let node = context.indexed.nodeIndex[home], drained.contains(node) else {
                continue
            }
            result.add(
                Finding(
                    rule: .pinnedPod,
                    severity: .warning,
                    node: home,
                    pod: service.pod.id,
                    workload: service.workload,
                    outage: context.outageDuration(on: node, isEvicted: false),
                    message:
                        "\(service.name) runs only on \(home), so it will be down while that node is out of service",
                    fix: "schedule the outage off-peak, or run a replica on a second node"
                )
            )
        }
        return result
    }
}
