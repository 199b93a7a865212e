import ClusterModel
import Config
import Execution
import NodeAPI
import PlanModel
import Rollout
import Synchronization
import TestSupport
import Testing

/// Plays runs that install a kernel ahead, reboot by kexec, or have a control-plane node beside workers.
struct KernelRunTests {
    private static let seeds = 1...UInt64(TestThoroughness.cases(4, of: 40))

    private func simulation(
        seed: UInt64 = 1,
        _ machines: KernelMachines = KernelMachines(),
        witness: InPlaceObstacle? = nil
    ) -> RunSimulation {
        var scenario = BadStepScenario.harmless(seed: seed)
        (scenario.workers, scenario.waveSize, scenario.reboots, scenario.checksConnections) = (10, 2, true, true)
        var simulation = scenario.makeSimulation()
        let nodes = simulation.outline.steps.keys.sorted()
        simulation.preparations = [PlaybookStep(name: "fetch", run: "fetch")]
        (simulation.outline.aheadCandidates, simulation.outline.maxOut) = (Set(nodes), .count(2))
        simulation.outline.podCheck?.firstNodeWatch = .seconds(10)
        simulation.changes = PlannedChanges(kinds: [:])
        simulation.changes?.kexecGroups = [nodes]
        simulation.inPlaceInspector = FakeInPlaceInspector(harmToWitness: witness)
        simulation.wrapShell = { KernelShell(others: $0, machines: machines) }
        return simulation
    }

    @Test(arguments: seeds) func `a kernel goes ahead after the first node, and first to one node alone`(
        seed: UInt64
    ) throws {
        let run = try simulation(seed: seed).finish()
        let steps = run.events.enumerated().compactMap { index, event in
            if case .aheadAdvanced(_, let step) = event { (index: index, step: step) } else { nil }
        }
        let tested = try #require(run.events.firstIndex { if case .firstNodeTested = $0 { true } else { false } })
        #expect(steps.prefix(4).map(\.step) == [.witnessSurvived, .installed, .watched, .installed], "\(steps)")
        #expect(steps.dropFirst().allSatisfy { $0.index > tested })
    }

    @Test func `no kernel goes ahead if the witness has lost its connection`() throws {
        let machines = KernelMachines()
        try simulation(machines, witness: InPlaceObstacle(.connection)).finish()
        #expect(machines.ahead.withLock { $0 } == [])
    }

    @Test func `a failed installation ahead is the last one, and fails no node`() throws {
        let machines = KernelMachines(failsAhead: true)
        try simulation(machines).finish()
        #expect(machines.ahead.withLock(\.count) == 1)
    }

    @Test(arguments: seeds) func `one node boots through its firmware before any default changes`(seed: UInt64) throws {
        let machines = KernelMachines()
        let run = try simulation(seed: seed, machines).finish()
        let boots = machines.boots.withLock { $0 }
        #expect(boots.map(\.isKexec) == [true, false] + Array(repeating: true, count: 8))
        let proof = try #require(run.events.firstIndex(of: .uncordoned(node: boots[1].node)))
        let change = try #require(run.events.firstIndex(of: .kexecAdvanced(node: boots[0].node, step: .defaultChanged)))
        #expect(proof < change && run.newDefaults.count == 10)
    }

    @Test func `a kernel that boots only by kexec halts the run, and no default changes`() throws {
        let machines = KernelMachines(failsByFirmware: true)
        let run = simulation(machines)
        #expect(try run.runProcess()?.whyHalted != nil)
        let withNewKernel = machines.boots.withLock { $0.filter(\.isKexec).map(\.node) }
        #expect(!withNewKernel.isEmpty && run.newDefaults.isDisjoint(with: withNewKernel))
    }

    @Test func `after a machine has refused kexec, all use their firmware`() throws {
        let machines = KernelMachines(refusesKexec: true)
        let run = try simulation(machines).finish()
        #expect(machines.boots.withLock { $0.count(where: \.isKexec) } == 1 && run.newDefaults.count == 10)
    }

