package import ClusterModel
import Execution
package import PlanModel
import Planning
package import Rollout

/// Simulates a plan many times on a copy of the cluster, using the production code in virtual time.
package struct PlanSimulator: Sendable {
    package let plan: Plan
    package let cluster: Cluster
    package internal(set) var conditions: SimulationParameters
    package let pace: NextWaveStartPolicy
    private let drainAhead: CountOrPercent?
    package let seed: UInt64
    private let input: SimulationInput
    private let expected: ExpectedDurations
    private let proofs: WaveValidationCache
    package let progress: SimulationProgress

    /// Prepares the simulation of a plan on a cluster.
    ///
    /// - Parameters:
    ///   - drainAhead: how many extra nodes may be drained while others are in maintenance.
    ///   - decorateValidator: wraps or replaces the safety check before each wave.
    package init(
        _ plan: Plan,
        on cluster: Cluster,
        _ conditions: SimulationParameters,
        pace: NextWaveStartPolicy,
        drainAhead: CountOrPercent? = nil,
        seed: UInt64,
        progress: SimulationProgress = SimulationProgress(),
        judgedBy decorateValidator: @escaping WaveValidationCache.ValidatorDecorator = { $0 }
    ) {
        let plan = plan.withExtendedWaivers
        // Use the cluster as the plan expects it. For example, a replacement node already has the labels and taints of
        // the old node.
        let cluster = plan.request.expectedCluster(from: cluster)
        (self.plan, self.cluster, self.conditions, self.seed) = (plan, cluster, conditions, seed)
        (self.pace, self.drainAhead, self.progress) = (pace, drainAhead, progress)
        var input = SimulationInput(cluster.withoutTerminatingPods.withoutIrrelevantPods)
        input.keepPodsOnNodes(by: plan.policy.waivers)
        self.input = input
        expected = ExpectedDurations(conditions.times)
        proofs = WaveValidationCache(plan, on: cluster, by: decorateValidator)
    }

    /// Simulates the runs from 1 to `count`, in parallel.
    ///
    /// - Parameter lastWave: the wave after which each run ends. Nil for the whole plan.
    package func simulateRuns(_ count: Int, until lastWave: Int? = nil) async -> [SimulatedRun] {
        await withTaskGroup(of: SimulatedRun.self) { group in
            for number in 1...max(count, 1) { group.addTask { simulateRun(number, until: lastWave).night } }
            return await group.reduce(into: []) { $0.append($1) }.sorted { $0.number < $1.number }
        }
    }

    /// Simulates one run, and returns its result and journal. The same seed and number always give the same run.
    package func simulateRun(
        _ number: Int,
        until lastWave: Int? = nil
    ) -> (night: SimulatedRun, record: SimulatedRunBackend.JournalContents) {
        let random = ReproducibleRandomNumbers(seed: seed &+ UInt64(number) &* 0x1_0000_0001)
        return simulate(SimulatedRunRandomValues(input, conditions, random), number, until: lastWave)
    }

    private func simulate(
        _ times: SimulatedRunRandomValues,
        _ number: Int,
        until lastWave: Int? = nil
    ) -> (night: SimulatedRun, record: SimulatedRunBackend.JournalContents) {
        defer { progress.advance() }
        let played = SimulatedRunBackend.simulate(
            plan,
            pace: pace,
            drainAhead: drainAhead,
            expecting: expected,
            until: lastWave,
            sharing: proofs,
            on: SimulatedCluster(input, times)
        )
        let isDoneForNow = played.record.events.contains {
            if case .halted(_, .lastWave) = $0.event { true } else { false }
        }
        return (SimulatedRun(number, played.fleet, played.end, isDoneForNow: isDoneForNow), played.record)
    }
}

// MARK: Node failures

/// The results of simulated runs in which one node fails unexpectedly.
package struct NodeFailureAnalysis: Sendable {
    /// A workload outage that happens only because of a simulated node failure.
    package struct WorkloadOutage: Hashable, Sendable, Encodable {
        package var workload: String
        /// The node that failed in the simulation.
        package var node: String
        package var after: String
        package var seconds: Double
    }

    /// The number of simulated cases. In each case, one node fails at one stage of the run.
    package var cases = 0
    package var possible = 0
    /// The number of simulated node failures after which the run stops and waits for the user.
    package var halted = 0
    /// For each workload, the longest outage that any simulated node failure caused. The longest outage comes first.
    package var causedOutages: [WorkloadOutage] = []
    /// How many simulated node failures caused a workload outage. Workloads that are also down without the failure do
    /// not count.
    package var casesWithOutage = 0
}

