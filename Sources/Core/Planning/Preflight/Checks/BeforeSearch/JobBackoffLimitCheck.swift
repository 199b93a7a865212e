import ClusterModel
import PlanModel

/// Blocks a drain that would make a Job fail. An eviction counts as a pod failure, and the Job might have no retries
/// left.
struct JobBackoffLimitCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        guard !context.waivers.policy.jobs.waitsForJobs,
            cluster.workloads.values.contains(where: { $0.jobFailures != nil })
        else { return result }
        let podsOnLastAttempt = context.batchPodsByGroup().compactMapValues { pods in
            pods.first { context.jobFailures(of: $0)?.failures.remaining == 0 }
        }
        let isBatch = cluster.mapByTemplate(\.isBatch)
        for node in nodes {
            for pod in context.indexed.evictablePods[node] where isBatch[pod] {
                let id = context.indexed.pod(pod).id
                let group = cluster.workGroup(of: context.indexed.pod(pod))
                let message: LocalizableMessage
                var fix: LocalizableMessage = "use --jobs wait:DURATION"
                if let (job, failures) = context.jobFailures(of: pod), failures.remaining == 0,
                    cluster.workloads[job]?.restarts == .unknown, let group
                {
                    message = "an eviction of \(id) fails its Job, and whether \(group) restarts then could not be read"
                    fix = "let the plan read jobsets, or use --jobs wait:DURATION"
                } else if let (job, failures) = context.jobFailures(of: pod), failures.remaining == 0 {
                    let others: LocalizableMessage = group.map { $0 == job ? "" : ", and with it all of \($0)" } ?? ""
                    message =
                        "\(id): its Job allows no further failure (backoffLimit \(failures.limit)), and an eviction "
                        + "is one: the Job would end for good\(others)"
                    fix = context.backoffLimitFix(for: job, failures, evictions: 1)
                } else if let group, let other = podsOnLastAttempt[group] {
                    message =
                        "\(id) works for \(group) together with \(context.indexed.pod(other).id), whose Job allows no further "
                        + "failure: without one of them, all of it may end for good"
                } else {
                    continue
                }
                result.add(
                    DrainObstacle(
                        node: node,
                        rule: .evictionForbidden,
                        pod: id,
                        subjects: context.jobWaiverSubjects(of: pod),
                        message: message,
                        fix: fix
                    )
                )
            }
        }
        return result
    }
}
