import ClusterModel

/// Blocks a node with a pod that has no controller, because nothing recreates such a pod.
struct BarePodCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    static let waitForEndFix: LocalizableMessage =
        "keep new pods from its node with `evenkeel cordon`, and plan again once it has ended; or delete it"

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        for node in nodes {
            for bare in context.indexed.evictablePods[node] where context.indexed.flags[bare].contains(.bare) {
                let isBatch = cluster.pods[bare].isBatch
                // With `--jobs never`, skip a batch pod, because `RunningJobCheck` already blocks its node.
                if isBatch, context.waivers.policy.jobs == .never { continue }
                let pod = cluster.pods[bare].id
                result.add(
                    DrainObstacle(
                        node: node,
                        rule: .barePod,
                        pod: pod,
                        subjects: ["\(pod)", nodeName(node)],
                        message: "\(pod) \(wording.barePodText)",
                        fix: isBatch ? Self.waitForEndFix : wording.barePodFix
                    )
                )
            }
        }
        return result
    }
}
