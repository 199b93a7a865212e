import ClusterModel
import Execution
import Foundation
import PlanModel
import Rollout
import Simulation
import TestSupport
import Testing

/// Simulates runs on many nodes with random faults. Connections reset, steps fail, machines stay down, other nodes are
/// lost, and PDBs get stricter. Other users delete and cordon nodes, webhooks deny requests, and the process crashes.
/// The API server refuses the Lease for minutes.
///
/// `EVENKEEL_SOAK` selects 200 runs of 200 nodes each. `EVENKEEL_CAMPAIGNS` sets the number of runs, and
/// `EVENKEEL_SEED` the first seed.
struct ChaosTests {
    private static let environment = ProcessInfo.processInfo.environment
    private static let requestedCount = environment["EVENKEEL_CAMPAIGNS"].flatMap { UInt64($0) }
    private static let isLong = requestedCount != nil || environment["EVENKEEL_SOAK"] != nil
    private static let nodes = isLong ? 200 : 60
    private static let count = requestedCount ?? (isLong ? 200 : UInt64(TestThoroughness.cases(2, of: 5)))
    private static let firstSeed = environment["EVENKEEL_SEED"].flatMap { UInt64($0) } ?? 1
    static let seeds: [UInt64] = Array(firstSeed..<firstSeed + count)

    @Test(arguments: seeds) func `after any random fault, the run is in a documented state`(seed: UInt64) throws {
        var random = SplitMix(seed: seed ^ 0xC0FFEE)
        var simulation = RunSimulation(
            seed: seed,
            workers: Self.nodes,
            apps: Self.nodes / 6,
            waveSize: 1 + random.below(6)
        )
        simulation.validator = AllNodesReadyValidator()
        simulation.outline.maxFailures = 1 + random.below(3)
        simulation.outline.undoesFailures = random.chance(50)
        simulation.outline.timeouts = RunTimeouts(
            drain: .seconds(1800),
            nodeReady: .seconds(300),
            recover: .seconds(1800)
        )
        simulation.allowUndo()
        simulation.change { state in
            state.faults = SimulatedWorld.FaultSettings(stepFails: 3, connectionFails: 1, neverReady: 2)
            state.scheduleRandom(troubles: Self.nodes / 4, within: Self.nodes * 60)
            state.scheduleRandom(colleagues: Self.nodes / 6, within: Self.nodes * 60)
        }
        for attempt in 1...200 {
            let death = random.chance(30) ? simulation.crashPoints + 1 + random.below(400) : nil
            let refusalStart = simulation.stage.now + .seconds(60 + random.below(1800))
            let refusal = random.chance(30) ? refusalStart...(refusalStart + .seconds(300)) : nil
            simulation.change { $0.links[CrashableBackend.firstMachine] = ConnectionFaults(refusesLease: refusal) }
            let conclusion = try simulation.runProcess(dyingAt: death)
            expectConsistentStatus(simulation, conclusion, "seed \(seed), attempt \(attempt)")
            if conclusion == .finished { break }
            simulation.change { $0.switchOn() }
            try #require(attempt < 200, "seed \(seed) comes to no end")
        }
        let state = simulation.state
        #expect(state.budgetViolations.isEmpty, "seed \(seed): \(state.budgetViolations)")
        #expect(
            simulation.cordoned == simulation.externallyCordoned.union(state.lost).intersection(state.nodes.keys),
            "seed \(seed)"
        )
        #expect(state.marks.isEmpty)
        for name in simulation.waves.joined() {
            let done = state.hosts[name]?.done ?? [:]
            if state.lost.contains(name), done["patch"] == nil {
                let isNamed = simulation.events.contains { if case .skipped(name, _, _) = $0 { true } else { false } }
                #expect(isNamed, "seed \(seed): nobody says what became of \(name)")
                continue
            }
            #expect(done["patch"] == 1, "seed \(seed): \(name)")
            // A step that was undone runs again.
            let takenBack = simulation.events.count { if case .undone(name, 1, _) = $0 { true } else { false } }
            #expect((1...1 + takenBack).contains(done["reboot"] ?? 0), "seed \(seed): \(name)")
        }
    }

    @Test(arguments: UInt64(1)...6)
    func `a run that is resumed at once waits for the pods that it has evicted`(seed: UInt64) throws {
        var simulation = RunSimulation(seed: seed, workers: 12, apps: 6, waveSize: 6)
        simulation.outline.undoesFailures = true
        simulation.allowUndo()
        simulation.change { $0.faults.stepFails = 30 }
        try #require(try (1...50).contains { _ in try simulation.runProcess() == .finished })
        #expect(simulation.state.budgetViolations == [])
    }

    /// Replays the journal as `status` does. Expects a status text for each node, and the correct set of cordoned
    /// nodes.
    private func expectConsistentStatus(_ simulation: RunSimulation, _ conclusion: RunFinalStatus?, _ comment: Comment)
    {
        let outline = RunStateMachineConfiguration(waves: simulation.outline.waves, steps: [:])
        let rollout = RunView(outline, after: simulation.events, at: simulation.stage.now)
        if conclusion != nil { #expect(rollout.conclusion == conclusion, comment) }
        if case .halted(let reason) = conclusion { #expect(!reason.isEmpty, comment) }
        let words = NodeStatusText(rollout.recorded, reason: rollout.stopReason, isRunning: false)
        for name in simulation.waves.joined() { #expect(!words.text(of: name).isEmpty, comment) }
        let cordoned = Set(simulation.state.nodes.values.filter { $0.cordonOwner == "run-1" }.map(\.name))
        let known = Set(rollout.recorded.cordonedNodes)
        // A deleted Node can register again, so the run keeps it until its turn. Then it skips it.
        let skipped = simulation.events.compactMap { if case .skipped(let node, _, _) = $0 { node } else { nil } }
        let deleted = simulation.state.deletedWhileCordoned.subtracting(skipped)
        // A crashed process may have cordoned or uncordoned a node without recording that.
        if conclusion != nil { #expect(cordoned.union(deleted) == known, comment) }
    }
}

/// Lets a wave start only while all uncordoned nodes are Ready.
struct AllNodesReadyValidator: WaveValidator {
    func validate(_ wave: Wave, remaining: [String], settled: Set<String>, in cluster: Cluster) -> WaveValidationResult
    {
        let lost = cluster.nodes.filter { !$0.ready && !$0.unschedulable }.map(\.name)
        return lost.isEmpty ? .safe() : .blocked(reason: "\(lost[0]) is not Ready")
    }
}
