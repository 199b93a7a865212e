import ClusterModel
import PlanModel

/// Warns if a replacement pod might be scheduled to a node that cannot run the pod's images. There is one warning for
/// each workload.
struct ImageAvailabilityCheck: PreflightCheck {
    let context: PreflightContext
    let drainOrder: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        guard context.indexed.nodeFilters.hasMisschedulingNodes else { return result }
        let first = context.firstEvictedPods(on: drainOrder) { pod, _ in
            context.indexed.nodeFilters.misschedulingNode(for: pod) != nil
        }
        for (id, pod) in first.sorted(by: { $0.key < $1.key }) {
            guard let (why, fix) = context.misschedulingReason(pod) else { continue }
            result.add(
                Finding(
                    rule: .wrongNode,
                    severity: .warning,
                    pod: context.indexed.pod(pod).id,
                    workload: id,
                    message: "\(id) may fail to restart, because \(why)",
                    fix: fix
                )
            )
        }
        return result
    }
}
