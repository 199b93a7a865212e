import ClusterModel
import PlanModel

/// Warns about workloads that have an unhealthy pod and no PDB. Evenkeel still evicts the healthy pods of such a
/// workload, one at a time.
struct UnhealthyPodWithoutPDBCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        if !context.ledger.limits.contains(where: { $0.toleratedUnhealthyPod != nil }) { return result }
        var limits: Set<Int> = []
        for pod in nodes.flatMap({ context.indexed.evictablePods[$0] }) {
            context.ledger.forEachLimit(of: pod) { limits.insert($0) }
        }
        for limit in limits.sorted().map({ context.ledger.limits[$0] }) {
            guard let pod = limit.toleratedUnhealthyPod.map({ cluster.pods[$0] }) else { continue }
            result.add(
                Finding(
                    rule: .brokenPod,
                    severity: .warning,
                    pod: pod.id,
                    workload: pod.workload,
                    message:
                        "\(limit.name) has only \(limit.healthy) of \(limit.expected) \(wording.pod)s healthy (\(pod.id) "
                        + "is not Ready); the healthy ones will still be evicted, one at a time",
                    fix: "repair \(pod.id) first, or accept a brief drop in healthy replicas"
                )
            )
        }
        return result
    }
}
