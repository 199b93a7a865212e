import ClusterModel
import Foundation
import Testing

@testable import Rollout

struct ReasonCodeTests {
    private func isTriedAgain(after skip: RunEvent) -> Bool {
        var machine = StateMachineHarness([["a"], ["b"]])
        machine.replay([skip, .halted(reason: "interrupted"), .resumed])
        return machine.run.nodes["a"]?.phase == .pending
    }

    @Test(arguments: ["a drain is running already", "is at v1.34.3 already", "is no longer in the cluster"])
    func `a node whose cordon a webhook refused is tried again, whatever the webhook says`(message: String) {
        let reason = NodeSkipReason.cordonDenied(message)
        #expect(isTriedAgain(after: .skipped(node: "a", because: reason)))
        #expect(
            isTriedAgain(
                after: .skipped(node: "a", reason: reason.text, code: StoredRunEvent.code(ofSkip: reason.text))
            )
        )
        #expect(isTriedAgain(after: .skipped(node: "a", reason: "\(message)", code: .other)))
    }

    @Test(arguments: [
        ("is no longer in the cluster", SkipReasonCode.gone),
        ("has nothing to be done, as the playbook says", .notNeeded),
        ("is at v1.34.3 already", .atVersion), ("is at v1.34.3+k3s1 already", .atVersion),
        ("stays in service, as nothing can be done on it: locked already", .unreachable),
        ("is at work already", .other),
    ])
    func `a skip of an older journal gets its code from the exact sentence`(reason: String, code: SkipReasonCode) throws
    {
        let json = #"{"skipped":{"node":"a","reason":"\#(reason)"}}"#
        var machine = StateMachineHarness([["a"], ["b"]])
        machine.replay([try JSONDecoder().decode(StoredRunEvent.self, from: Data(json.utf8)).event])
        #expect(machine.run.nodes["a"]?.skipCode == code)
    }

    @Test(arguments: [
        ("wave 2 is done, and the run was to end there", HaltReasonCode?.none, true),
        ("a: step failed: wave 2 is done, and the run was to end there", nil, false),
        ("wave 2 is done, and the run was to end there", .other, false), ("other words", .lastWave, true),
    ])
    func `a halt is a planned end by its code, or by the exact sentence of an older journal`(
        reason: String,
        code: HaltReasonCode?,
        isPlanned: Bool
    ) throws {
        let json = try JSONEncoder().encode(["halted": ["reason": reason, "code": code?.rawValue]])
        var machine = StateMachineHarness([["a"], ["b"]])
        machine.replay([try JSONDecoder().decode(StoredRunEvent.self, from: json).event])
        #expect((machine.run.recorded.haltCode == .lastWave) == isPlanned)
    }

    @Test func `a failure whose text is that of an interruption is no request to stop`() {
        var failed = StateMachineHarness([["a"], ["b"]])
        failed.replay([.drifted(reason: "interrupted"), .interrupted])
        #expect(!failed.run.recorded.stopsOnRequest)
        var paused = StateMachineHarness([["a"], ["b"]])
        paused.replay([.interrupted, .drifted(reason: "a is gone")])
        #expect(paused.run.recorded.stopsOnRequest)
        paused.replay([.halted(reason: "interrupted", code: .interrupted)])
        #expect(paused.run.recorded.haltCode == .interrupted)
        paused.replay([.resumed])
        #expect(!paused.run.recorded.stopsOnRequest)
    }

    @Test func `the journal stores the codes by these names`() throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        let events = [RunEvent.skipped(node: "a", because: .gone), .halted(reason: "x", code: .lastWave)]
        #expect(
            String(decoding: try encoder.encode(events), as: UTF8.self)
                == #"[{"skipped":{"code":"gone","node":"a","reason":"is no longer in the cluster"}},"#
                + #"{"halted":{"code":"lastWave","reason":"x"}}]"#
        )
    }
}
