import ClusterModel

extension DurationEstimates {
    /// What a run takes that starts each node as soon as a place is free, in groups of waves that may overlap.
    func overlap(of plan: Plan, lasting times: [TimeEstimate], in cluster: Cluster) -> TimeEstimate {
        let steps = steps(of: plan)
        let slow = LongGracePeriods(in: cluster, drainLimit: drainTimeout)
        let controlPlane = cluster.controlPlane
        var total = TimeEstimate.zero
        var group: [(wave: Wave, time: TimeEstimate)] = []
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

    /// The nodes of some waves on the places that the policy gives them, at best; at worst on those of the widest wave. It
    /// never takes longer than the waves one after another.
    private func overlappedTime(
        _ group: [(wave: Wave, time: TimeEstimate)],
        _ policy: MaintenancePolicy,
        in cluster: Cluster,
        _ slow: LongGracePeriods
    ) -> TimeEstimate {
        let nodes = group.flatMap { wave, _ in
            // A node that would only wait for the rounds of others leaves later.
            var own = wave
            own.rounds = (wave.rounds + wave.nodes.count - 1) / max(1, wave.nodes.count)
            let drain = drain(of: own, policy: policy, in: cluster, slow: slow)
            return wave.nodes.map { drain + maintenance(of: $0) }
        }
        let widest = group.map(\.wave.nodes.count).max() ?? 0
        let maxSlots = max(widest, policy.nodesOut(of: cluster.nodes.count))
        let sequential = group.reduce(.zero) { $0 + $1.time }
        return TimeEstimate(
            low: min(sequential.low, Self.makespan(of: nodes.map(\.low), on: maxSlots) + recovery.low),
            high: min(sequential.high, Self.makespan(of: nodes.map(\.high), on: widest) + recovery.high)
        )
    }

    /// How long the tasks take on that many places, the longest first, each on the place that is free first.
    private static func makespan(of tasks: [Double], on slots: Int) -> Double {
        var ends = Array(repeating: 0.0, count: max(1, min(slots, tasks.count)))
        for task in tasks.sorted(by: >) {
            let next = ends.indices.min { ends[$0] < ends[$1] } ?? 0
            ends[next] += task
        }
        return ends.max() ?? 0
    }
}
