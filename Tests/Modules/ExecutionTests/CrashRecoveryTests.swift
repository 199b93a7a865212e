import ClusterModel
import Config
import Execution
import Planning
import Rollout
import Simulation
import TestSupport
import Testing

/// The process dies at every instant there is: before and after each write of the journal, and before and after each
/// effect. Whatever the instant, the next process ends the campaign, and nothing is done twice.
struct CrashRecoveryTests {
    private func voyage(_ seed: UInt64 = 2, _ change: (inout RunSimulation) -> Void = { _ in }) -> RunSimulation {
        var voyage = RunSimulation(seed: seed, workers: 3, apps: 3, waveSize: seed % 2 == 0 ? 1 : 2)
        change(&voyage)
        return voyage
    }

    @Test func `a death at any instant costs nothing`() throws {
        var deaths = 0
        for seed in 1...4 as ClosedRange<UInt64> {
            for death in TestThoroughness.instants(to: try voyage(seed).finish("no death").instants, by: 17) {
                try voyage(seed).die(at: death).finish("seed \(seed), death at \(death)")
                deaths += 1
            }
        }
        #expect(deaths >= TestThoroughness.cases(40, of: 700), "\(deaths)")
    }

    @Test func `a death while nodes are prepared costs nothing, and one with nothing to do stays in service`() throws {
        func preparing() -> RunSimulation { voyage { $0.preparations = [PlaybookStep(name: "images", run: "pull")] } }
        let beforeCordons = try preparing().finish("no death").events.prefix { !$0.isCordon }
        #expect(beforeCordons.count { if case .prepared = $0 { true } else { false } } == 3)
        for death in TestThoroughness.instants(to: 60, by: 7) {
            try preparing().die(at: death).finish("death at \(death)")
        }
        let other = preparing()
        other.change { $0.idle = ["n001"] }
        #expect(try other.live() == .finished)
        #expect(other.state.hosts["n001"]?.done == [:])
        #expect(other.events.contains(.skipped(node: "n001", because: .notNeeded)))
    }

    @Test func `a death while pods move to emptier nodes costs nothing, and no workload loses too much`() throws {
        var moved = 0
        for seed in 1...6 as ClosedRange<UInt64> {
            /// The pods that have moved, which is said once.
            func play(dyingAt death: Int?) throws -> (pods: Int, instants: Int) {
                var voyage = RunSimulation(seed: seed, workers: 3, apps: 5, asking: Resources(cpu: 150_000, pods: 1))
                voyage.outline.rebalances = true
                if let death { try voyage.die(at: death) }
                let comment: Comment = "seed \(seed), death at \(death ?? 0)"
                try voyage.finish(comment)
                let sums = voyage.events.compactMap { if case .rebalanced(let sum) = $0 { sum.pods } else { nil } }
                #expect(sums.count == 1, comment)
                return (sums.first ?? 0, voyage.instants)
            }
            let calm = try play(dyingAt: nil)
            moved += calm.pods
            for death in TestThoroughness.instants(to: calm.instants, by: 23) { _ = try play(dyingAt: death) }
        }
        #expect(moved > 0)
    }

    @Test(arguments: [(900, RunConclusion.finished), (7200, .halted(reason: "connection refused"))])
    func `a run outlives a reboot of the only control plane, but not its loss`(seconds: Int, end: RunConclusion) throws
    {
        var voyage = RunSimulation(seed: 2, workers: 1, apps: 2)
        voyage.serviceTime = .seconds(seconds + 300)
        voyage.change { $0.faults.serverAway = RunSimulation.seconds(120...120 + seconds) }
        #expect(try voyage.live() == end)
    }

    @Test func `an abort after a death at any instant forgets no cordon`() throws {
        for death in TestThoroughness.instants(to: 160, by: 11) {
            let voyage = try voyage().die(at: death)
            #expect(try voyage.live(aborts: true) == .aborted)
            let left = voyage.events.compactMap { if case .left(let node, _) = $0 { node } else { nil } }
            #expect(voyage.cordoned.isSubset(of: voyage.foreign.union(left)), "death at \(death)")
        }
    }

