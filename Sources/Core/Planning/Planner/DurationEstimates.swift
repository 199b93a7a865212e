package import ClusterModel

/// How long a run takes, in seconds: as good, and as bad, as the steps it is reckoned from.
package struct TimeEstimate: Hashable, Sendable, Codable {
    package var low: Double
    package var high: Double

    package init(low: Double, high: Double) {
        self.low = low
        self.high = high
    }

    static let zero = TimeEstimate(low: 0, high: 0)

    package static func + (left: TimeEstimate, right: TimeEstimate) -> TimeEstimate {
        TimeEstimate(low: left.low + right.low, high: left.high + right.high)
    }

    static func * (range: TimeEstimate, count: Int) -> TimeEstimate {
        TimeEstimate(low: range.low * Double(count), high: range.high * Double(count))
    }
}

/// What the steps of a wave take: stated defaults, or what a history has measured.
package struct DurationEstimates: Hashable, Sendable {
    /// One drain-and-recover round: pods end, and their replacements become ready.
    package var round: TimeEstimate
    /// What the playbook does to a node, its reboot included.
    package var maintenance: TimeEstimate
    /// From the uncordon until the workloads are as healthy as before.
    package var recovery: TimeEstimate
    /// How long all pods of a node may take to leave.
    package var drainTimeout: Double
    /// Measured times of single nodes' services, where there are any.
    package var maintenanceByNode: [String: TimeEstimate]
    /// Whether nodes of the next waves start beside those that are out, as a run does at the eager pace.
    package var overlapsWaves = false

    /// - Parameter round: seconds, as all of them. The defaults: a round 30 s to 3 min, a service 2 to 10 min, a
    ///   recovery 10 s to 2 min.
    package init(
        round: TimeEstimate = TimeEstimate(low: 30, high: 180),
        maintenance: TimeEstimate = TimeEstimate(low: 120, high: 600),
        recovery: TimeEstimate = TimeEstimate(low: 10, high: 120),
        maintenanceByNode: [String: TimeEstimate] = [:],
        drainTimeout: Double = 1800
    ) {
        self.drainTimeout = drainTimeout
        self.round = round
        self.maintenance = maintenance
        self.recovery = recovery
        self.maintenanceByNode = maintenanceByNode
    }

    /// As many rounds as the time for a drain lasts, each as slow as it may be.
    var maxRounds: Int { max(1, Int(min(drainTimeout / max(round.high, 1), 1000))) }

    /// Waves come one after another, each as slow as its slowest node, or overlap; a canary is watched on top.
    package func estimate(of plan: Plan, in cluster: Cluster) -> TimeEstimate {
        let times = waves(of: plan, policy: plan.policy, in: cluster)
        return overlapsWaves ? overlap(of: plan, lasting: times, in: cluster) : times.reduce(.zero) { $0 + $1 }
    }

    /// What each wave takes, a canary without the time in which it is watched.
    package func waves(of plan: Plan, in cluster: Cluster) -> [TimeEstimate] {
        var policy = plan.policy
        policy.canary = nil
        return waves(of: plan, policy: policy, in: cluster)
    }

    private func waves(of plan: Plan, policy: MaintenancePolicy, in cluster: Cluster) -> [TimeEstimate] {
        let steps = steps(of: plan)
        let slow = LongGracePeriods(in: cluster, drainLimit: drainTimeout)
        return plan.waves.map { steps.estimate(of: $0, policy: policy, in: cluster, slow: slow) }
    }

    /// Nothing is served where a node leaves for good with no playbook.
    func steps(of plan: Plan) -> DurationEstimates {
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
        slow: LongGracePeriods = LongGracePeriods()
    ) -> TimeEstimate {
        let maintenanceTimes = wave.nodes.map(maintenance(of:))
        let slowest = TimeEstimate(
            low: maintenanceTimes.map(\.low).max() ?? 0,
            high: maintenanceTimes.map(\.high).max() ?? 0
        )
        let soak = wave.isCanary ? policy.canary?.soak.seconds ?? 0 : 0
        return drain(of: wave, policy: policy, in: cluster, slow: slow) + slowest + recovery
            + TimeEstimate(low: soak, high: soak)
    }

    func maintenance(of node: String) -> TimeEstimate { maintenanceByNode[node] ?? maintenance }

    /// From the first eviction until the wave's nodes are empty.
    func drain(of wave: Wave, policy: MaintenancePolicy, in cluster: Cluster, slow: LongGracePeriods) -> TimeEstimate {
        var round = round
        round.high = max(round.high, wave.moves.lazy.compactMap { slow.byPod[$0.pod] }.max() ?? 0)
        var drains = wave.moves.isEmpty ? .zero : round * wave.rounds
        drains.high = max(drains.high, wave.nodes.lazy.compactMap { slow.terminatingByNode[$0] }.max() ?? 0)
        return drains + jobs(of: wave, policy: policy, in: cluster)
    }

    /// Jobs may end at once, or use up the whole time that they are given.
    private func jobs(of wave: Wave, policy: MaintenancePolicy, in cluster: Cluster) -> TimeEstimate {
        guard case .wait(let limit) = policy.jobs else { return .zero }
        let hasJobs = wave.moves.contains { cluster.pod($0.pod)?.isBatch == true }
        return TimeEstimate(low: 0, high: hasJobs ? limit.seconds : 0)
    }
}

/// Pods that may take longer to end than the 30 seconds that are part of a round; in seconds.
struct LongGracePeriods {
    private(set) var byPod: [PodID: Double] = [:]
    /// By node: the longest of those that are ending already.
    private(set) var terminatingByNode: [String: Double] = [:]

    init() {}

    /// - Parameter drainLimit: no drain waits longer, whatever a pod asks for.
    init(in cluster: Cluster, drainLimit: Double) {
        let restarting = cluster.restartingMachines
        for index in cluster.podIndices(whereTemplate: { $0.gracePeriod > 30 }) {
            let (id, time) = (cluster.pods[index].id, min(Double(cluster.pods[index].gracePeriod), drainLimit))
            // A migration does not wait for the shutdown of the machine.
            if !cluster.pods[index].isVirtualMachine || restarting.contains(id) { byPod[id] = time }
            guard cluster.pods[index].terminating, let node = cluster.pods[index].node else { continue }
            terminatingByNode[node] = max(terminatingByNode[node] ?? 0, time)
        }
    }
}
