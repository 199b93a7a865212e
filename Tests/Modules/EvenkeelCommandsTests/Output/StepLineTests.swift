import ClusterModel
import Execution
import Rollout
import Testing

@testable import EvenkeelCommands

struct StepLineTests {
    @Test(arguments: [
        (
            RunEvent.stepFinished(
                node: "a",
                step: 0,
                report: PlaybookStepResult(name: "reboot", outcome: .alreadyDone)
            ),
            "a: reboot: nothing to do"
        ),
        (.stepNotice(node: "a", step: "patch", text: "x waits"), "a: patch: notice: x waits"),
        (
            .stepRetried(node: "a", step: "join", failedAttempt: 2, attempts: 7, reason: "exit status 1"),
            "a: step “join” failed on attempt 2 of 7 (exit status 1); retrying"
        ),
    ])
    func `the log says what a step did`(event: RunEvent, line: String) {
        #expect(RunLogFormatter(scope: .nodes).shortTexts(for: event) == ["\(line)"])
    }

    @Test(arguments: [(false, 2), (true, 4)])
    func `a check that is skipped on many nodes has a line for each only in the verbose log`(
        isVerbose: Bool,
        count: Int
    ) {
        var formatter = RunLogFormatter(isVerbose: isVerbose, scope: .nodes)
        let lines = ["a", "b", "c", "d"].flatMap { node -> [String] in
            let event = RunEvent.checkSkipped(check: .machine, reason: "\(node) has no systemd", node: node)
            formatter.record(TimestampedRunEvent(at: Instant(milliseconds: 0), event: event))
            return formatter.lines(for: .event(event, at: Instant(milliseconds: 0)))
        }
        #expect(lines.count == count)
        #expect(
            lines.last?.contains(
                isVerbose
                    ? "d has no systemd"
                    : "the “machine state before and after maintenance” check was also skipped on other nodes"
            ) == true
        )
    }

    @Test func `the end of a rollback is named so`() {
        let lines = RunLogFormatter(trialLabel: "rollback")
        #expect(
            [RunEvent.finished, .halted(reason: "x")].flatMap(lines.texts) == [
                "rollback finished", "rollback halted: x",
            ]
        )
    }

    @Test func `the log calls a run paused if it has stopped only on request`() {
        let events = [RunEvent.interrupted, .halted(reason: "interrupted", code: .interrupted)]
        #expect(events.flatMap(RunLogFormatter().texts) == ["pausing: no new work will start", "paused"])
    }
}
