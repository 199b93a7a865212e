import ClusterModel
import Execution
import Rollout
import Testing

/// Tests the status text of a node in `status` and in the progress table.
struct NodeStatusTextTests {
    private func statusText(_ node: String, _ waves: [[String]], _ events: [RunEvent]) -> String {
        let rollout = RunView(RunStateMachineConfiguration(waves, steps: ["patch", "restart"]), after: events)
        return NodeStatusText(
            rollout.recorded,
            reason: rollout.conclusion?.whyHalted.map { LocalizableMessage($0) },
            isRunning: false
        ).text(of: node).description
    }

    @Test func `the next step is shown as possibly started only if the process crashed`() {
        let service: [RunEvent] = [.firstWave, .cordoned(node: "a"), .drained(node: "a"), .patched]
        let next = "cordoned and drained; step 2 of 2 (\u{201C}restart\u{201D}) is next"
        #expect(statusText("a", [["a"]], service) == "\(next) and may already have started")
        let stop: [RunEvent] = [.interrupted, .quickStopRequested, .halted(reason: "interrupted")]
        #expect(statusText("a", [["a"]], service + stop) == next)
    }

    @Test func `a node of an aborted run waits for no wave`() {
        let events: [RunEvent] = [.firstWave, .aborting(by: "kim"), .aborted]
        #expect(statusText("b", [["a"], ["b"]], events) == "not done: the run was aborted")
    }

    @Test func `a wave keeps its number when the nodes of an earlier wave have started early`() {
        let early: [RunEvent] = [
            .firstWave, .startedEarly(node: "b", healthy: []), .cordoned(node: "a"), .cordoned(node: "b"),
        ]
        let served = ["a", "b"].flatMap { node -> [RunEvent] in
            [.drained(node: node), .verified(node: node), .uncordoned(node: node)]
        }
        let reason = "wave 2 is done; stopping as requested"
        let events = early + served + [.waveFinished(wave: 1), .halted(reason: "\(reason)")]
        let waves = [["a"], ["b"], ["c"], ["d"]]
        #expect(statusText("c", waves, events) == reason)
        #expect(statusText("d", waves, events) == "waiting for wave 4")
    }
}
