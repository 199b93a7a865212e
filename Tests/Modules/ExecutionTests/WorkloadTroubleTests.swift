import ClusterModel
import Rollout
import Simulation
import TestSupport
import Testing

struct WorkloadTroubleTests {
    /// These seeds reach rare states, such as a replacement pod that fails on a second maintained node.
    private static let rareSeeds: Set<UInt64> = [52, 277, 293, 311, 326, 351, 556]

    @Test(arguments: rareSeeds.union(1...UInt64(TestThoroughness.cases(20, of: 600))).sorted())
    func `whatever happens to workloads alone, no node fails`(seed: UInt64) throws {
        let troubles = SimulatedHarm.WorkloadTrouble.allCases
        let trouble = troubles[Int(seed) % troubles.count]
        var simulation = BadStepScenario.harmless(seed: seed).makeSimulation()
        simulation.observeHarm(
            checksConnections: trouble == .podsUnreachable,
            hasBrokenProbe: false,
            probesSinglePod: false
        )
        simulation.allowUndo()
        simulation.outline.undoesFailures = true
        var random = SplitMix(seed: seed)
        let (start, length) = (5 + random.below(200), [5, 40, 100, 250, 3600][random.below(5)])
        simulation.change {
            $0.schedule(.workloadTrouble(trouble), after: .seconds(start))
            $0.schedule(.workloadTrouble(nil), after: .seconds(start + length))
        }

        let end = try simulation.runProcess()

        let story = Comment(rawValue: "\(trouble) from \(start) s for \(length) s: \(end?.whyHalted ?? "finished")")
        let failures = simulation.events.filter { if case .nodeFailed = $0 { true } else { false } }
        #expect(failures == [], story)
        #expect(end == .finished || length > 100, story)
    }
}
