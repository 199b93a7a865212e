import ClusterModel
import PlanModel

/// Reports Services that are down while their only pod moves. ``SingleReplicaCheck`` reports workloads of one pod.
struct ServiceOfOnePodCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let planned = Set(nodes.map(nodeName))
        for (id, service) in cluster.servicesOfOnePod.sorted(by: { $0.key < $1.key }) {
            guard let pod = cluster.pod(id), pod.isHealthy, let node = pod.node, planned.contains(node),
                service.workloadSize > 1
            else { continue }
            result.add(
                Finding(
                    rule: .serviceOfOnePod,
                    severity: .warning,
                    node: node,
                    pod: id,
                    workload: pod.workload,
                    message:
                        "Service \(service.id) selects only \(id), so the Service will be down until that pod is back or another pod takes over its role",
                    fix: "accept the outage, and schedule it off-peak"
                )
            )
        }
        return result
    }
}
