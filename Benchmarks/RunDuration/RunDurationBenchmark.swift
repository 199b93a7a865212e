import ClusterModel
import Foundation
import Kubernetes
import PlanModel
import Planning
import Reporting
import Rollout
import Simulation
import TestSupport

/// Measures the virtual time from the first cordon to the last uncordon, for Evenkeel and for the strategies of other
/// tools.
///
/// Without a snapshot, uses a typical 30-node cluster with 3 nodes out at once. Also uses generated clusters of 60, 200
/// and 1,000 nodes with 10% out at once.
func benchmarkRunDuration(arguments: [String]) async throws {
    if let snapshot = arguments.first {
        let seeds = option("--seeds", of: arguments).flatMap { Int($0) } ?? 20
        let maxOut = option("--out", of: arguments).flatMap { CountOrPercent($0) } ?? .percent(10)
        return await RunDurationComparison(try SnapshotReader.read(paths: [snapshot]), maxOut: maxOut).measure(
            seeds: seeds
        )
    }
    let data = Project.file("Benchmarks/Data/thirty-nodes.json")
    await RunDurationComparison(try SnapshotReader.read(paths: [data.path]), maxOut: .count(3)).measure(seeds: 40)
    for (nodes, seeds) in [(60, 20), (200, 10), (1000, 2)] {
        let file = FileManager.default.temporaryDirectory.appending(path: "fleet-\(UUID().uuidString).json")
        defer { try? FileManager.default.removeItem(at: file) }
        var maker = SnapshotGenerator(nodes: nodes, pods: nodes * 6)
        try maker.write(to: file)
        let cluster = try SnapshotReader.read(paths: [file.path])
        await RunDurationComparison(cluster, maxOut: .percent(10)).measure(seeds: seeds)
    }
}

private func option(_ name: String, of arguments: [String]) -> String? {
    arguments.firstIndex(of: name).flatMap { $0 + 1 < arguments.count ? arguments[$0 + 1] : nil }
}

/// Compares run durations on one cluster in which all nodes need maintenance.
private struct RunDurationComparison {
    private let input: SimulationInput
    private let plan: Plan
    private let limit: Int

    /// - Parameter maxOut: how many nodes may be out at once.
    init(_ cluster: Cluster, maxOut: CountOrPercent) {
        input = SimulationInput(cluster)
        let policy = MaintenancePolicy(maxOut: maxOut, defaultBudget: nil)
        plan = Planner(
            cluster: cluster,
            policy: policy,
            request: PlanRequest(purpose: .maintenance),
            createdAt: SimulatedCluster.start
        ).plan()
        limit = policy.nodesOut(of: cluster.nodes.count)
    }

    /// The result of one simulated run, with the lower bound for its duration.
    private struct SimulatedRunResult: Sendable {
        var simulation: SimulatedCluster
        var isDone: Bool
        var lowerBound: Double

        var minutes: Double { isDone ? simulation.end.since(SimulatedCluster.start) / .seconds(60) : .infinity }
        var ratio: Double { minutes * 60 / lowerBound }
    }

    private typealias DrainStrategy = @Sendable (SimulatedCluster) -> (SimulatedCluster, isDone: Bool)

