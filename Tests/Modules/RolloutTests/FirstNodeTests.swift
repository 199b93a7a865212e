import ClusterModel
import PlanModel
import Rollout
import Testing

/// No second worker gets the playbook before the first one is back.
struct FirstNodeTests {
    private static let cart = WorkloadID.shop("Deployment", "cart")
    private static let cordons: [RunEvent] = [.cordoned(node: "a"), .cordoned(node: "b")]
    private static let drainOfA: [RunEvent] = [.evicted("p"), .gone("p"), .drained(node: "a")]
    private static let returnOfA: [RunEvent] = [.patched(), .verified(node: "a"), .uncordoned(node: "a")]

    /// A run whose first wave has the nodes `a` and `b`. Each has one pod of its own workload.
    private func admitted(_ change: (inout RunStateMachineConfiguration) -> Void = { _ in }) -> StateMachineHarness {
        StateMachineHarness([["a", "b"], ["c"]], pods: [.named("p", on: "a"), .named("r", on: "b", of: Self.cart)]) {
            ($0.startsWithOneNode, $0.defaultBudget) = (true, nil)
            change(&$0)
        }.begun()
    }

    /// The step runs on `a`, whose pod has moved to `c`.
    private func withStepOnA(_ change: (inout RunStateMachineConfiguration) -> Void = { _ in }) -> StateMachineHarness {
        var machine = admitted(change)
        machine.replay(Self.cordons + Self.drainOfA)
        machine.pods[0] = .named("q", on: "c")
        #expect(machine.observe() == [.step(0)])
        return machine
    }

    @Test func `the second node keeps its pods until the first node is back`() {
        var fresh = admitted()
        #expect(fresh.record(Self.cordons) == [.eviction(of: "p")])
        var machine = withStepOnA()
        #expect(machine.run.waitDescription(of: "b")?.reason == "testing the playbook on a first")
        #expect(machine.record(.patched(), .verified(node: "a")) == [.uncordon(node: "a")])
        #expect(machine.record(.uncordoned(node: "a")) == [.eviction(of: "r", from: "b")])
    }

    @Test func `a first node that fails its checks is the only one that gets the playbook`() {
        var machine = withStepOnA { $0.podCheck = PodStartCheckOptions(notReadyDelay: .seconds(60)) }
        #expect(machine.record(.patched()) == [.runProbePod(node: "a")])
        #expect(machine.record(.failed(.verifying, "no pod")) == [.uncordon(node: "b")])
    }

    @Test func `the wait for the first node does not count toward the drain timeout`() {
        var machine = withStepOnA { $0.timeouts.drain = .seconds(100) }
        #expect(machine.observe(after: .seconds(500)).isEmpty)
        #expect(machine.record(Self.returnOfA).contains(.eviction(of: "r", from: "b")))
        #expect(machine.observe(after: .seconds(99)).isEmpty)
        let reason = "the drain timed out after 1 min 40 s; shop/r is still on the node"
        let failure = RunEvent.nodeFailed(node: "b", phase: .draining, reason: "\(reason)")
        #expect(machine.observe(after: .seconds(2)) == [.record(failure)])
    }

    @Test func `a drain does not time out while another drained node waits for the first node`() {
        var machine = StateMachineHarness([["a", "b", "c"]], pods: [.named("p", on: "a")]) {
            ($0.startsWithOneNode, $0.defaultBudget, $0.timeouts.drain) = (true, nil, .seconds(100))
        }.begun()
        machine.replay([.cordoned(node: "a"), .evicted("p")] + .emptied("b") + .emptied("c"))
        #expect(machine.observe() == [.step(0, on: "b")])
        #expect(machine.observe(after: .seconds(500)).isEmpty)
    }

