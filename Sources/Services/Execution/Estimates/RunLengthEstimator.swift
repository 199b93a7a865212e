package import ClusterModel
import Config
package import NodeAPI
package import PlanModel
package import Planning

/// Estimates the length of a run from the playbook's steps, the pods' own times, and what the machines show.
package struct RunLengthEstimator {
    private let cluster: Cluster
    private let work: PlaybookWithInputs?
    private let pods: PodMoveTimes
    /// What the machines have told over SSH, by name.
    package var observations: [String: MachineObservation] = [:]
    /// The maintenance times of earlier runs with this playbook, by node. They replace the estimate of the steps.
    package var measuredMaintenance: [String: Double] = [:]
    /// True if a node may start before the previous wave is done.
    package var overlapsWaves = false
    /// How long the first node and the first worker are watched before the next node gets a step.
    package var firstNodeWatch = Duration.zero
    /// True to estimate the run as if one worker could be the test for all others.
    package var treatsNodesAlike = false

    /// Reading the cluster and taking the Lease.
    private static let startOfRun = 1.0
    /// Checking a wave on the live cluster, its cordons and its uncordons.
    private static let secondsPerWave = 0.5
    /// A run needs these seconds to record a node's state and connections before its steps, and to compare them later.
    private static let secondsPerComparison = 7.0
    private static let maxMovesRead = 10_000

    package init(_ work: PlaybookWithInputs?, in cluster: Cluster) {
        (self.work, self.cluster, pods) = (work, cluster, PodMoveTimes(in: cluster))
    }

    /// The times of one wave, with the maintenance of each node that needs it.
    private struct TimedWave {
        var moves: PodMoveTimes.WaveTimes
        var maintenance: [Double]
        /// True if no node of another wave is out at the same time.
        var runsAlone: Bool
        var soak: Double
    }

    package func estimate(of plan: Plan) -> RunLengthEstimate {
        var result = RunLengthEstimate()
        guard !plan.waves.isEmpty || !plan.tasks.isEmpty else { return result }
        var times = playbookTimes
        let roles = self.roles(of: plan.nodes)
        let preparation = roles.compactMap { times?.preparation(of: $0.key, role: $0.value) }.max() ?? 0
        let tasks = plan.tasks.map { (point: $0.point, seconds: seconds(of: $0, &times)) }
        let waves = timedWaves(of: plan, roles, &times)

        // The waves may be narrow because of capacity, or only because of budgets. Only the second lets nodes overlap.
        let widest = plan.waves.map(\.nodes.count).max() ?? 1
        let slow = Self.ends(of: waves, slots: widest)
        let fast = Self.ends(of: waves, slots: max(widest, plan.policy.nodesOut(of: cluster.nodes.count)))
        let before = tasks.filter { $0.point == .beforeFirstNode }.reduce(Self.startOfRun + preparation) {
            $0 + $1.seconds
        }
        let after = tasks.filter { $0.point != .beforeFirstNode }.reduce(0.0) { $0 + $1.seconds }
        let ends = zip(slow, fast).map { before + ($0 * $1).squareRoot() }
        let soak = waves.reduce(0.0) { $0 + $1.soak }
        let total = (ends.last ?? before) + (waves.last?.soak ?? 0) + after
        result.range = EstimatedDurationRange(around: total, fixed: soak)
        for (wave, end) in zip(waves, Array(ends.dropLast()) + [total]) {
            let nodes = (result.progress.last?.nodes ?? 0) + wave.maintenance.count
            result.progress.append(ExpectedProgress(nodes: nodes, seconds: end.rounded(.up)))
        }

        result.longestDrain = waves.map(\.moves.drain).max() ?? 0
        result.longestMaintenance = waves.flatMap(\.maintenance).max() ?? 0
        result.possibleDelay = waves.reduce(0.0) { $0 + $1.moves.possibleDelay }
        result.usesPodTimes = pods.usualMove != nil
        result.hasAskedMachines = !observations.isEmpty
        result.usesBootTimes = observations.values.contains { $0.boot != nil }
        result.assumedReboot = times?.assumedReboot
        result.assumesUpdates = times?.assumesUpdates ?? false
        result.assumesAllNodesNeedWork = work?.playbook.needed.canSkipNodes == true && observations.isEmpty
        result.guessedSteps = times?.guessedSteps.sorted() ?? []
        return result
    }

    /// Replaces the default times of a move and of a maintenance, which findings and forecasts use. They stay if
    /// the cluster shows no times.
    package func refined(_ estimates: WaveDurationEstimates) -> WaveDurationEstimates {
        guard let move = pods.usualMove, work != nil else { return estimates }
        var (estimates, times) = (estimates, playbookTimes)
        let defaults = WaveDurationEstimates()
        estimates.longestRound = estimates.round.high
        if estimates.round == defaults.round { estimates.round = EstimatedDurationRange(around: move) }
        guard estimates.maintenance == defaults.maintenance else { return estimates }
        var longest = 0.0
        for (node, role) in roles(of: cluster.nodes.map(\.name)) {
            let seconds = maintenance(of: node, role: role, &times)
            if role == .worker { longest = max(longest, seconds) }
            estimates.maintenanceByNode[node] = estimates.maintenanceByNode[node] ?? .init(around: seconds)
        }
        if longest > 0 { estimates.maintenance = EstimatedDurationRange(around: longest) }
        return estimates
    }

    private var playbookTimes: PlaybookTimes? {
        work.map { PlaybookTimes($0, in: cluster, observations, pods: pods) }
    }

    /// The roles of the nodes that need the maintenance.
    private func roles(of nodes: [String]) -> [String: PlaybookNodeRole] {
        let servers = cluster.controlPlane.servers
        let first = nodes.first { servers[$0] != nil }
        var roles: [String: PlaybookNodeRole] = [:]
        for node in nodes where observations[node]?.needsMaintenance != false {
            roles[node] = PlaybookNodeRole(of: node, firstControlPlaneNode: first, runsAPIServer: servers[node] != nil)
        }
        return roles
    }

    private func maintenance(of node: String, role: PlaybookNodeRole, _ times: inout PlaybookTimes?) -> Double {
        if let measured = measuredMaintenance[node] { return measured }
        guard let steps = times?.steps(of: node, role: role) else { return 0 }
        let logsIn = work?.playbook.steps(for: role).contains { $0.location == .node } == true
        return steps + pods.sandboxStart + (logsIn ? Self.secondsPerComparison : 0)
    }

    private func seconds(of task: BetweenWavesTask, _ times: inout PlaybookTimes?) -> Double {
        guard let machine = task.machine else { return times?.onceStep(named: task.name) ?? 0 }
        if observations[task.name]?.needsMaintenance == false { return 0 }
        return times?.steps(of: task.name, role: PlaybookNodeRole(of: machine)) ?? 0
    }

    private func timedWaves(
        of plan: Plan,
        _ roles: [String: PlaybookNodeRole],
        _ times: inout PlaybookTimes?
    ) -> [TimedWave] {
        let maxMoves = max(50, Self.maxMovesRead / max(1, plan.waves.count))
        let firstWorkers = plan.firstWorkers(in: cluster, treatsNodesAlike: treatsNodesAlike)
        var result: [TimedWave] = []
        let trials = plan.methods?.trialNodes.filter { roles[$0] == .worker } ?? []
        for (index, wave) in plan.expectedWaves.enumerated() {
            let nodes = wave.nodes.filter { roles[$0] != nil }
            let aloneCount = (firstWorkers[index]?.count ?? 0) + nodes.count(where: trials.contains)
            let hasFirstWorker = aloneCount > 0
            let parts = nodes.prefix(aloneCount).map { [$0] } + [Array(nodes.dropFirst(aloneCount))]
            for (position, part) in parts.enumerated() where !part.isEmpty {
                let isAlone = position < aloneCount || part.allSatisfy { roles[$0] != .worker }
                let isObserved = wave.isCanary && part.last == nodes.last
                let isFirst = hasFirstWorker || index == 0 || plan.waves[index - 1].version != wave.version
                let hasNext =
                    part.last != nodes.last
                    || plan.waves.dropFirst(index + 1).first.map { $0.version == wave.version } == true
                let watch = isFirst && isAlone && hasNext ? firstNodeWatch.seconds : 0
                result.append(
                    TimedWave(
                        moves: pods.times(of: wave.limited(to: part), policy: plan.policy, maxMoves: maxMoves),
                        maintenance: part.map { maintenance(of: $0, role: roles[$0] ?? .worker, &times) },
                        runsAlone: !overlapsWaves || wave.isCanary || isAlone,
                        soak: max(watch, isObserved ? plan.policy.canary?.soak.seconds ?? 0 : 0)
                    )
                )
            }
        }
        return result
    }

    /// When each wave ends, if at most `slots` nodes are out at a time.
    private static func ends(of waves: [TimedWave], slots: Int) -> [Double] {
        var freeAt = Array(repeating: 0.0, count: max(1, slots))
        var end = 0.0
        var ends: [Double] = []
        for wave in waves {
            if wave.runsAlone { freeAt = freeAt.map { max($0, end) } }
            freeAt.sort()
            for (slot, maintenance) in zip(freeAt.indices, wave.maintenance) {
                let out = wave.moves.drain + maintenance + wave.moves.afterReturn
                freeAt[slot] += secondsPerWave + max(out, wave.moves.untilReady)
                end = max(end, freeAt[slot])
            }
            ends.append(end)
            if wave.runsAlone { freeAt = freeAt.map { _ in end + wave.soak } }
        }
        return ends
    }
}

extension Wave {
    /// The wave with only these of its nodes. Its budgets then keep their limits, but count no evictions.
    fileprivate func limited(to part: [String]) -> Wave {
        if part.count == nodes.count { return self }
        var wave = self
        let names = Set(part)
        (wave.nodes, wave.moves) = (part, moves.filter { names.contains($0.from) })
        for index in wave.budgets.indices { wave.budgets[index].evictions = 0 }
        return wave
    }
}
