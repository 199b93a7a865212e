import ClusterModel
import Rollout
import Testing

/// Tests the preparation of all nodes before the first node is cordoned.
struct NodePreparationTests {
    /// A run that has requested the preparation of all nodes.
    private func machine(_ waves: [[String]] = [["a"], ["b"]], leader: String? = nil) -> StateMachineHarness {
        var machine = StateMachineHarness(waves, pods: .web(on: "b", "c")) {
            ($0.nodesToPrepare, $0.leader) = (Set(waves.joined()), leader)
        }
        #expect(machine.observe() == waves.joined().map { RunEffect.prepare(node: $0) })
        return machine
    }

    private func prepared(_ node: String) -> RunEvent { .prepared(node: node, steps: []) }

    @Test func `no wave is proven before all nodes are prepared`() {
        var machine = machine([["a"], ["b", "c"]])
        #expect(machine.record(prepared("c"), prepared("a")).isEmpty)
        #expect(machine.record(prepared("b")) == [.validateWave(wave: 1)])
    }

    @Test func `a node that needs no maintenance is skipped and does not count as unfinished`() {
        var machine = machine()
        machine.record(.skipped(node: "a", because: .notNeeded))
        #expect(machine.record(prepared("b")) == [.record(.waveFinished(wave: 1))])
        #expect(machine.record(.waveFinished(wave: 1)) == [.validateWave(wave: 2)])
        #expect(NodeSkipReason.notNeeded.code.leavesNothingToDo)
    }

    @Test func `a node that cannot be prepared does not hold the others up`() {
        var machine = machine()
        #expect(machine.record(.failed(.pending, "disk is full"), prepared("b")) == [.record(.waveFinished(wave: 1))])
        machine.record(.waveFinished(wave: 1))
        #expect(
            machine.play(wave: 2, on: "b") == [
                .halt("no nodes are left to start, but a problem remains on a: disk is full")
            ]
        )
    }

    @Test func `the run halts if the node that must go first fails or is skipped`() {
        var (failing, skipping) = (machine(leader: "a"), machine(leader: "a"))
        #expect(failing.record(prepared("b"), .failed(.pending, "disk is full")) == [.halt("a: disk is full")])
        let skip = RunEvent.skipped(node: "a", because: .cordoned(by: nil))
        let reason =
            "a must finish before the other nodes can start, but it was cordoned by someone else after the plan was created, so Evenkeel left it unchanged"
        #expect(skipping.record(prepared("a"), prepared("b"), skip) == [.halt(reason)])
    }

    @Test func `a resumed run prepares only what is not prepared`() {
        var machine = machine()
        machine.record(prepared("a"), .nodeFailed(node: "b", phase: .pending, reason: "disk is full"))
        #expect(machine.record(.halted(reason: "x"), .resumed) == [.prepare(node: "b")])
    }
}
