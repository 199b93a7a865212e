import ClusterModel
import PlanModel
import Rollout
import Testing

/// Tests how a run follows the plan's policy: canaries, upgrades with several hops, node replacement and Jobs.
struct RunPolicyTests {
    // MARK: Canary

    /// A run whose first wave is about to end.
    private func soaking(isCanary: Bool = true) -> StateMachineHarness {
        StateMachineHarness([["a"], ["b"]], pods: .web(on: "b", "c")) {
            ($0.waves[0].isCanary, $0.soak) = (isCanary, .seconds(60))
        }
        .begun(.maintained())
    }

    @Test func `the next wave waits for the soak time, but only after a canary wave`() {
        var (canary, other) = (soaking(), soaking(isCanary: false))
        canary.record(.waveFinished(wave: 1))
        #expect(canary.observe(after: .seconds(59)).isEmpty)
        #expect(canary.observe(after: .seconds(1)) == [.validateWave(wave: 2)])
        #expect(other.record(.waveFinished(wave: 1)) == [.validateWave(wave: 2)])
    }

    @Test func `a degraded workload after the canary delays the next wave, and later halts the run`() {
        var machine = soaking()
        machine.record(.waveFinished(wave: 1))
        machine.pods.removeLast()
        #expect(machine.observe(after: .seconds(70)).isEmpty)
        let reason = "the canary wave did not stay healthy: Deployment shop/web has too few healthy pods (1 of 2)"
        #expect(machine.observe(after: .seconds(901)) == [.halt(reason)])
    }

    @Test func `a canary node that is not Ready holds the next wave back until it is`() {
        var machine = soaking()
        machine.record(.waveFinished(wave: 1))
        machine.nodes[0].ready = false
        #expect(machine.observe(after: .seconds(70)).isEmpty)
        machine.nodes[0].ready = true
        #expect(machine.observe(after: .seconds(1)) == [.validateWave(wave: 2)])
    }

    private static let newCanary = [
        PlannedWave(rounds: 1, nodes: ["b"], isCanary: true), PlannedWave(rounds: 1, nodes: ["c"]),
    ]

    @Test(arguments: [
        [RunEvent.skipped(node: "a", because: .unreachable("no answer"))], [.skipped(node: "a", because: .notNeeded)],
        [.failed(.pending, "no disk space")],
    ])
    func `a canary that was not maintained is replaced before a wider wave starts`(events: [RunEvent]) {
        var machine = StateMachineHarness([["a"], ["b", "c"]]) {
            ($0.waves[0].isCanary, $0.soak) = (true, .seconds(60))
        }
        machine.replay(events + [.waveFinished(wave: 1)])
        let reason = "the canary wave still needs 1 more node, so b goes first"
        let replanned = RunEvent.replanned(reason: "\(reason)", waves: Self.newCanary)
        #expect(machine.observe() == [.record(replanned)])
        #expect(machine.record(replanned) == [.validateWave(wave: 2)])
        #expect(machine.play(wave: 2, on: "b").allSatisfy { $0 != .validateWave(wave: 3) })
        #expect(machine.observe(after: .seconds(60)) == [.validateWave(wave: 3)])
    }

    @Test func `a canary that a replan dropped is restored`() {
        var machine = StateMachineHarness([["a"], ["b", "c"]]) { $0.waves[0].isCanary = true }
        machine.replay([.replanned(reason: "less room", waves: [PlannedWave(rounds: 1, nodes: ["b", "c"])])])
        let reason = "the canary wave still needs 1 more node, so b goes first"
        #expect(machine.observe() == [.record(.replanned(reason: "\(reason)", waves: Self.newCanary))])
    }

    // MARK: Several versions

    @Test func `a node in a later hop is cordoned and maintained again`() {
        var machine = StateMachineHarness([["a"], ["a"]], pods: .web(on: "b", "c")) {
            ($0.waves[0].version, $0.waves[1].version) = (Version("1.29"), Version("v1.30.2"))
        }.begun(.maintained())
        #expect(machine.record(.waveFinished(wave: 1)) == [.validateWave(wave: 2)])
        #expect(machine.run.recorded.waveToValidate?.nodes == ["a"])
        #expect(machine.admit(2) == [.cordon(node: "a")])
        #expect(machine.record(.emptied()) == [.step(0)])
    }

