import ClusterModel
import Config
import Execution
import Rollout
import TestSupport
import Testing

struct NodeCommandTests {
    private func simulation(failing: Set<String> = []) -> RunSimulation {
        var simulation = RunSimulation(seed: 1, workers: 3, apps: 2)
        (simulation.nodeCommands, simulation.storesStateInCluster) = (SimulatedSiteCommands.settings, true)
        simulation.change { $0.site.failing = failing }
        return simulation
    }

    private var nodes: [String] { simulation().waves.flatMap(\.self) }

    @Test(arguments: NextWaveStartPolicy.allCases)
    func `the commands enclose each node, and the next node waits for them`(pace: NextWaveStartPolicy) throws {
        var simulation = simulation()
        (simulation.outline.pace, simulation.outline.maxOut) = (pace, .count(1))
        simulation.validator = MaxOutValidator(maxOut: 1)
        try simulation.finish()
        let order = simulation.events.compactMap { event -> String? in
            switch event {
            case .nodeCommandsBegan(let node, _): "began \(node)"
            case .beforeDrainFinished(let node, _): "before \(node)"
            case .cordoned(let node): "cordon \(node)"
            case .uncordoned(let node): "uncordon \(node)"
            case .afterReturnFinished(let node, _, _): "after \(node)"
            default: nil
            }
        }
        #expect(
            order
                == nodes.flatMap { node in ["began", "before", "cordon", "uncordon", "after"].map { "\($0) \(node)" } }
        )
    }

    @Test func `a node whose beforeDrain fails stays in service, and the others are maintained`() throws {
        let simulation = simulation(failing: ["beforeDrain \(nodes[0])"])
        #expect(
            try simulation.runProcess()?.whyHalted
                == "no nodes are left to start, but a problem remains on \(nodes[0]): command beforeDrain failed: exit status 1: no route"
        )
        #expect(!simulation.events.contains(.cordoned(node: nodes[0])))
        #expect(simulation.state.site.isInService[nodes[0]] == true)
        simulation.change { $0.site.failing = [] }
        try simulation.finish()
    }

    @Test func `a failed afterReturn halts the run, and a resume runs it before the next node`() throws {
        let simulation = simulation(failing: ["afterReturn \(nodes[0])"])
        #expect(try simulation.runProcess()?.whyHalted?.contains("command afterReturn failed") == true)
        simulation.change { $0.site.failing = [] }
        try simulation.finish()
        let first = ["beforeDrain", "afterReturn", "afterReturn"].map { "\($0) \(nodes[0])" }
        #expect(simulation.state.site.calls.starts(with: first + ["beforeDrain \(nodes[1])"]))
    }

    @Test func `an abort ends although afterReturn fails`() throws {
        let simulation = simulation(failing: ["afterReturn \(nodes[0])"])
        _ = try simulation.runProcess()
        #expect(try simulation.runProcess(aborts: true) == .aborted)
        #expect(simulation.state.site.calls.count == 3)
    }

    @Test func `a process without the command does not forget it`() throws {
        var simulation = simulation(failing: ["afterReturn \(nodes[0])"])
        _ = try simulation.runProcess()
        try #require(try simulation.fetchJournal())
        simulation.nodeCommands = NodeCommandSettings()
        let reason = try simulation.runProcess(holder: "b", takesOver: true)?.whyHalted
        #expect(
            reason?.contains(
                "`nodeCommands.afterReturn` was removed from the config after the run started; add it back"
            )
                == true
        )
    }

    @Test(arguments: [true, false]) func `one command alone is enough`(isBefore: Bool) throws {
        var simulation = simulation()
        if isBefore { simulation.nodeCommands.afterReturn = nil } else { simulation.nodeCommands.beforeDrain = nil }
        try simulation.finish()
        #expect(simulation.state.site.calls == nodes.map { "\(isBefore ? "beforeDrain" : "afterReturn") \($0)" })
    }

    /// With these seeds, a process dies between an uncordon and its `afterReturn`, in two while a node is a suspect.
    private static let rareSeeds: Set<UInt64> = [28, 237, 278, 351]

    @Test(
        arguments: rareSeeds.union(1...UInt64(TestThoroughness.cases(14, of: 400))).sorted().map(BadStepScenario.init)
    )
    func `no step runs outside the commands, and no ending leaves a node silenced`(scenario: BadStepScenario) throws {
        func makeSimulation() -> RunSimulation {
            var simulation = scenario.makeSimulation()
            simulation.nodeCommands = SimulatedSiteCommands.settings
            return simulation
        }
        func expectAllEnded(_ simulation: RunSimulation, _ comment: Comment) {
            let site = simulation.state.site
            #expect(site.silenced.isEmpty && site.mistreated.isEmpty, "\(comment): \(site.calls)")
            let toldOut = site.isInService.filter { !$0.value }.keys
            #expect(simulation.cordoned.isSuperset(of: toldOut), "\(comment): \(site.calls)")
        }
        let whole = makeSimulation()
        _ = try whole.runProcess()
        expectAllEnded(whole, "without the interruption")

        var interrupted = makeSimulation()
        let conclusion = try scenario.interruptAndContinue(&interrupted, like: whole)
        expectAllEnded(interrupted, "with the interruption")

        guard conclusion?.whyHalted != nil else { return }
        if scenario.ending == .repairAndResume { interrupted.change { $0.repair() } }
        interrupted.wait(.seconds(10))
        let holder = try #require(try interrupted.sharedRunState).holder
        _ = try interrupted.runProcess(aborts: ![.resume, .repairAndResume].contains(scenario.ending), holder: holder)
        expectAllEnded(interrupted, "after the ending")
    }
}
