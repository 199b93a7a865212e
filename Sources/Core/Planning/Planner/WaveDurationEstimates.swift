package import ClusterModel
package import PlanModel

/// The expected durations of the steps of a wave: defaults, or times measured in earlier runs.
package struct WaveDurationEstimates: Hashable, Sendable {
    /// The time to evict one batch of pods and wait until their replacements are Ready.
    package var round: EstimatedDurationRange
    /// The time of the playbook on one node, including the reboot.
    package var maintenance: EstimatedDurationRange
    /// The time from the uncordon until the workloads are as healthy as before the drain.
    package var recovery: EstimatedDurationRange
    /// The timeout of a drain, in seconds.
    package var drainTimeout: Double
    /// The measured maintenance times of individual nodes.
    package var maintenanceByNode: [String: EstimatedDurationRange]
    /// True if a node may start before the previous wave is done, as with the policy setting `pace: eager`.
    package var overlapsWaves = false
    /// The seconds of a round by which a wave is limited to the drain timeout. Nil for the upper end of `round`.
    package var longestRound: Double?

    /// All times are in seconds. The defaults are 30 s to 3 min for a round of evictions, 2 to 10 min for maintenance,
    /// and 10 s to 2 min for recovery.
    package init(
        round: EstimatedDurationRange = EstimatedDurationRange(low: 30, high: 180),
        maintenance: EstimatedDurationRange = EstimatedDurationRange(low: 120, high: 600),
        recovery: EstimatedDurationRange = EstimatedDurationRange(low: 10, high: 120),
        maintenanceByNode: [String: EstimatedDurationRange] = [:],
        drainTimeout: Double = 1800
    ) {
        self.drainTimeout = drainTimeout
        self.round = round
        self.maintenance = maintenance
        self.recovery = recovery
        self.maintenanceByNode = maintenanceByNode
    }

    /// How many batches of evictions fit into the drain timeout in the worst case.
    var maxRounds: Int { max(1, Int(min(drainTimeout / max(longestRound ?? round.high, 1), 1000))) }

    /// Estimates the duration of the whole run, including the observation after canary waves. A wave takes as long as
    /// its slowest node.
    package func estimate(of plan: Plan, in cluster: Cluster) -> EstimatedDurationRange {
        let times = waveDurations(of: plan, policy: plan.policy, in: cluster)
        return overlapsWaves
            ? overlappingDuration(of: plan, waveTimes: times, in: cluster) : times.reduce(.zero) { $0 + $1 }
    }

    /// The duration of each wave, without the observation after a canary wave.
    package func waveDurations(of plan: Plan, in cluster: Cluster) -> [EstimatedDurationRange] {
        var policy = plan.policy
        policy.canary = nil
        return waveDurations(of: plan, policy: policy, in: cluster)
    }

    private func waveDurations(
        of plan: Plan,
        policy: MaintenancePolicy,
        in cluster: Cluster
    ) -> [EstimatedDurationRange] {
        let steps = adjusted(for: plan)
        let slow = ExtendedGracePeriodsByPod(in: cluster, drainLimit: drainTimeout)
        let firstWorkers = plan.firstWorkers(in: cluster)
        return plan.waves.enumerated().map { index, wave in
            let time = steps.estimate(of: wave, policy: policy, in: cluster, slow: slow)
            return firstWorkers[index, default: []].prefix(max(0, wave.nodes.count - 1)).reduce(time) {
                $0 + steps.round + steps.maintenance(of: $1)
            }
        }
    }

    /// Returns the estimates for this plan. A plan that removes a node and has no playbook needs no maintenance time.
    func adjusted(for plan: Plan) -> WaveDurationEstimates {
        var steps = self
        if plan.playbook == nil, !plan.request.returnsNodes {
            steps.maintenance = .zero
            steps.maintenanceByNode = [:]
        }
        return steps
    }

    func estimate(
        of wave: Wave,
        policy: MaintenancePolicy,
        in cluster: Cluster,
        slow: ExtendedGracePeriodsByPod = ExtendedGracePeriodsByPod()
    ) -> EstimatedDurationRange {
        let maintenanceTimes = wave.nodes.map(maintenance(of:))
        let slowest = EstimatedDurationRange(
            low: maintenanceTimes.map(\.low).max() ?? 0,
            high: maintenanceTimes.map(\.high).max() ?? 0
        )
        let soak = wave.isCanary ? policy.canary?.soak.seconds ?? 0 : 0
        return drain(of: wave, policy: policy, in: cluster, slow: slow) + slowest + recovery
            + EstimatedDurationRange(low: soak, high: soak)
    }

    func maintenance(of node: String) -> EstimatedDurationRange { maintenanceByNode[node] ?? maintenance }

    /// The time from the first eviction until the wave's nodes are empty.
    func drain(
        of wave: Wave,
        policy: MaintenancePolicy,
        in cluster: Cluster,
        slow: ExtendedGracePeriodsByPod
    ) -> EstimatedDurationRange {
        var round = round
        round.high = max(round.high, wave.moves.lazy.compactMap { slow.byPod[$0.pod] }.max() ?? 0)
        var drains = wave.moves.isEmpty ? .zero : round * wave.rounds
        drains.high = max(drains.high, wave.nodes.lazy.compactMap { slow.terminatingByNode[$0] }.max() ?? 0)
        return drains + jobWaitTime(of: wave, policy: policy, in: cluster)
    }

    /// How long the drain waits for Job pods to finish: zero at best, and the policy's whole Job timeout at worst.
    private func jobWaitTime(of wave: Wave, policy: MaintenancePolicy, in cluster: Cluster) -> EstimatedDurationRange {
        guard case .wait(let limit) = policy.jobs else { return .zero }
        let hasJobs = wave.moves.contains { cluster.pod($0.pod)?.isBatch == true }
        return EstimatedDurationRange(low: 0, high: hasJobs ? limit.seconds : 0)
    }
}

/// The pods' grace periods in seconds, but only those longer than 30. The normal eviction estimate already covers 30
/// seconds.
struct ExtendedGracePeriodsByPod {
    private(set) var byPod: [PodID: Double] = [:]
    /// For each node: the longest grace period among its pods that are already terminating.
    private(set) var terminatingByNode: [String: Double] = [:]

    init() {}

    /// Collects the long grace periods of the cluster's pods. Each grace period is capped at the drain timeout,
    /// `drainLimit`.
    init(in cluster: Cluster, drainLimit: Double) {
        let restarting = cluster.vmPodsRestartedOnEviction
        for index in cluster.podIndices(whereTemplate: { $0.gracePeriod > 30 }) {
            let (id, time) = (cluster.pods[index].id, min(Double(cluster.pods[index].gracePeriod), drainLimit))
            // Skip the pod of a virtual machine that is live-migrated. The VM does not shut down, so its grace period
            // does not matter.
            if !cluster.pods[index].isVirtualMachine || restarting.contains(id) { byPod[id] = time }
            guard cluster.pods[index].terminating, let node = cluster.pods[index].node else { continue }
            terminatingByNode[node] = max(terminatingByNode[node] ?? 0, time)
        }
    }
}