    @Test func `the node with the fewest pods goes first, unless it is slow`() {
        let evictions: [String: [RunEffect]] = [
            "c": [.eviction(of: "r", from: "b")], "b": [.eviction(of: "p")],
        ]
        for (slowNode, expected) in evictions {
            var machine = StateMachineHarness([["a", "b"]], pods: .web(on: "a", "a")) {
                ($0.startsWithOneNode, $0.defaultBudget) = (true, nil)
                $0.expected.lastBootByNode = ["a": .seconds(9), "b": .seconds(9), "c": .seconds(9)]
                $0.expected.lastBootByNode[slowNode] = .seconds(90)
            }.begun { $0.pods.append(.named("r", on: "b", of: Self.cart)) }
            #expect(machine.record(Self.cordons) == expected)
        }
    }

    @Test func `if the drain of the first node is slow, the node that is empty first takes its place`() {
        var machine = admitted()
        machine.record(Self.cordons + [.evicted("p")])
        #expect(machine.observe(after: .seconds(59)).isEmpty)
        #expect(machine.observe(after: .seconds(1)) == [.eviction(of: "r", from: "b")])
        machine.replay([.evicted("r", from: "b"), .gone("r", from: "b"), .drained(node: "b")])
        machine.pods.removeLast()
        #expect(machine.observe() == [.step(0, on: "b")])
        #expect(machine.record(.gone("p"), .drained(node: "a")).isEmpty)
    }

    @Test func `after a crash, only the node that was empty first continues, also when it then fails`() {
        var machine = StateMachineHarness([["a", "b"]]) { $0.startsWithOneNode = true }
        machine.replay([.admitted(0)] + Self.cordons + [.drained(node: "b")])
        machine.handle(.tick, after: .seconds(1))
        machine.replay([.drained(node: "a"), .resumed])
        #expect(machine.observe() == [.step(0, on: "b")])
        let failure = RunEvent.nodeFailed(node: "b", phase: .verifying, reason: "no pod")
        machine.replay([.patched("b")])
        #expect(machine.record(failure) == [.halt("b: no pod")])
    }

    @Test func `a stop after a crash still gives an untested playbook to one node only`() {
        var machine = StateMachineHarness([["a", "b"]]) { $0.startsWithOneNode = true }
        machine.replay([.admitted(0)] + Self.cordons + [.drained(node: "a"), .drained(node: "b")])
        machine.replay([.resumed, .interrupted])
        #expect(machine.observe() == [.step(0)])
    }

    @Test(arguments: [(PlaybookStepResult.Outcome.done, ["b", "c"]), (.alreadyDone, ["b"])])
    func `only a node that the playbook has changed tests it`(outcome: PlaybookStepResult.Outcome, next: [String]) {
        var machine = StateMachineHarness([["a", "b", "c"]]) { $0.startsWithOneNode = true }.begun()
        machine.replay(.emptied("a") + .emptied("b") + .emptied("c"))
        #expect(machine.observe() == [.step(0)])
        let finished = RunEvent.stepFinished(node: "a", step: 0, report: .init(name: "patch", outcome: outcome))
        let effects = machine.record(finished, .verified(node: "a"), .uncordoned(node: "a"))
        #expect(effects == next.map { .step(0, on: $0) })
    }

    @Test func `after a node that needed no change, the other nodes are drained together`() {
        var machine = StateMachineHarness(
            [["a", "b", "c"]],
            pods: [.named("p", on: "b"), .named("r", on: "c", of: Self.cart)]
        ) { ($0.startsWithOneNode, $0.defaultBudget) = (true, nil) }.begun()
        machine.replay([.cordoned(node: "b"), .cordoned(node: "c")] + .emptied("a"))
        #expect(machine.observe() == [.step(0)])
        let finished = RunEvent.stepFinished(node: "a", step: 0, report: .init(name: "patch", outcome: .alreadyDone))
        #expect(machine.record(finished, .verified(node: "a"), .uncordoned(node: "a")).evictedPods == ["p", "r"])
    }