    @Test func `a death at any instant of an abort leaves no step out when the run is resumed`() throws {
        func dead(at death: Int) throws -> RunSimulation { try self.voyage { $0.allowUndo() }.die(at: death) }
        let first = try (1...200).first { death in
            try dead(at: death).events.contains { if case .stepFinished(_, 0, _) = $0 { true } else { false } }
        }
        var deaths = 0
        while true {
            let voyage = try dead(at: try #require(first))
            let end = try voyage.live(dyingAt: voyage.instants + 1 + deaths, aborts: true) ?? voyage.live()
            if end == .aborted { break }
            deaths += 1
            #expect(end == .finished, "after a death at \(deaths)")
            for name in voyage.waves.joined() {
                #expect(voyage.state.hosts[name]?.done["patch"] == 1, "\(name), after a death at \(deaths)")
            }
            try #require(deaths < 200)
        }
        #expect(deaths > 10)
    }

    @Test func `a campaign whose processes die again and again comes to its end`() throws {
        var deaths = 0
        for seed in 0..<UInt64(TestThoroughness.cases(5, of: 30)) {
            var random = SplitMix(seed: seed)
            let voyage = voyage(seed)
            while try voyage.live(dyingAt: voyage.instants + 1 + random.below(40)) == nil {
                deaths += 1
                try #require(deaths < 10_000)
            }
            voyage.expectDoneOnce("seed \(seed)")
        }
        #expect(deaths > TestThoroughness.cases(40, of: 250))
    }

    /// The machine's clock was set forward or back between two processes.
    @Test(arguments: [-400 * 86_400, -7200, -60, 60, 7200, 400 * 86_400])
    func `a clock that jumps costs nothing, and the journal's time does not go back`(seconds: Int) throws {
        for death in stride(from: 20, through: 180, by: 20) {
            let voyage = try voyage().die(at: death)
            voyage.setClock(by: .seconds(seconds))
            let times = try voyage.finish("death at \(death)").state.journal.map(\.at)
            #expect(times == times.sorted(), "death at \(death)")
        }
    }

    // MARK: A run that has begun with some nodes of a wave and not with others

    /// One node at a time, whatever was planned.
    private struct OneNodePerWaveValidator: WaveValidator {
        func verdict(
            on wave: Wave,
            remaining: [String],
            settled: Set<String>,
            in cluster: Cluster
        ) -> WaveValidationResult {
            if wave.nodes.count == 1 { return .holds() }
            return .replaced(reason: "no room for two", by: remaining.map { PlannedWave(rounds: 1, nodes: [$0]) })
        }
    }

    /// Campaigns of two nodes at a time, whose first process died with a node out of service, and that node's name.
    ///
    /// - Parameter judge: of the next process.
    private func broken(thenJudgedBy judge: any WaveValidator) throws -> [(voyage: RunSimulation, begun: String)] {
        try stride(from: 12, to: 150, by: 6).compactMap { death in
            var voyage = RunSimulation(seed: 1, workers: 4, apps: 3, waveSize: 2)
            guard try voyage.live(dyingAt: death) == nil else { return nil }
            voyage.judge = judge
            let nodes = RunStateMachine(voyage.outline, after: voyage.events, at: voyage.stage.now).nodes
            return nodes.filter { $0.value.isCordoned && $0.value.phase == .servicing }.keys.min().map { (voyage, $0) }
        }
    }

    @Test func `a new plan for the rest does not drop a node that has been begun with`() throws {
        let broken = try broken(thenJudgedBy: OneNodePerWaveValidator())
        #expect(broken.count > 5)
        for (voyage, begun) in broken { try voyage.finish("\(begun)") }
    }

    @Test func `a node that has been begun with does not wait for the proof of others`() throws {
        for (voyage, begun) in try broken(thenJudgedBy: AlwaysRejectValidator(reason: "no room")) {
            _ = try voyage.live()
            #expect(voyage.state.hosts[begun]?.done == ["patch": 1, "reboot": 1], "\(begun)")
            #expect(voyage.state.nodes[begun]?.unschedulable == false, "\(begun)")
        }
    }
}
