import ClusterModel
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
            "a: join: attempt 2 of 7 failed, and is retried: exit status 1"
        ),
    ])
    func `the log says what a step did`(event: RunEvent, line: String) {
        #expect(RunLogFormatter(scope: .nodes).shortTexts(for: event) == ["\(line)"])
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
        #expect(events.flatMap(RunLogFormatter().texts) == ["pausing: nothing new starts", "paused"])
    }
}
