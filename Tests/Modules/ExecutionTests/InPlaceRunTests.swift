import ClusterModel
import Config
import Execution
import NodeAPI
import PlanModel
import Rollout
import TestSupport
import Testing

/// Plays runs whose nodes may keep their pods.
struct InPlaceRunTests {
    private static let seeds = 1...UInt64(TestThoroughness.cases(5, of: 40))

    private func simulation(
        seed: UInt64 = 1,
        _ machines: FakeInPlaceInspector = FakeInPlaceInspector(),
        reboots: Bool = false
    ) -> RunSimulation {
        var simulation = BadStepScenario.harmless(seed: seed).makeSimulation()
        simulation.steps = [PlaybookStep(name: "patch", run: "patch")]
        if reboots { simulation.steps.append(PlaybookStep(name: "reboot", reboot: true)) }
        let names = simulation.steps.map(\.name)
        simulation.outline.steps = simulation.outline.steps.mapValues { _ in names }
        simulation.allowUndo()
        (simulation.outline.undoesFailures, simulation.inPlaceInspector) = (true, machines)
        simulation.outline.inPlaceCandidates = Set(simulation.outline.steps.keys)
        simulation.observeHarm(checksConnections: true, hasBrokenProbe: false, probesSinglePod: false)
        return simulation
    }

    @Test(arguments: seeds) func `only the first node is drained, and the second goes alone`(seed: UInt64) throws {
        let run = simulation(seed: seed)
        try run.finishPatch()
        #expect(run.drainedNodes.count == 1 && run.inPlaceNodes.count == run.outline.steps.count - 1, "\(run.events)")
        let trial = try #require(run.inPlaceNodes.first)
        let returned = try #require(run.events.firstIndex(of: .uncordoned(node: trial)))
        #expect(run.events[..<returned].count { if case .stepFinished = $0 { true } else { false } } == 2)
    }

    @Test(arguments: seeds) func `no step runs twice after a crash or a takeover`(seed: UInt64) throws {
        let whole = simulation(seed: seed)
        try whole.finishPatch()
        var random = SplitMix(seed: seed)
        let run = simulation(seed: seed)
        _ = try run.runProcess(dyingAt: 1 + random.below(whole.crashPoints))
        run.wait(.seconds(10))
        let takesOver = try seed.isMultiple(of: 2) && run.fetchJournal()
        try run.finishPatch(takesOver: takesOver)
    }

    @Test func `a node whose runtime uses a changed file is drained, and the others are not`() throws {
        let run = simulation(
            FakeInPlaceInspector(users: ["n3": InPlaceObstacle(.runtime, "containerd.service", path: "/lib/libc.so")])
        )
        try run.finishPatch()
        #expect(run.drainedNodes.count == 2 && run.drainedNodes.contains("n3") && !run.inPlaceNodes.isEmpty)
        #expect(run.drainReasons.contains("containerd uses libc.so"))
    }

    @Test func `a witness that loses its connection puts all nodes on the drain method`() throws {
        let run = simulation(FakeInPlaceInspector(harmToWitness: InPlaceObstacle(.connection)))
        try run.finishPatch()
        #expect(run.inPlaceNodes == [] && run.drainedNodes.count == run.outline.steps.count)
    }

    @Test func `without a way to try connections, every node is drained`() throws {
        var run = simulation()
        run.connectionChecks = .unsupported
        try run.finishPatch()
        #expect(run.inPlaceNodes == [])
    }

    @Test func `an in-place node that needs a reboot is drained first, and so are all later ones`() throws {
        let run = simulation(reboots: true)
        try run.finishPatch()
        #expect(run.inPlaceNodes.count == 1 && run.drainedNodes.count == run.outline.steps.count)
    }

    @Test(arguments: seeds, [SimulatedHarm.Fault.podsCrash, .podsUnreachable, .podsRestart, .serviceLost])
    func `a step that harms running pods reaches one node in place, which is drained and rolled back`(
        seed: UInt64,
        fault: SimulatedHarm.Fault
    ) throws {
        let run = simulation(seed: seed)
        run.change { ($0.harm.fault, $0.harm.needsRunningPods, $0.harm.undoHeals) = (fault, true, true) }
        #expect(try run.runProcess()?.whyHalted != nil, "\(run.events)")
        #expect(run.inPlaceNodes.count == 1 && run.state.harm.nodesWithStep == Set(run.inPlaceNodes))
        #expect(run.state.harm.harmedNodes == [] && run.cordoned == [] && run.state.safetyViolations == [])
    }

    @Test(arguments: [
        ("evenkeel-inspected", nil),
        (
            "",
            "Evenkeel could not check whether running pods would survive an in-place update (the check needs systemd, which this machine lacks)"
        ),
        (
            "evenkeel-obstacle\tmount\t\t/etc/a b\nevenkeel-inspected",
            "updating without a drain would change /etc/a b, which a running pod mounts"
        ),
        ("evenkeel-obstacle\tpod\tshop/p\t/lib/x\nevenkeel-obstacle\tdependency\tfrr.service\t/lib/y", "frr uses y"),
    ])
    func `the weightiest obstacle is named, and a script that has not looked is one`(output: String, text: String?) {
        #expect(InPlaceObstacle.weightiest(in: output).map { "\($0.text)" } == text)
    }
}

extension RunSimulation {
    fileprivate var drainedNodes: [String] {
        events.compactMap { if case .drained(let node) = $0 { node } else { nil } }
    }

    fileprivate var inPlaceNodes: [String] {
        events.compactMap { if case .methodChosen(let node, .inPlace, _) = $0 { node } else { nil } }
    }

    fileprivate var drainReasons: [String] {
        events.compactMap { if case .methodChosen(_, .drain, let reason) = $0 { "\(reason)" } else { nil } }
    }

    fileprivate func finishPatch(takesOver: Bool = false, sourceLocation: SourceLocation = #_sourceLocation) throws {
        let end = try runProcess(holder: takesOver ? "b" : "a", takesOver: takesOver)
        #expect(end == .finished, sourceLocation: sourceLocation)
        #expect(waves.joined().allSatisfy { state.hosts[$0]?.done["patch"] == 1 }, sourceLocation: sourceLocation)
        #expect(cordoned == [] && state.safetyViolations + state.budgetViolations == [], sourceLocation: sourceLocation)
    }
}
