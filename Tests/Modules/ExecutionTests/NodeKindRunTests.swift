import ClusterModel
import PlanModel
import Rollout
import Simulation
import TestSupport
import Testing

/// A node goes alone, unless a node of its kind has passed with the same changes.
struct NodeKindRunTests {
    private static func simulation(seed: UInt64, workers: Int, waveSize: Int) -> RunSimulation {
        var simulation = RunSimulation(seed: seed, workers: workers, apps: 2, waveSize: waveSize)
        (simulation.outline.startsWithOneNode, simulation.storesStateInCluster) = (true, true)
        simulation.outline.maxOut = .count(waveSize)
        return simulation
    }

    /// With these seeds, two nodes are empty at the same time, and the crash comes during the steps of the second.
    private static let rareSeeds: Set<UInt64> = [71, 103, 179, 253, 260, 378, 396, 494]

    @Test(arguments: rareSeeds.union(1...UInt64(TestThoroughness.cases(20, of: 600))).sorted())
    func `no version reaches two nodes of a kind before it has passed on one, also after a crash`(seed: UInt64) throws {
        var random = SplitMix(seed: seed)
        var simulation = Self.simulation(seed: seed, workers: 9, waveSize: 2 + random.below(2))
        simulation.outline.pace = random.below(2) == 0 ? .eager : .wave
        // The mirror gets a new version at random moments, while the nodes are asked one after another.
        var mirror = ["kernel": 2, "tool": 2]
        var (kinds, updates): ([String: String], [String: [PackageUpdate]]) = ([:], [:])
        for node in simulation.waves.joined() {
            if random.below(5) == 0 { mirror[random.below(2) == 0 ? "kernel" : "tool", default: 0] += 1 }
            kinds[node] = ["plain", "plain", "gpu"][random.below(3)]
            updates[node] = mirror.sorted(by: <).filter { _ in random.below(4) > 0 }.map {
                PackageUpdate($0.key, from: "1", to: "\($0.value)")
            }
        }
        simulation.changes = PlannedChanges(kinds: kinds, updates: PlannedUpdates(byNode: updates))
        if try simulation.runProcess(dyingAt: 20 + random.below(200)) == nil { try simulation.finish() }

        var (passed, reached): (Set<String>, [String: Set<String>]) = ([], [:])
        for event in simulation.events {
            guard let node = event.node, let kind = kinds[node] else { continue }
            let changes = [kind] + updates[node, default: []].map { "\(kind) \($0.target)" }
            if case .uncordoned = event, reached[kind]?.contains(node) == true { passed.formUnion(changes) }
            guard case .stepFinished = event else { continue }
            for change in changes {
                reached[change, default: []].insert(node)
                #expect(passed.contains(change) || reached[change]?.count == 1, "\(change) has reached \(node) too")
            }
        }
        #expect(kinds.values.allSatisfy(passed.contains))
    }

    @Test func `nodes of one kind with the same updates need no more time than without kinds`() throws {
        let plain = try Self.simulation(seed: 1, workers: 9, waveSize: 3).finish()
        var listed = Self.simulation(seed: 1, workers: 9, waveSize: 3)
        let nodes = listed.waves.joined()
        listed.changes = PlannedChanges(
            kinds: Dictionary(uniqueKeysWithValues: nodes.map { ($0, "plain") }),
            updates: PlannedUpdates(
                byNode: Dictionary(
                    uniqueKeysWithValues: nodes.map { ($0, [PackageUpdate("tool", from: "1", to: "2")]) }
                )
            )
        )
        #expect(try listed.finish().stage.now == plain.stage.now)
    }

    @Test func `a resume finishes an undo that a crash has interrupted, and does not repeat the bad step`() throws {
        func failing() -> RunSimulation {
            var simulation = Self.simulation(seed: 1, workers: 3, waveSize: 1)
            simulation.allowUndo()
            simulation.outline.undoesFailures = true
            simulation.change { $0.faults.stepFails = 100 }
            return simulation
        }
        let whole = failing()
        _ = try whole.runProcess()
        var interruptedUndos = 0
        for point in 1...whole.crashPoints {
            let simulation = failing()
            guard try simulation.runProcess(dyingAt: point) == nil, case .undoing? = simulation.events.last else {
                continue
            }
            interruptedUndos += 1
            #expect(try simulation.runProcess()?.whyHalted != nil)
            #expect(simulation.events.count { if case .stepFinished = $0 { true } else { false } } == 1)
            #expect(simulation.cordoned == simulation.externallyCordoned)
        }
        #expect(interruptedUndos > 0)
    }
}
