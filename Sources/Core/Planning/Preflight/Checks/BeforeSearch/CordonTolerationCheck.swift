import ClusterModel
import PlanModel

/// Reports pods that tolerate the taint of a cordoned node.
///
/// A run evicts such a pod once. The scheduler might put the replacement pod on the same node. The pod is then down
/// during the node's maintenance.
struct CordonTolerationCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        for node in nodes {
            let tolerant = context.indexed.evictablePods[node].filter {
                context.indexed.flags[$0].contains(.toleratesCordon)
            }
            let pods = tolerant.map { context.indexed.pod($0) }
            guard let first = pods.first else { continue }
            let message: LocalizableMessage =
                pods.count == 1
                ? "\(first.id) tolerates the unschedulable taint, so it may return to \(nodeName(node)) after eviction and be down during maintenance"
                : "\(pods.count, "pod"), such as \(first.id), tolerate the unschedulable taint, so they may return "
                    + "to \(nodeName(node)) after eviction and be down during maintenance"
            result.add(
                Finding(
                    rule: .toleratesCordon,
                    severity: .note,
                    node: nodeName(node),
                    pod: first.id,
                    pods: pods.count,
                    message: message,
                    fix: """
                        remove that toleration if the downtime matters; the drain does not wait for \
                        \(pods.count == 1 ? "it" : "them")
                        """
                )
            )
            checkBudgets(of: tolerant, on: node, into: &result)
        }
        return result
    }

    /// Pods that tolerate the cordon might return to this node after their eviction. Warns if their PDB or other limit
    /// does not let them all be down at once. The drain could then fail.
    private func checkBudgets(of tolerant: [Int], on node: Int, into result: inout PreflightCheckResult) {
        var podsByLimit: [Int: [Int]] = [:]
        for pod in tolerant {
            context.ledger.forEachLimit(of: pod) { podsByLimit[$0, default: []].append(pod) }
        }
        for (limitIndex, pods) in podsByLimit.sorted(by: { $0.key < $1.key })
        where !context.ledger.perNodeLimits.contains(limitIndex) {
            let (limit, allowed) = (context.ledger.limits[limitIndex], context.ledger.allowed[limitIndex])
            guard allowed > 0, pods.count > allowed, !limit.toleratesNodeOutage else { continue }
            let pod = context.indexed.pod(pods[0])
            result.add(
                Finding(
                    rule: .toleratesCordon,
                    severity: .warning,
                    node: nodeName(node),
                    pod: pod.id,
                    pods: pods.count,
                    message:
                        "\(pods.count) pods covered by \(context.title(of: limit)), such as \(pod.id), tolerate the "
                        + "unschedulable taint and may return to \(nodeName(node)) after eviction; if they all "
                        + "do, the drain fails, because only \(allowed) may be unavailable",
                    fix: context.fixToAllow(podsDown: pods.count, under: limit, pod.workload)
                )
            )
        }
    }
}
