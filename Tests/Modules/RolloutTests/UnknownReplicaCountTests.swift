import ClusterModel
import PlanModel
import Planning
import Rollout
import Testing

/// Tests workloads whose controllers Evenkeel does not read. Their expected pods are the last known number of pods.
struct UnknownReplicaCountTests {
    private let kafka = WorkloadID.shop("StrimziPodSet", "kafka")

    private func pod(_ name: String, uid: String? = nil) -> Pod {
        .named(name, on: ["p": "a", "q": "b", "r": "c"][name], of: kafka) { $0.uid = uid ?? name }
    }

    /// Three nodes with one pod each. Two of the nodes are drained in turn, and the first wave is admitted.
    private func machine() -> StateMachineHarness {
        var machine = StateMachineHarness([["a"], ["b"]], pods: ["p", "q", "r"].map { pod($0) })
        machine.observe()
        machine.record(.admitted(3, of: kafka))
        return machine
    }

    /// True if the planner finds that the node can be drained now.
    private func mayLeave(_ node: String, _ machine: StateMachineHarness) throws -> Bool {
        let cluster = try #require(machine.run.cluster).snapshot
        let campaign = PlanRequest(purpose: .maintenance, nodeNames: [node])
        let planner = Planner(
            cluster: cluster,
            policy: MaintenancePolicy(),
            request: campaign,
            createdAt: StateMachineHarness.start
        )
        return planner.plan().waves.count == 1
    }

    @Test func `a wave ends only after its evicted pod is replaced`() throws {
        var machine = machine()
        #expect(try mayLeave("b", machine))
        machine.record(.cordoned(node: "a"), .evicted("p"))
        machine.pods.removeFirst()
        machine.observe()
        machine.record(.gone("p"))
        #expect(try !mayLeave("b", machine))
        #expect(machine.record(.drained(node: "a"), .patched(), .verified(node: "a"), .uncordoned(node: "a")).isEmpty)
        #expect(machine.observe(after: .seconds(120)).isEmpty)
        machine.pods.append(pod("p", uid: "next"))
        #expect(machine.observe() == [.record(.waveFinished(wave: 1))])
        #expect(try mayLeave("b", machine))
    }

    /// A node with two pods. The first was evicted, and the second has to wait.
    private func halfEmptied(kind: String) -> StateMachineHarness {
        let id = WorkloadID.shop(kind, "cart")
        var machine = StateMachineHarness(pods: ["p", "q"].map { .named($0, on: "a", of: id) })
        machine.observe()
        #expect(machine.record(.admitted(2, of: id), .cordoned(node: "a")) == [.eviction(of: "p")])
        machine.record(.evicted("p"))
        machine.pods.removeFirst()
        // A CloneSet creates the replacement while the old pod terminates. The other controllers create it afterwards.
        if kind == "CloneSet" { machine.pods.append(.named("r", on: nil, of: id)) }
        machine.observe()
        #expect(machine.record(.gone("p")).isEmpty)
        return machine
    }

    @Test(arguments: ["CloneSet", "StrimziPodSet", "InstanceSet", "StatefulSet"])
    func `the default budget also applies if the replica count cannot be read`(kind: String) {
        _ = halfEmptied(kind: kind)
    }

    /// Evenkeel cannot know whether this controller will ever recreate a pod.
    @Test func `an unknown controller gets a minute to recreate a pod before the next eviction`() {
        var machine = halfEmptied(kind: "VitessShard")
        #expect(machine.observe(after: .seconds(59)).isEmpty)
        #expect(machine.observe(after: .seconds(1)) == [.eviction(of: "q")])
    }

    @Test(arguments: [false, true])
    func `an externally deleted pod counts as missing for a minute, also after a watch gap`(isInWatchGap: Bool) {
        var machine = machine()
        machine.pods.removeLast()
        machine.handle(isInWatchGap ? .watchLost(since: machine.now) : .clusterChanged(.podGone(.shop("r"), uid: "r")))
        if isInWatchGap { machine.observe() }
        #expect(machine.record(.cordoned(node: "a")).isEmpty)
        #expect(machine.handle(.tick, after: .seconds(59)).isEmpty)
        #expect(machine.handle(.tick, after: .seconds(1)) == [.eviction(of: "p")])
    }

    @Test func `pods that were replaced between two observations still count as expected`() {
        var machine = machine()
        machine.pods = ["q", "r"].map { pod($0, uid: "\($0)-next") }
        machine.observe()
        machine.handle(.tick, after: .seconds(60))
        machine.record(.evictionAdmitted(node: "b", pod: .shop("q"), uid: "q-next"))
        machine.handle(.clusterChanged(.podGone(.shop("q"), uid: "q-next")), after: .seconds(1))
        #expect(machine.run.cluster?.expectedPods(of: kafka) == 2)
    }

    @Test func `a pod that comes back in time keeps the expected count`() {
        var machine = machine()
        machine.handle(.clusterChanged(.podGone(.shop("r"), uid: "r")))
        machine.handle(.clusterChanged(.pod(pod("r", uid: "next"))), after: .seconds(5))
        #expect(machine.record(.cordoned(node: "a")) == [.eviction(of: "p")])
        machine.record(.evicted("p"))
        machine.handle(.clusterChanged(.podGone(.shop("p"), uid: "p")), after: .seconds(1))
        machine.handle(.tick, after: .seconds(114))
        #expect(machine.run.cluster?.expectedPods(of: kafka) == 3)
    }

    /// A run that is resumed after the pause `rest`. One pod is still missing and is never recreated.
    private func resumed(after rest: Duration) -> StateMachineHarness {
        var machine = StateMachineHarness([["a"], ["b"]], pods: [pod("q"), pod("r")])
        machine.replay([.admitted(3, of: kafka), .cordoned(node: "a"), .evicted("p"), .gone("p")])
        machine.replay([.interrupted, .uncordoned(node: "a"), .halted(reason: "interrupted")])
        machine.stateMachine.apply(.resumed, at: StateMachineHarness.start + rest)
        machine.observe(after: rest)
        return machine
    }

    @Test func `a resumed run waits for a recently evicted pod, but not forever`() throws {
        #expect(try mayLeave("b", resumed(after: .seconds(3600))))
        var machine = resumed(after: .seconds(60))
        #expect(try !mayLeave("b", machine))
        // The run stops waiting, because an autoscaler may have removed the pod.
        machine.handle(.tick, after: RunTimeouts().recover - .seconds(60))
        #expect(try mayLeave("b", machine))
    }
}