    @Test(arguments: [("b", true), ("c", false)])
    func `the first node returns without a DaemonSet pod whose server waits for a held node`(
        nodeOfServer: String,
        isVerified: Bool
    ) {
        let (agent, server) = (WorkloadID.shop("DaemonSet", "backup"), WorkloadID.shop("Deployment", "server"))
        let pending = Pod.named("s", on: nil, of: server) { $0.nodeSelector = ["disk": nodeOfServer] }
        var machine = StateMachineHarness(
            [["a", "b"]],
            pods: [.named("d", on: "a", ready: false, of: agent), pending]
        ) {
            $0.startsWithOneNode = true
        }
        for index in machine.nodes.indices { machine.nodes[index].labels["disk"] = machine.nodes[index].name }
        machine.workloads.append(Workload(id: agent))
        machine.sharedServices = SharedServices([SharedService(.storage, servers: [server], users: [agent])])
        machine = machine.begun()
        machine.replay([.readinessRecorded(node: "a", readiness: NodeReadiness(agents: [agent]))])
        machine.replay(.emptied("a") + .emptied("b"))
        #expect(machine.observe() == [.step(0)])
        #expect(machine.record(.patched()).contains(.record(.verified(node: "a"))) == isVerified)
    }

    @Test(arguments: [(false, ["b", "c"]), (true, ["b"])])
    func `a control-plane node does not test the playbook for the workers`(isControlPlane: Bool, next: [String]) {
        var machine = StateMachineHarness([["a"], ["b", "c"]]) { $0.startsWithOneNode = true }
        if isControlPlane { machine.nodes[0].labels["node-role.kubernetes.io/control-plane"] = "" }
        machine.observe()
        machine.play(wave: 1, on: "a")
        machine.replay([.waveAdmitted(wave: 2, healthy: [])] + .emptied("b") + .emptied("c"))
        #expect(machine.observe() == next.map { .step(0, on: $0) })
    }

    @Test(arguments: [(25, true), (15, false)])
    func `the first wave waits for a window that also has time for its first node`(minutes: Int, startsNow: Bool) {
        // The harness starts 16 min 40 s after midnight. Each node takes 10 minutes.
        let windows = [0..<(17 + minutes), 600..<700].map {
            MaintenanceWindow(days: Set(0...6), start: $0.lowerBound, end: $0.upperBound, zone: .utc)
        }
        var machine = StateMachineHarness([["a", "b"]]) {
            ($0.startsWithOneNode, $0.expected.maintenance) = (true, .seconds(600))
            $0.windows = MaintenanceWindowSchedule(windows)
        }
        #expect(machine.observe().contains(.validateWave(wave: 1)) == startsNow)
    }

    @Test func `nodes without steps are drained together`() {
        var machine = admitted { $0.steps = [:] }
        #expect(machine.record(Self.cordons) == [.eviction(of: "p"), .eviction(of: "r", from: "b")])
    }

    @Test(arguments: [true, false])
    func `the next drain waits briefly until the returned node can take pods`(isTaintRemoved: Bool) {
        var machine = withStepOnA { $0.reopeningTimeout = .seconds(2) }
        #expect(machine.record(Self.returnOfA).isEmpty)
        machine.nodes[0].taints = [Taint(key: Taint.unschedulableKey, effect: .noSchedule)]
        #expect(machine.observe().isEmpty)
        if isTaintRemoved { machine.nodes[0].taints = [] }
        #expect(machine.observe(after: .seconds(isTaintRemoved ? 0 : 2)) == [.eviction(of: "r", from: "b")])
    }

    @Test func `the next wave is validated only when the cluster shows the returned node as schedulable`() {
        var machine = StateMachineHarness([["a"], ["b"]]) { $0.reopeningTimeout = .seconds(2) }.begun(.emptied())
        machine.observe()
        #expect(machine.record(Self.returnOfA + [.waveFinished(wave: 1)]).isEmpty)
        #expect(machine.observe() == [.validateWave(wave: 2)])
    }
}
