import ClusterModel
import PlanModel

/// With `--jobs never`, blocks each node that runs a batch pod.
struct RunningJobCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        guard context.waivers.policy.jobs == .never else { return result }
        for node in nodes {
            for pod in context.indexed.evictablePods[node] where cluster.pods[pod].isBatch {
                let id = cluster.pods[pod].id
                let isOfJob = context.indexed.flags[pod].contains(.job)
                let isBare = context.indexed.flags[pod].contains(.bare)
                let description: LocalizableMessage =
                    isOfJob
                    ? "is a Job \(wording.pod)" : "runs to completion like a Job \(wording.pod)"
                result.add(
                    DrainObstacle(
                        node: node,
                        rule: .jobRunning,
                        pod: id,
                        message:
                            "\(id) on \(nodeName(node)) \(description), and the --jobs policy does not allow it to be \(wording.evicted)",
                        fix: isBare
                            ? BarePodCheck.waitForEndFix
                            : "plan again once the Job finishes, or use --jobs wait:DURATION"
                    )
                )
            }
        }
        return result
    }
}