    @Test func `a node is verified against the version of its wave`() {
        var machine = StateMachineHarness([["a"], ["a"]], pods: .web(on: "b", "c")) {
            ($0.waves[0].version, $0.targetVersion) = (Version("1.29"), Version("v1.30.2"))
        }.begun(.emptied()) { $0.nodes[0].kubeletVersion = Version("v1.28.3") }
        #expect(machine.record(.patched()).isEmpty)
        machine.nodes[0].kubeletVersion = Version("v1.29.9")
        #expect(machine.observe() == [.record(.verified(node: "a"))])
    }

    @Test func `a node is skipped, and verified, only once its API server has the version too`() {
        let target = Version(major: 1, minor: 35, patch: 6)
        var machine = StateMachineHarness([["a"], ["b"]], pods: .web(on: "b", "c")) { $0.targetVersion = target }
        machine.nodes[0].kubeletVersion = target
        var other = machine
        other.servers = ["a": target]
        #expect(other.observe() == [.record(.skipped(node: "a", because: .alreadyAt(version: target)))])
        machine.servers = ["a": Version(major: 1, minor: 35, patch: 2)]
        #expect(machine.observe() == [.validateWave(wave: 1)])
        machine.admit(1)
        #expect(machine.record(.afterFirstStep).isEmpty)
        machine.servers = ["a": target]
        #expect(machine.observe() == [.record(.verified(node: "a"))])
    }

    // MARK: Replacement

    @Test func `a replaced node is drained and stays cordoned`() {
        var machine = StateMachineHarness(steps: [], pods: .web(on: "b", "c")) { $0.returnsNodes = false }
            .begun { $0.nodes[0].ready = false }
        #expect(machine.record(.cordoned(node: "a")) == [.record(.drained(node: "a"))])
        #expect(machine.record(.drained(node: "a")) == [.record(.verified(node: "a"))])
        #expect(machine.record(.verified(node: "a")) == [.record(.retired(node: "a"))])
        #expect(machine.record(.retired(node: "a")) == [.record(.waveFinished(wave: 1))])
        #expect(machine.run.recorded.cordonedNodes == ["a"])
    }

    // MARK: Jobs

    @Test(arguments: [("Job", "a"), ("Workflow", "b")])
    func `pods of Jobs and steps of workflows are waited for, others leave at once`(kind: String, home: String) {
        var job = Pod.named("job", on: "a", of: .shop(kind, "web-1"))
        if kind == "Workflow" { job.runsToCompletion = true }
        var machine = StateMachineHarness(pods: [job] + .web(on: home, "b")) { $0.jobs = .wait(upTo: .seconds(300)) }
            .begun()
        #expect(machine.record(.cordoned(node: "a")) == (home == "a" ? [.eviction(of: "p")] : []))
        #expect(
            EvictionLimits.jobWaitMessage(on: "a", in: machine.run)
                == "a: waiting until shop/job has finished, for up to 5 min"
        )
        #expect(machine.observe(after: .seconds(299)).isEmpty)
        #expect(machine.observe(after: .seconds(1)) == [.eviction(of: "job")])
    }

    @Test(arguments: [false, true])
    func `a batch pod without a controller is evicted after the wait only with a waiver`(isWaived: Bool) {
        let notebook = Pod.named("notebook", on: "a") {
            ($0.owner, $0.workload, $0.runsToCompletion) = (nil, nil, true)
        }
        let waiver = Waiver(rule: .barePod, subject: "a", reason: "", expires: MaintenanceWindowSchedule.never)
        var machine = StateMachineHarness(pods: [notebook]) {
            ($0.jobs, $0.waivers) = (.wait(upTo: .seconds(60)), isWaived ? [waiver] : [])
        }.begun()
        #expect(machine.record(.cordoned(node: "a")).isEmpty)
        #expect(machine.observe(after: .seconds(61)) == (isWaived ? [.eviction(of: "notebook")] : []))
        if isWaived { return }
        machine.pods[0].phase = .succeeded
        #expect(machine.observe() == [.record(.drained(node: "a"))])
    }
}