extension PlanSimulator {
    /// Simulates runs in which one node fails, just after one of the run's cordons. Tries at most `maxCases` evenly
    /// spaced combinations of node and time.
    package func simulateNodeFailures(maxCases: Int) async -> NodeFailureAnalysis {
        let faultless = SimulatedRunRandomValues(
            input,
            SimulationParameters(times: conditions.times, rates: .none),
            ReproducibleRandomNumbers(seed: seed)
        )
        let (usual, record) = simulate(faultless, 0)
        let stages: [(node: String, at: Double)] = record.events.compactMap { entry in
            guard case .cordoned(let node) = entry.event else { return nil }
            return (node, entry.at.since(SimulatedCluster.start) / .seconds(1) + 1)
        }
        let nodes = cluster.nodes.indices.filter { cluster.nodes[$0].ready }
        let all = stages.flatMap { stage in nodes.map { (stage: stage, node: $0) } }
        let step = max(1, (all.count + maxCases - 1) / max(maxCases, 1))
        let chosen = stride(from: 0, to: all.count, by: step).map { all[$0] }
        progress.begin("simulating single-node failures", of: chosen.count)
        let usuallyDown = Set(usual.outages.map(\.workload))
        let simulatedRuns = await withTaskGroup(of: (Int, SimulatedRun).self) { group in
            for (index, entry) in chosen.enumerated() {
                group.addTask {
                    var times = faultless
                    times.machineFailures = [entry.node: entry.stage.at]
                    return (index, simulate(times, 0).night)
                }
            }
            return await group.reduce(into: [Int: SimulatedRun]()) { $0[$1.0] = $1.1 }
        }
        var sweep = NodeFailureAnalysis(cases: chosen.count, possible: all.count)
        var worst: [String: NodeFailureAnalysis.WorkloadOutage] = [:]
        for (index, entry) in chosen.enumerated() {
            guard let simulatedRun = simulatedRuns[index] else { continue }
            if simulatedRun.end != .done { sweep.halted += 1 }
            let name = cluster.nodes[entry.node].name
            // Ignore workloads with a single pod, which go down whenever their node fails.
            let harmed = simulatedRun.outages.filter {
                !usuallyDown.contains($0.workload) && !hasSinglePod($0.workload)
            }
            if !harmed.isEmpty { sweep.casesWithOutage += 1 }
            for outage in harmed where outage.seconds > worst[outage.workload]?.seconds ?? 0 {
                worst[outage.workload] = NodeFailureAnalysis.WorkloadOutage(
                    workload: outage.workload,
                    node: name,
                    after: entry.stage.node,
                    seconds: outage.seconds
                )
            }
        }
        sweep.causedOutages = worst.values.sorted { ($0.seconds, $1.workload) > ($1.seconds, $0.workload) }
        return sweep
    }

    private func hasSinglePod(_ workload: String) -> Bool {
        input.workloadNames.firstIndex(of: workload).map { input.replicas[$0] == 1 } ?? false
    }
}

// MARK: Suggestions

/// A change that might improve the plan, such as adding a node to the cluster. Includes the results of the simulated
/// runs with this change.
package struct SimulatedWhatIfScenario: Sendable {
    package var change: LocalizableMessage
    package var runs: [SimulatedRun]
}

extension PlanSimulator {
    /// Simulates two possible improvements: adding a node, and allowing one more node to be out of service at once.
    package func simulateAlternatives(runs count: Int) async -> [SimulatedWhatIfScenario] {
        progress.begin("evaluating improvements", of: 2 * count)
        var remedies: [SimulatedWhatIfScenario] = []
        if var spare = cluster.nodes.last(where: { !cluster.controlPlane.contains($0.name) && $0.ready }) {
            spare.name += "-more"
            var larger = cluster
            larger.apply(.node(spare))
            var request = plan.request
            request.skippedNodes.append(spare.name)
            if let other = replanned(on: larger, plan.policy, request) {
                remedies.append(
                    SimulatedWhatIfScenario(
                        change: "one more node like \(spare.name.dropLast(5))",
                        runs: await other.simulateRuns(count)
                    )
                )
            }
        }
        var policy = plan.policy
        let limit = policy.nodesOut(of: cluster.nodes.count) + 1
        policy.maxOut = .count(limit)
        if let other = replanned(on: cluster, policy, plan.request) {
            remedies.append(
                SimulatedWhatIfScenario(change: "--max-out \(limit)", runs: await other.simulateRuns(count))
            )
        }
        return remedies
    }

    /// Makes a new plan from these inputs, and returns a simulator for it. Nil if the new plan covers fewer nodes than
    /// the current plan.
    private func replanned(on cluster: Cluster, _ policy: MaintenancePolicy, _ request: PlanRequest) -> PlanSimulator? {
        let planner = Planner(
            cluster: cluster,
            policy: policy,
            request: request,
            playbook: plan.playbook,
            createdAt: plan.createdAt,
            estimates: conditions.times
        )
        let other = planner.plan()
        guard other.nodes.count >= plan.nodes.count else { return nil }
        return PlanSimulator(
            other,
            on: cluster,
            conditions,
            pace: pace,
            drainAhead: drainAhead,
            seed: seed,
            progress: progress
        )
    }
}

extension Plan {
    /// A copy of the plan in which the user's acceptance of findings lasts into the far future. Needed because the
    /// simulation uses its own date. Acceptances that had already expired are removed.
    fileprivate var withExtendedWaivers: Plan {
        var plan = self
        plan.policy.waivers = policy.waivers.filter { createdAt < $0.expires }.map { waiver in
            var waiver = waiver
            waiver.expires = SimulatedCluster.start + .seconds(1_000_000_000)
            return waiver
        }
        return plan
    }
}