    @Test func `a node whose peers are skipped boots through its firmware`() throws {
        let machines = KernelMachines()
        var run = simulation(machines)
        run.unreachableNodes = Dictionary(uniqueKeysWithValues: run.waves.joined().dropFirst().map { ($0, "no login") })
        _ = try run.runProcess()
        #expect(machines.boots.withLock { $0.map(\.isKexec) } == [false])
    }

    @Test(arguments: seeds) func `each node gets the new default after a crash or a takeover`(seed: UInt64) throws {
        var random = SplitMix(seed: seed)
        let run = simulation(seed: seed)
        _ = try run.runProcess(dyingAt: 1 + random.below(try simulation(seed: seed).finish().crashPoints))
        run.wait(.seconds(10))
        let takesOver = try seed.isMultiple(of: 2) && run.fetchJournal()
        #expect(try run.runProcess(holder: takesOver ? "b" : "a", takesOver: takesOver) == .finished)
        #expect(run.newDefaults.count == 10 && run.state.safetyViolations == [])
    }

    @Test(arguments: seeds) func `no pod is evicted while a control-plane node begins its steps`(seed: UInt64) throws {
        var run = simulation(seed: seed)
        let servers = [run.waves[1][0], run.waves[2][0], run.waves[3][0]]
        run.outline.controlPlaneBesideWorkers = Set(servers)
        try run.finish()
        for server in servers {
            let start = try #require(run.events.firstIndex(of: .machineRecorded(node: server)))
            let end = try #require(
                run.events.firstIndex { if case .rebooting(server, _, _) = $0 { true } else { false } }
            )
            #expect(run.events[start...end].compactMap(\.removedPod) == [])
        }
    }
}

private final class KernelMachines: Sendable {
    let failsAhead: Bool
    let failsByFirmware: Bool
    let refusesKexec: Bool
    let ahead = Mutex<[String]>([])
    let boots = Mutex<[(node: String, isKexec: Bool)]>([])

    init(failsAhead: Bool = false, failsByFirmware: Bool = false, refusesKexec: Bool = false) {
        (self.failsAhead, self.failsByFirmware, self.refusesKexec) = (failsAhead, failsByFirmware, refusesKexec)
    }
}

private struct KernelShell: NodeShell {
    let others: any NodeShell
    let machines: KernelMachines

    func checkConnection(_ node: NodeSSHTarget) async throws { try await others.checkConnection(node) }

    func identity(of node: NodeSSHTarget) async throws -> MachineIdentity { try await others.identity(of: node) }

    func checkNeeded(
        script: String,
        on node: NodeSSHTarget,
        variables: [String: String]
    ) async throws -> PlaybookStepResult {
        try await others.checkNeeded(script: script, on: node, variables: variables)
    }

    func perform(
        _ step: PlaybookStep,
        on node: NodeSSHTarget,
        variables: [String: String],
        rebootTimeout: Duration,
        rebootedFrom: String?,
        stepGuard: PlaybookStepPermissionCallbacks
    ) async throws -> PlaybookStepResult {
        if step.run == nil, !step.reboot {
            machines.ahead.withLock { $0.append(node.node) }
            return PlaybookStepResult(
                name: step.name,
                outcome: machines.failsAhead ? .failed : .done,
                output: "evenkeel-installed-ahead"
            )
        }
        if step.reboot, let check = stepGuard.bootCheck {
            let isKexec = try await check.usesKexec()
            machines.boots.withLock { $0.append((node.node, isKexec)) }
            if isKexec, machines.refusesKexec { try await check.giveUpKexec("the kernel is locked down") }
            if !isKexec, machines.failsByFirmware { return PlaybookStepResult(name: step.name, outcome: .failed) }
        }
        return try await others.perform(
            step,
            on: node,
            variables: variables,
            rebootTimeout: rebootTimeout,
            rebootedFrom: rebootedFrom,
            stepGuard: stepGuard
        )
    }
}

extension RunSimulation {
    fileprivate var newDefaults: Set<String> { (inspector as? FakeInspector)?.kept ?? [] }
}