    func measure(seeds: Int) async {
        let pods = plan.nodes.compactMap(input.node).reduce(0) { sum, node in
            sum + input.initialNode.count { $0 == node }
        }
        print(
            "\(plan.nodes.count) of \(input.cluster.nodes.count) nodes with \(pods) pods, \(limit) out at once, "
                + "\(plan.waves.count) waves, \(seeds) times"
        )
        var table = TextTable([
            .left("WAY"), .right("MINUTES"), .right("BOUND"), .right("RATIO"), .right("P90"), .right("EVICTIONS A POD"),
            .right("DARK S"), .right("STUCK"), .right("CPU S"),
        ])
        let (plan, limit) = (plan, limit)
        func ours(
            _ name: String,
            _ pace: NextWaveStartPolicy,
            ahead: Int = 0,
            hasHistory: Bool = false
        ) -> (String, DrainStrategy) {
            (
                "evenkeel, \(name)",
                { fleet in
                    let names = fleet.input.cluster.nodes.map(\.name)
                    let times = zip(names, fleet.times.previousMaintenanceSeconds.map { Duration.seconds($0) })
                    let history = Dictionary(uniqueKeysWithValues: hasHistory ? Array(times) : [])
                    let expected = ExpectedDurations(maintenanceByNode: history)
                    let played = SimulatedRunBackend.simulate(
                        plan,
                        pace: pace,
                        drainAhead: ahead > 0 ? .count(ahead) : nil,
                        expecting: expected,
                        on: fleet
                    )
                    return (played.fleet, played.end == .finished)
                }
            )
        }
        var strategies = [
            ours("pace eager", .eager), ours("pace eager, second time", .eager, hasHistory: true),
            ours("a quarter drained ahead", .eager, ahead: max(1, limit / 4)), ours("pace wave", .wave),
        ]
        strategies += OtherToolStrategy.all.map { peer in (peer.name, { peer.simulate(plan, limit: limit, on: $0) }) }
        for (name, strategy) in strategies {
            let cpu = ProcessResourceUsage.cpuSeconds
            let outcomes = await outcomes(of: strategy, seeds: seeds)
            table.add(
                row(name, outcomes, pods: pods, cpu: ProcessResourceUsage.cpuSeconds - cpu).map { TextTable.Cell($0) }
            )
        }
        print(table.render(color: false))
        print(summaryWithoutHistory(seeds: seeds) + "\n")
    }

    /// Describes how close a first run can come to the bound. The slow machines are still unknown, and one that starts
    /// late delays the end.
    private func summaryWithoutHistory(seeds: Int) -> String {
        let nodes = plan.nodes.compactMap(input.node)
        let ratios = (1...UInt64(seeds)).flatMap { seed in
            let least = RunDurationLowerBound(nodes, input, SimulatedRunRandomValues(input, seed: seed), limit: limit)
            var random = SplitMix(seed: seed)
            return (1...50).map { _ in least.secondsWithoutHistory(using: &random) / least.seconds }
        }.sorted()
        return String(
            format:
                "Without knowing the slow machines, perfect use of all places takes %.2f times the bound (P90 %.2f).",
            ratios[ratios.count / 2],
            ratios[ratios.count * 9 / 10]
        )
    }

    private func outcomes(of strategy: @escaping DrainStrategy, seeds: Int) async -> [SimulatedRunResult] {
        let (ground, limit) = (input, limit)
        let nodes = plan.nodes.compactMap(ground.node)
        return await withTaskGroup(of: SimulatedRunResult.self) { group in
            for seed in 1...UInt64(seeds) {
                group.addTask {
                    let times = SimulatedRunRandomValues(ground, seed: seed)
                    let (fleet, isDone) = strategy(SimulatedCluster(ground, times))
                    let least = RunDurationLowerBound(nodes, ground, times, limit: limit).seconds
                    return SimulatedRunResult(simulation: fleet, isDone: isDone, lowerBound: least)
                }
            }
            return await group.reduce(into: []) { $0.append($1) }
        }
    }

    private func row(_ name: String, _ outcomes: [SimulatedRunResult], pods: Int, cpu: Double) -> [String] {
        func share(_ values: [Double], _ part: Double) -> Double {
            values.sorted()[min(values.count - 1, Int(Double(values.count) * part))]
        }
        func mean(_ value: (SimulatedRunResult) -> Double) -> Double {
            outcomes.reduce(0) { $0 + value($1) } / Double(outcomes.count)
        }
        let ratios = outcomes.map(\.ratio)
        return [
            name, String(format: "%.0f", share(outcomes.map(\.minutes), 0.5)),
            String(format: "%.0f", share(outcomes.map { $0.lowerBound / 60 }, 0.5)),
            String(format: "%.2f", share(ratios, 0.5)), String(format: "%.2f", share(ratios, 0.9)),
            String(format: "%.2f", mean { Double($0.simulation.evictions) } / Double(max(1, pods))),
            String(format: "%.0f", mean(\.simulation.outageSeconds)), "\(outcomes.count { !$0.isDone })",
            String(format: "%.1f", cpu),
        ]
    }
}
