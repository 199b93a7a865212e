import ClusterModel
import Config
import NodeAPI
import PlanModel
import Rollout
import Simulation
import Support
import Synchronization
import TestSupport
import Testing

/// Tests the maintenance of machines that are no Nodes.
struct NonNodeMachineRunTests {
    private static let names = ["etcd-1", "etcd-2"]

    /// Two etcd machines. After a reboot, a member needs a minute until it is healthy again.
    private final class FakeMachines: QuorumChecker {
        struct State {
            var reboots: [String: Int] = [:]
            var downUntil: [String: Instant] = [:]
            var hasLostQuorum = false
        }

        let state = Mutex(State())
        let time: any WallClock

        init(time: any WallClock) { self.time = time }

        private var down: [String] { state.withLock { $0.downUntil.filter { $0.value > time.now }.keys.sorted() } }

        func reasonToStayUp(leaving nodes: [String], in cluster: Cluster) async throws -> LocalizableMessage? {
            guard nodes.contains(where: names.contains) else { return nil }
            return down.first { !nodes.contains($0) }.map { "etcd is not responding on \($0)" }
        }

        func reasonNotRejoined(of machine: String, in cluster: Cluster) async throws -> LocalizableMessage? {
            down.contains(machine) ? "etcd is not responding on \(machine)" : nil
        }

        func reboot(_ machine: String, rebootedFrom: String?, _ stepGuard: PlaybookStepPermissionCallbacks) async throws
        {
            let bootID = "\(state.withLock { $0.reboots[machine, default: 0] })"
            guard rebootedFrom == nil || rebootedFrom == bootID else { return }
            try await stepGuard.waitForPermission()
            try await stepGuard.willReboot(bootID)
            let isOtherDown = down.contains { $0 != machine }
            state.withLock { state in
                state.reboots[machine, default: 0] += 1
                state.downUntil[machine] = time.now + .seconds(60)
                if isOtherDown { state.hasLostQuorum = true }
            }
        }
    }

    private struct ShellWithMachines: NodeShell {
        let nodes: any NodeShell
        let machines: FakeMachines

        func checkConnection(_ node: NodeSSHTarget) async throws {}

        func checkNeeded(
            script: String,
            on node: NodeSSHTarget,
            variables: [String: String]
        ) async throws -> PlaybookStepResult {
            PlaybookStepResult(name: "needed", outcome: script == node.node ? .alreadyDone : .done)
        }

        func perform(
            _ step: PlaybookStep,
            on node: NodeSSHTarget,
            variables: [String: String],
            rebootTimeout: Duration,
            rebootedFrom: String?,
            stepGuard: PlaybookStepPermissionCallbacks
        ) async throws -> PlaybookStepResult {
            guard names.contains(node.node) else {
                return try await nodes.perform(
                    step,
                    on: node,
                    variables: variables,
                    rebootTimeout: rebootTimeout,
                    rebootedFrom: rebootedFrom,
                    stepGuard: stepGuard
                )
            }
            try await machines.reboot(node.node, rebootedFrom: rebootedFrom, stepGuard)
            return PlaybookStepResult(name: step.name, outcome: .done)
        }
    }

    /// - Parameter upToDate: the machine that needs no maintenance.
    private func makeSimulation(upToDate: String = "") -> (RunSimulation, FakeMachines) {
        var run = RunSimulation(seed: 3, workers: 2, apps: 2)
        let machines = FakeMachines(time: run.stage)
        for name in Self.names {
            let machine = NonNodeControlPlaneMachine(name: name, address: name, role: .etcd)
            run.outline.tasks.append(BetweenWavesTask(name: name, point: .beforeFirstNode, machine: machine))
            run.machineJobs[name] = NodePlaybookSteps(
                target: NodeSSHTarget(node: name, ssh: NodeSSHAddress(host: name, port: 22, user: "root")),
                needed: [upToDate],
                steps: [PlaybookStep(name: "reboot", reboot: true)],
                variables: [:]
            )
        }
        (run.quorum, run.storesStateInCluster) = (machines, true)
        run.wrapShell = { ShellWithMachines(nodes: $0, machines: machines) }
        return (run, machines)
    }

    @Test func `after any crash, each machine reboots once, and never beside another`() throws {
        var takeovers = 0
        for crashPoint in TestThoroughness.instants(to: try makeSimulation().0.finish().crashPoints, by: 5) {
            for takesOver in [false, true] {
                let (run, machines) = makeSimulation()
                try run.crash(at: crashPoint)
                if takesOver, try !run.fetchJournal() { continue }
                if takesOver { takeovers += 1 }
                try run.finish("crash at \(crashPoint)", holder: takesOver ? "b" : "a", takesOver: takesOver)
                let state = machines.state.withLock { $0 }
                #expect(state.reboots == ["etcd-1": 1, "etcd-2": 1] && !state.hasLostQuorum, "crash at \(crashPoint)")
            }
        }
        #expect(takeovers > 0)
    }

    @Test func `no node is cordoned before the last machine is back`() throws {
        let (run, machines) = makeSimulation()
        let firstCordon = try #require(try run.finish().moments(of: \.isCordon).first)
        #expect(
            machines.state.withLock { $0.downUntil.count == 2 && $0.downUntil.values.allSatisfy { $0 <= firstCordon } }
        )
    }

    @Test func `a machine stays up while another member is down, and the run halts`() throws {
        let (run, machines) = makeSimulation()
        machines.state.withLock { $0.downUntil["etcd-2"] = RunSimulation.start + .seconds(86_400) }
        #expect(
            try run.runProcess()?.whyHalted
                == "etcd-1: the next playbook step is not safe to run: etcd is not responding on etcd-2"
        )
        #expect(machines.state.withLock { $0.reboots.isEmpty } && !run.events.contains(where: \.isCordon))
        machines.state.withLock { $0.downUntil = [:] }
        try run.finish()
    }

    @Test(arguments: [nil, Version("1.34")])
    func `a machine that cannot be reached is skipped, but stops an upgrade`(version: Version?) throws {
        let (simulation, machines) = makeSimulation()
        var run = simulation
        for index in run.outline.tasks.indices { run.outline.tasks[index].version = version }
        run.unreachableNodes = ["etcd-1": "no route"]
        #expect(try run.runProcess() == (version == nil ? .finished : .halted(reason: "etcd-1: no route")))
        #expect(machines.state.withLock { $0.reboots } == (version == nil ? ["etcd-2": 1] : [:]))
    }

    @Test func `a machine that needs no maintenance is skipped`() throws {
        let (run, machines) = makeSimulation(upToDate: "etcd-1")
        try run.finish()
        #expect(machines.state.withLock { $0.reboots } == ["etcd-2": 1])
    }
}
