import ClusterModel
import Config
import Execution
import PlanModel
import Planning
import Rollout
import Simulation
import TestSupport
import Testing

/// Crashes the process before and after each journal write and each effect. The next process must always finish the
/// run, and do nothing twice.
struct CrashRecoveryTests {
    private func makeSimulation(_ seed: UInt64 = 2, _ change: (inout RunSimulation) -> Void = { _ in }) -> RunSimulation
    {
        var voyage = RunSimulation(seed: seed, workers: 3, apps: 3, waveSize: seed % 2 == 0 ? 1 : 2)
        change(&voyage)
        return voyage
    }

    @Test func `a run recovers from a crash at any point`() throws {
        var crashes = 0
        for seed in 1...4 as ClosedRange<UInt64> {
            for crashPoint in TestThoroughness.instants(
                to: try makeSimulation(seed).finish("no death").crashPoints,
                by: 17
            ) {
                try makeSimulation(seed).crash(at: crashPoint).finish("seed \(seed), death at \(crashPoint)")
                crashes += 1
            }
        }
        #expect(crashes >= TestThoroughness.cases(40, of: 700), "\(crashes)")
    }

    @Test func `a run recovers from a crash during preparation, and skips a node that needs no work`() throws {
        func preparing() -> RunSimulation {
            makeSimulation { $0.preparations = [PlaybookStep(name: "images", run: "pull")] }
        }
        let beforeCordons = try preparing().finish("no death").events.prefix { !$0.isCordon }
        #expect(beforeCordons.count { if case .prepared = $0 { true } else { false } } == 3)
        for crashPoint in TestThoroughness.instants(to: 60, by: 7) {
            try preparing().crash(at: crashPoint).finish("death at \(crashPoint)")
        }
        let other = preparing()
        other.change { $0.idle = ["n001"] }
        #expect(try other.runProcess() == .finished)
        #expect(other.state.hosts["n001"]?.done == [:])
        #expect(other.events.contains(.skipped(node: "n001", because: .notNeeded)))
    }

    @Test func `a run recovers from a crash during rebalancing, and no workload loses too many pods`() throws {
        var moved = 0
        for seed in 1...6 as ClosedRange<UInt64> {
            /// Returns the number of moved pods, which must be reported exactly once, and the number of crash points.
            func play(dyingAt crashPoint: Int?) throws -> (pods: Int, instants: Int) {
                var voyage = RunSimulation(
                    seed: seed,
                    workers: 3,
                    apps: 5,
                    asking: ResourceAmounts(cpu: 150_000, pods: 1)
                )
                voyage.outline.rebalances = true
                if let crashPoint { try voyage.crash(at: crashPoint) }
                let comment: Comment = "seed \(seed), death at \(crashPoint ?? 0)"
                try voyage.finish(comment)
                let sums = voyage.events.compactMap { if case .rebalanced(let sum) = $0 { sum.pods } else { nil } }
                #expect(sums.count == 1, comment)
                return (sums.first ?? 0, voyage.crashPoints)
            }
            let calm = try play(dyingAt: nil)
            moved += calm.pods
            for crashPoint in TestThoroughness.instants(to: calm.instants, by: 61) { _ = try play(dyingAt: crashPoint) }
        }
        #expect(moved > 0)
    }

    @Test(arguments: [(900, RunFinalStatus.finished), (7200, .halted(reason: "connection refused"))])
    func `a run survives a reboot of the only control-plane node, but halts if the node stays down`(
        seconds: Int,
        end: RunFinalStatus
    ) throws {
        var voyage = RunSimulation(seed: 2, workers: 1, apps: 2)
        voyage.stepDuration = .seconds(seconds + 300)
        voyage.change { $0.faults.serverAway = RunSimulation.seconds(120...120 + seconds) }
        #expect(try voyage.runProcess() == end)
    }

    @Test func `an abort after a crash at any point reports every node that stays cordoned`() throws {
        for crashPoint in TestThoroughness.instants(to: 160, by: 11) {
            let voyage = try makeSimulation().crash(at: crashPoint)
            #expect(try voyage.runProcess(aborts: true) == .aborted)
            let left = voyage.events.compactMap { if case .leftCordoned(let node, _) = $0 { node } else { nil } }
            #expect(voyage.cordoned.isSubset(of: voyage.externallyCordoned.union(left)), "death at \(crashPoint)")
        }
    }

