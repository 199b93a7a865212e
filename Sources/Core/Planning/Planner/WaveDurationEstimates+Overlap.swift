import ClusterModel

extension WaveDurationEstimates {
    /// Estimates the duration of a run in which waves overlap. A node then does not wait for the previous wave to
    /// finish. It starts as soon as the policy allows one more node to be out of service.
    func overlap(of plan: Plan, lasting times: [EstimatedDurationRange], in cluster: Cluster) -> EstimatedDurationRange
    {
        let steps = steps(of: plan)
        let slow = LongGracePeriods(in: cluster, drainLimit: drainTimeout)
        let controlPlane = cluster.controlPlane
        var total = EstimatedDurationRange.zero
        var group: [(wave: Wave, time: EstimatedDurationRange)] = []
        func close() {
            total = total + steps.overlappedTime(group, plan.policy, in: cluster, slow)
            group = []
        }
        for (wave, time) in zip(plan.waves, times) {
            if wave.isCanary || wave.nodes.contains(where: controlPlane.contains) {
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

    /// Estimates the duration of a group of overlapping waves. In the best case, as many nodes are maintained in
    /// parallel as the policy allows. In the worst case, the number of parallel nodes is the size of the largest wave.
    /// The result never exceeds the time of running the waves one after another.
    private func overlappedTime(
        _ group: [(wave: Wave, time: EstimatedDurationRange)],
        _ policy: MaintenancePolicy,
        in cluster: Cluster,
        _ slow: LongGracePeriods
    ) -> EstimatedDurationRange {
        let nodes = group.flatMap { wave, _ in
            // Estimate the drain time of one node. When waves overlap, a node stays uncordoned while it waits for the
            // evictions of other nodes. So only its own evictions count. Give each node an equal share of the wave's
            // eviction rounds.
            var own = wave
            own.rounds = (wave.rounds + wave.nodes.count - 1) / max(1, wave.nodes.count)
            let drain = drain(of: own, policy: policy, in: cluster, slow: slow)
            return wave.nodes.map { drain + maintenance(of: $0) }
        }
        let widest = group.map(\.wave.nodes.count).max() ?? 0
        let maxSlots = max(widest, policy.nodesOut(of: cluster.nodes.count))
        let sequential = group.reduce(.zero) { $0 + $1.time }
        return EstimatedDurationRange(
            low: min(sequential.low, Self.makespan(of: nodes.map(\.low), on: maxSlots) + recovery.low),
            high: min(sequential.high, Self.makespan(of: nodes.map(\.high), on: widest) + recovery.high)
        )
    }

    /// The time until all `tasks` are done, if `slots` tasks can run in parallel. Each task is given as its duration.
    /// Longer tasks start first, each as soon as a slot is free.
    private static func makespan(of tasks: [Double], on slots: Int) -> Double {
        var ends = Array(repeating: 0.0, count: max(1, min(slots, tasks.count)))
        for task in tasks.sorted(by: >) {
            let next = ends.indices.min { ends[$0] < ends[$1] } ?? 0
            ends[next] += task
        }
        return ends.max() ?? 0
    }
}
