import ClusterModel
import PlanModel

/// Adds one note about the Job pods on the drained nodes. The note says that the drains evict these pods, or wait for
/// them to finish.
struct JobRestartCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        // A pod that has not started loses no work. But a drain that waits for Jobs waits for it too.
        let countsPendingPods = context.waivers.policy.jobs != .evict
        let pods = nodes.flatMap { node in
            context.indexed.evictablePods[node].filter {
                context.indexed.flags[$0].contains(.job) && context.indexed.pod($0).workload != nil
                    && (countsPendingPods || context.indexed.pod($0).phase != .pending)
            }
        }
        guard let first = pods.min() else { return result }
        let id = context.indexed.pod(first).id
        let subject: LocalizableMessage =
            pods.count == 1
            ? "\(id) is a Job \(wording.pod)" : "\(pods.count) \(wording.pod)s, such as \(id), belong to Jobs"
        let (message, fix): (LocalizableMessage, LocalizableMessage)
        switch context.waivers.policy.jobs {
        case .evict:
            (message, fix) = (
                "\(subject): " + wording.translate("an eviction restarts the work from scratch"),
                "wait for the Jobs to finish, or let the drain wait for them: --jobs wait:30m"
            )
        case .wait(let timeout):
            (message, fix) = (
                "\(subject): \(context.jobWaitText(timeout: timeout))",
                "no action is needed if the Jobs finish in time"
            )
        case .never: return result
        }
        result.findings += restartWarnings(for: pods)
        result.add(Finding(rule: .jobRunning, severity: .note, pod: id, message: message, fix: fix))
        return result
    }

    /// Each drained node can cost the owner of several Jobs one restart. The run keeps the pods of its last attempt.
    private func restartWarnings(for pods: [Int]) -> [Finding] {
        var groups: [WorkloadID: (left: Int, nodes: Set<String?>)] = [:]
        for pod in pods.map(context.indexed.pod) {
            guard case .left(let left)? = pod.workload.flatMap({ cluster.workloads[$0]?.restarts }),
                let group = cluster.workGroup(of: pod)
            else { continue }
            groups[group, default: (left, [])].nodes.insert(pod.node)
        }
        return groups.sorted { $0.key < $1.key }.map { group, use in
            Finding(
                rule: .jobRunning,
                severity: .warning,
                workload: group,
                message: use.nodes.count > use.left
                    ? "each drain restarts the whole \(group), which does not have enough restarts left for draining \(use.nodes.count, "node")"
                    : "each drain restarts the whole \(group)",
                fix: "wait for the Jobs to finish, or let the drain wait for them: --jobs wait:30m"
            )
        }
    }
}
