import ClusterModel

/// Warns about workloads without a PDB that have a broken pod. The default budget still allows one eviction at a time.
struct BrokenPodCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        if !context.ledger.limits.contains(where: { $0.unhealthyPod != nil }) { return result }
        var limits: Set<Int> = []
        for pod in nodes.flatMap({ context.indexed.evictablePods[$0] }) {
            context.ledger.forEachLimit(of: pod) { limits.insert($0) }
        }
        for limit in limits.sorted().map({ context.ledger.limits[$0] }) {
            guard let pod = limit.unhealthyPod.map({ cluster.pods[$0] }) else { continue }
            result.add(
                Finding(
                    rule: .brokenPod,
                    severity: .warning,
                    pod: pod.id,
                    workload: pod.workload,
                    message:
                        "\(limit.name) has \(limit.healthy) of \(limit.expected) \(wording.pod)s healthy, as \(pod.id) is not Ready: "
                        + "its healthy ones leave one at a time all the same",
                    fix: "repair \(pod.id) first, or accept that fewer are healthy for a short time"
                )
            )
        }
        return result
    }
}
