import ClusterModel
import PlanModel

/// Reports workloads that are down while their only pod moves.
struct SingleReplicaCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]
    let draft: PlanDraft

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        var singlePods: [WorkloadID: Int] = [:]
        for node in nodes {
            for index in context.indexed.evictablePods[node] where context.indexed.flags[index].contains(.singleReplica)
            {
                let pod = context.indexed.pod(index)
                if let workload = pod.workload, pod.phase != .pending { singlePods[workload] = index }
            }
        }
        var moveCounts: [Int: Int] = [:]
        for wave in draft.waves {
            for move in wave.moves where context.indexed.flags[move.pod].contains(.singleReplica) {
                moveCounts[move.pod, default: 0] += 1
            }
        }
        let members = context.replicatedMembers(among: singlePods)
        for (workload, index) in singlePods.sorted(by: { $0.key < $1.key }) where !members.contains(workload) {
            let pod = context.indexed.pod(index)
            result.add(
                Finding(
                    rule: .singleReplica,
                    severity: workload.isBackgroundComponent ? .note : .warning,
                    node: pod.node,
                    pod: pod.id,
                    workload: workload,
                    message: moveCounts[index, default: 1] > 1
                        ? "\(workload) has 1 replica and will go down \(moveCounts[index, default: 1]) times, "
                            + "because its pod is rescheduled onto a node that is drained later"
                        : "\(workload) has 1 replica and will be down while \(pod.id) is rescheduled",
                    fix: context.singlePodFix(for: pod)
                )
            )
        }
        return result
    }
}
