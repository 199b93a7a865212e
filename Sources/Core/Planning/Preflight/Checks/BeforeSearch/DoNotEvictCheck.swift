import ClusterModel
import PlanModel

/// Reports pods with a do-not-evict annotation.
///
/// Karpenter's annotation always blocks the node. The Cluster Autoscaler's annotation often only prevents a
/// scale-down, so it blocks the node only if work would be lost.
struct DoNotEvictCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        for node in nodes {
            for pod in context.indexed.evictablePods[node] where context.indexed.flags[pod].contains(.doNotEvict) {
                guard let annotation = cluster.pods[pod].doNotEvictAnnotation else { continue }
                let id = cluster.pods[pod].id
                let message: LocalizableMessage =
                    "\(id) on \(nodeName(node)) is marked as unsafe to evict by its \(annotation.rawValue) annotation"
                if cluster.pods[pod].isEvictionForbidden {
                    // A pod of a workload with replicas, such as a Deployment, never finishes by itself. Other pods,
                    // such as Job pods, might finish.
                    let mayEnd = cluster.pods[pod].workload?.keepsReplicas != true
                    result.add(
                        DrainObstacle(
                            node: node,
                            rule: .evictionForbidden,
                            pod: id,
                            subjects: cluster.pods[pod].waiverSubjects + [nodeName(node)],
                            message: message,
                            fix: (mayEnd ? "wait for the pod to finish, " : "")
                                + "ask the pod's owner to remove the annotation, or waive this obstacle"
                        )
                    )
                } else {
                    let fix: LocalizableMessage =
                        """
                        check that the pod's owner expects the eviction; the drain evicts the pod anyway, and its \
                        controller recreates it
                        """
                    result.add(
                        Finding(
                            rule: .evictionForbidden,
                            severity: .warning,
                            node: nodeName(node),
                            pod: id,
                            message: message,
                            fix: fix
                        )
                    )
                }
            }
        }
        return result
    }
}
