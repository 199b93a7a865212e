import ClusterModel
import Testing

@testable import Rollout

/// The API goes away right after the step on `a`.
struct LostAPITests {
    private static let failure = RunEvent.failed(
        .verifying,
        "the API server has been unreachable for 1 min 30 s since a playbook step ran on this node"
    )

    private func reported(controlPlane: [Int] = [0], hasUndo: Bool = true) -> StateMachineHarness {
        var machine = StateMachineHarness { ($0.undoesFailures, $0.undoableSteps) = (true, hasUndo ? ["a": [0]] : [:]) }
            .begun(.emptied()) { machine in
                for index in controlPlane { machine.nodes[index].labels["node-role.kubernetes.io/control-plane"] = "" }
            }
        machine.handle(.watchLost(since: machine.now))
        machine.record(.patched())
        #expect(machine.handle(.tick, after: .seconds(29)).isEmpty)
        #expect(machine.handle(.tick, after: .seconds(1)) == [.record(.apiLost(node: "a"))])
        machine.record(.apiLost(node: "a"))
        return machine
    }

    private func mayRunScript(_ machine: StateMachineHarness) -> Bool {
        if case .grant = PermissionRequest(on: "a", isInService: false).decision(in: machine.run) {
            true
        } else {
            false
        }
    }

    @Test func `the only control-plane node is rolled back without the API`() {
        var machine = reported()
        #expect(!mayRunScript(machine))
        #expect(machine.handle(.tick, after: .seconds(60)) == [.record(Self.failure)])
        #expect(machine.record(Self.failure) == [.undoStep(node: "a", step: 0)])
        #expect(mayRunScript(machine))
        #expect(machine.record(.undone(node: "a", step: 0, report: .init(name: "undo", outcome: .done))).isEmpty)
        #expect(machine.observe(after: .seconds(5)) == [.uncordon(node: "a")])
        #expect(!mayRunScript(machine))
    }

    @Test(arguments: [([0, 1, 2], true), ([1], true), ([0], false)])
    func `the run only waits if a rollback is unsafe, or cannot help`(controlPlane: [Int], hasUndo: Bool) {
        var machine = reported(controlPlane: controlPlane, hasUndo: hasUndo)
        #expect(machine.handle(.tick, after: .seconds(1000)).isEmpty)
        let reason = machine.run.waveWaitDescription()?.reason.description
        #expect(reason == "the API server has been unreachable since a playbook step ran on a")
    }

    @Test func `no node is blamed if SSH fails too`() {
        var machine = reported()
        machine.handle(.tick, after: .seconds(60))
        var answers = Inquiry.Answers()
        answers.isMachineUnreachable = true
        machine.record(Inquiry(before: Self.failure, in: machine.run).events(given: answers))
        machine.handle(.dropped(.record(Self.failure)))
        #expect(machine.handle(.tick, after: .seconds(1000)).isEmpty)
        #expect(machine.run.nodes["a"]?.phase == .verifying)
    }
}
