import ClusterModel
import PlanModel

extension WaveDurationEstimates {
    /// Estimates the duration of a run in which a node may start before the previous wave has finished.
    func overlappingDuration(
        of plan: Plan,
        waveTimes times: [EstimatedDurationRange],
        in cluster: Cluster
    ) -> EstimatedDurationRange {
        let steps = adjusted(for: plan)
        let slow = ExtendedGracePeriodsByPod(in: cluster, drainLimit: drainTimeout)
        let controlPlane = cluster.controlPlane
        var total = EstimatedDurationRange.zero
        var group: [(wave: Wave, time: EstimatedDurationRange)] = []
        func close() {
            total = total + steps.overlappedTime(group, plan.policy, in: cluster, slow)
            group = []
        }
        let firstWorkers = plan.firstWorkers(in: cluster)
        for (index, (wave, time)) in zip(plan.waves, times).enumerated() {
            if wave.isCanary || firstWorkers[index] != nil || wave.nodes.contains(where: controlPlane.contains) {
                close()
                total = total + time
                continue
            }
            if let last = group.last, last.wave.version != wave.version { close() }
            group.append((wave, time))
        }
        close()
        return total
    }

    /// Estimates how long overlapping waves take. The best case maintains as many nodes in parallel as the policy
    /// allows. The worst case maintains only as many as the largest wave has.
    private func overlappedTime(
        _ group: [(wave: Wave, time: EstimatedDurationRange)],
        _ policy: MaintenancePolicy,
        in cluster: Cluster,
        _ slow: ExtendedGracePeriodsByPod
    ) -> EstimatedDurationRange {
        let nodes = group.flatMap { wave, _ in
            // Each node gets an equal share of the wave's eviction batches. Waiting for other nodes does not count,
            // because the node is not cordoned yet.
            var own = wave
            own.rounds = (wave.rounds + wave.nodes.count - 1) / max(1, wave.nodes.count)
            let drain = drain(of: own, policy: policy, in: cluster, slow: slow)
            return wave.nodes.map { drain + maintenance(of: $0) }
        }
        let widest = group.map(\.wave.nodes.count).max() ?? 0
        let maxSlots = max(widest, policy.nodesOut(of: cluster.nodes.count))
        let sequential = group.reduce(.zero) { $0 + $1.time }
        return EstimatedDurationRange(
            low: min(sequential.low, Self.parallelDuration(of: nodes.map(\.low), slots: maxSlots) + recovery.low),
            high: min(sequential.high, Self.parallelDuration(of: nodes.map(\.high), slots: widest) + recovery.high)
        )
    }

    /// The time to finish all `tasks` if `slots` of them run in parallel. The longest tasks start first.
    private static func parallelDuration(of tasks: [Double], slots: Int) -> Double {
        var ends = Array(repeating: 0.0, count: max(1, min(slots, tasks.count)))
        for task in tasks.sorted(by: >) {
            let next = ends.indices.min { ends[$0] < ends[$1] } ?? 0
            ends[next] += task
        }
        return ends.max() ?? 0
    }
}
