import ClusterModel
import PlanModel

/// Warns about Jobs that are unsafe to evict when the timeout of `--jobs wait` ends. The eviction would fail the Job,
/// or be refused.
struct JobTimeoutCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        guard case .wait(let timeout) = context.waivers.policy.jobs else { return result }
        let risks = EvictionRiskFinder(cluster)
        var reported: Set<String> = []
        for node in nodes {
            for pod in context.indexed.evictablePods[node] where context.indexed.flags[pod].contains(.job) {
                let id = context.indexed.pod(pod).id
                guard let job = context.indexed.pod(pod).workload, let harm = harm(byEvicting: pod, risks),
                    reported.insert("\(job): \(harm)").inserted
                else { continue }
                result.add(
                    Finding(
                        rule: .evictionForbidden,
                        severity: .warning,
                        node: nodeName(node),
                        pod: id,
                        workload: job,
                        message: "\(id): \(context.jobWaitText(timeout: timeout)): \(harm)",
                        fix: "plan again once the Job finishes, or wait longer with --jobs wait:DURATION"
                    )
                )
            }
        }
        return result
    }

    /// Describes the harm that evicting this Job pod would cause. Nil if the eviction is harmless.
    private func harm(byEvicting pod: Int, _ risks: EvictionRiskFinder) -> LocalizableMessage? {
        if let failures = context.jobFailures(of: pod)?.failures, failures.remaining == 0 {
            return """
                that would fail this Job permanently, because it has no retries left (backoffLimit \(failures.limit))
                """
        }
        for case .forbidden(let why, _) in risks.risks(of: context.indexed.pod(pod)) { return why }
        let budget = cluster.budgets.indices.first {
            context.ledger.limits[$0].allowed == 0 && cluster.budgets[$0].selects(context.indexed.pod(pod))
        }
        return budget.map { "\(context.title(of: context.ledger.limits[$0])) would block the eviction" }
    }
}
