import ClusterModel
import Rollout
import Simulation
import TestSupport
import Testing

struct ReaderAgreementTests {
    @Test(arguments: 1...40)
    func `status, report, hooks and the scheduler agree after every event`(seed: UInt64) throws {
        var random = SplitMix(seed: seed)
        var simulation = RunSimulation(seed: seed, workers: 4, apps: 2, waveSize: 1 + random.below(2))
        simulation.validator = AllNodesReadyValidator()
        (simulation.outline.maxFailures, simulation.outline.undoesFailures) = (1 + random.below(2), random.chance(50))
        if random.chance(25) { simulation.outline.lastWave = 1 }
        simulation.allowUndo()
        simulation.change { state in
            state.faults = SimulatedWorld.FaultSettings(stepFails: 15, connectionFails: 2, neverReady: 5)
            state.scheduleRandom(troubles: 1, within: 240)
            state.scheduleRandom(colleagues: 2, within: 240)
        }
        if random.chance(30) { simulation.addTasks() }
        for attempt in 1...5 {
            let conclusion = try simulation.runProcess(
                dyingAt: random.chance(30) ? simulation.crashPoints + 1 + random.below(120) : nil,
                stoppedAt: random.chance(30) ? simulation.stage.now + .seconds(random.below(200)) : nil,
                aborts: attempt > 1 && random.chance(20)
            )
            if conclusion == .finished || conclusion == .aborted { break }
            simulation.change { $0.switchOn() }
        }
        #expect(simulation.events.count > 5)
        #expect(JournalReaders(simulation).disagreements(afterEveryEvent: true) == [], "seed \(seed)")
    }
}
