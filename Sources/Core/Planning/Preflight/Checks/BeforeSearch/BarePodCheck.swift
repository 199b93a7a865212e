import ClusterModel
import PlanModel

/// Blocks a node with a pod that has no controller, because nothing recreates such a pod.
struct BarePodCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    static let waitForEndFix: LocalizableMessage =
        "let the drain cordon the node and wait for the pod to finish: --jobs wait:30m"

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        for node in nodes {
            for bare in context.indexed.evictablePods[node] where context.indexed.flags[bare].contains(.bare) {
                let isBatch = cluster.pods[bare].isBatch
                // With `--jobs never`, skip a batch pod, because `RunningJobCheck` already blocks its node.
                if isBatch, context.waivers.policy.jobs == .never { continue }
                let pod = cluster.pods[bare].id
                let subjects = ["\(pod)", nodeName(node)]
                if context.waivers.policy.jobs.awaitsEnd(ofBarePod: cluster.pods[bare]),
                    !context.waivers.waives(.barePod, subjects)
                {
                    result.add(waitWarning(for: pod, on: node))
                    continue
                }
                result.add(
                    DrainObstacle(
                        node: node,
                        rule: .barePod,
                        pod: pod,
                        subjects: subjects,
                        message: "\(pod) \(wording.barePodText)",
                        fix: isBatch ? Self.waitForEndFix : wording.barePodFix
                    )
                )
            }
        }
        return result
    }

    private func waitWarning(for pod: PodID, on node: Int) -> Finding {
        Finding(
            rule: .awaitedPod,
            severity: .warning,
            node: nodeName(node),
            pod: pod,
            message: "\(pod) has no controller, so the drain waits for it to finish and never evicts it",
            fix: "set --jobs wait:DURATION long enough for the pod to finish; otherwise the node will be skipped"
        )
    }
}
