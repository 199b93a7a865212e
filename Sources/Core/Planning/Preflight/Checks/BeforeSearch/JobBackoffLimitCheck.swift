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
                var fix: LocalizableMessage = "let the drain wait for the Job with --jobs wait:DURATION"
                if let (job, failures) = context.jobFailures(of: pod), failures.remaining == 0,
                    cluster.workloads[job]?.restarts == .unknown, let group
                {
                    message =
                        """
                        evicting \(id) would fail its Job, and Evenkeel could not read \(group) to check whether it \
                        would restart the Job
                        """
                    fix = "grant permission to read JobSets, or let the Job finish with --jobs wait:DURATION"
                } else if let (job, failures) = context.jobFailures(of: pod), failures.remaining == 0 {
                    let others: LocalizableMessage =
                        group.map { $0 == job ? "" : ", along with the rest of \($0)" } ?? ""
                    message =
                        "evicting \(id) would count as a failure, and its Job has no retries left (backoffLimit "
                        + "\(failures.limit)), so the Job would fail permanently\(others)"
                    fix = context.backoffLimitFix(for: job, failures, evictions: 1)
                } else if let group, let other = podsOnLastAttempt[group] {
                    message =
                        "evicting \(id) may permanently fail its whole group, \(group), because the Job of another "
                        + "member, \(context.indexed.pod(other).id), has no retries left"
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