    @Test func `after a crash at any point of an abort, the resumed run skips no step`() throws {
        func dead(at crashPoint: Int) throws -> RunSimulation {
            try self.makeSimulation { $0.allowUndo() }.crash(at: crashPoint)
        }
        let first = try (1...200).first { crashPoint in
            try dead(at: crashPoint).events.contains { if case .stepFinished(_, 0, _) = $0 { true } else { false } }
        }
        var crashes = 0
        while true {
            let voyage = try dead(at: try #require(first))
            let end =
                try voyage.runProcess(dyingAt: voyage.crashPoints + 1 + crashes, aborts: true) ?? voyage.runProcess()
            if end == .aborted { break }
            crashes += 1
            #expect(end == .finished, "after a death at \(crashes)")
            for name in voyage.waves.joined() {
                #expect(voyage.state.hosts[name]?.done["patch"] == 1, "\(name), after a death at \(crashes)")
            }
            try #require(crashes < 200)
        }
        #expect(crashes > 10)
    }

    @Test func `a run finishes although its processes crash repeatedly`() throws {
        var crashes = 0
        for seed in 0..<UInt64(TestThoroughness.cases(5, of: 30)) {
            var random = SplitMix(seed: seed)
            let voyage = makeSimulation(seed)
            while try voyage.runProcess(dyingAt: voyage.crashPoints + 1 + random.below(40)) == nil {
                crashes += 1
                try #require(crashes < 10_000)
            }
            voyage.expectDoneOnce("seed \(seed)")
        }
        #expect(crashes > TestThoroughness.cases(40, of: 250))
    }

    /// The machine's clock is set forward or back between two processes.
    @Test(arguments: [-400 * 86_400, -7200, -60, 60, 7200, 400 * 86_400])
    func `a run survives a clock jump, and journal timestamps never go back`(seconds: Int) throws {
        for crashPoint in stride(from: 20, through: 180, by: 20) {
            let voyage = try makeSimulation().crash(at: crashPoint)
            voyage.setClock(by: .seconds(seconds))
            let times = try voyage.finish("death at \(crashPoint)").state.journal.map(\.at)
            #expect(times == times.sorted(), "death at \(crashPoint)")
        }
    }

    // MARK: A run that has begun with some nodes of a wave and not with others

    /// Replaces the plan with waves of one node each.
    private struct OneNodePerWaveValidator: WaveValidator {
        func validate(
            _ wave: Wave,
            remaining: [String],
            settled: Set<String>,
            in cluster: Cluster
        ) -> WaveValidationResult {
            if wave.nodes.count == 1 { return .safe() }
            return .replaced(reason: "no room for two", by: remaining.map { PlannedWave(rounds: 1, nodes: [$0]) })
        }
    }

    /// Returns runs with waves of two nodes whose first process crashed during a node's maintenance, each with that
    /// node's name.
    ///
    /// - Parameter judge: the validator for the next process.
    private func crashedRuns(thenJudgedBy judge: any WaveValidator) throws -> [(voyage: RunSimulation, begun: String)] {
        try stride(from: 12, to: 150, by: 6).compactMap { crashPoint in
            var voyage = RunSimulation(seed: 1, workers: 4, apps: 3, waveSize: 2)
            guard try voyage.runProcess(dyingAt: crashPoint) == nil else { return nil }
            voyage.validator = judge
            let nodes = RunView(voyage.outline, after: voyage.events, at: voyage.stage.now).nodes
            return nodes.filter { $0.value.isCordoned && $0.value.phase == .inMaintenance }.keys.min().map {
                (voyage, $0)
            }
        }
    }

    @Test func `replanning the remaining nodes does not drop a node that is already in maintenance`() throws {
        let broken = try crashedRuns(thenJudgedBy: OneNodePerWaveValidator())
        #expect(broken.count > 5)
        for (voyage, begun) in broken { try voyage.finish("\(begun)") }
    }

    @Test func `a node that is already in maintenance does not wait for the proof of other nodes`() throws {
        let crashed = try crashedRuns(thenJudgedBy: AlwaysRejectValidator(reason: "no room"))
        for (voyage, begun) in TestThoroughness.cases(2, among: crashed) {
            _ = try voyage.runProcess()
            #expect(voyage.state.hosts[begun]?.done == ["patch": 1, "reboot": 1], "\(begun)")
            #expect(voyage.state.nodes[begun]?.unschedulable == false, "\(begun)")
        }
    }
}
