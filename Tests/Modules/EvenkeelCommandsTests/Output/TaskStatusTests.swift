import ClusterModel
import Execution
import PlanModel
import Reporting
import Rollout
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Tests how a run and `evenkeel status` show steps that run once, and machines that are no Nodes.
struct TaskStatusTests {
    private static let start = Instant(milliseconds: 1_782_896_400_000)
    private static let etcd = BetweenWavesTask(
        name: "etcd-1",
        point: .beforeFirstNode,
        version: Version("v1.36.2"),
        machine: NonNodeControlPlaneMachine(name: "etcd-1", address: "10.0.0.5", role: .etcd)
    )
    private static let network = BetweenWavesTask(name: "the network", point: .afterLastNode)

    /// The history of a run without waves, which no process is executing.
    private func history(_ events: [RunEvent]) -> RunHistory {
        var plan = Plan(
            request: PlanRequest(purpose: .maintenance),
            policy: MaintenancePolicy(),
            createdAt: Self.start,
            waves: [],
            findings: [],
            bounds: WaveAndEvictionLowerBounds(waves: 0, rounds: 0, evictions: 0)
        )
        plan.tasks = [Self.etcd, Self.network]
        let record = RunMetadata(id: "run-1", startedAt: Self.start, startedBy: "kim@ops", cluster: "seoul", plan: "")
        var history = RunHistory(record, plan)
        history.add(events.enumerated().map { TimestampedRunEvent(at: Self.start + .seconds($0 * 20), event: $1) })
        return history
    }

    private func screen(_ events: [RunEvent]) -> String {
        let (run, commands) = (history(events), SuggestedCommands())
        let renderer = RunStatusRenderer(
            report: RunStatusReport(run, commands),
            plan: run.plan,
            commands: commands,
            now: Self.start + .seconds(900),
            style: TextLayoutOptions(width: 100)
        )
        return renderer.lines.joined(separator: "\n")
    }

    @Test func `the log names each task with its version`() {
        let step = PlaybookStepResult(name: "install", outcome: .done)
        let events: [RunEvent] = [
            .taskStarted(task: Self.etcd), .taskRebooting(task: Self.etcd, bootID: "b"),
            .taskStepFinished(task: Self.etcd, step: 0, report: step), .taskFinished(task: Self.etcd),
            .taskStepFinished(task: Self.network, step: 0, report: step),
            .taskFailed(task: Self.network, reason: "exit status 1"), .taskSkipped(task: Self.network, reason: "why"),
        ]
        let expected = [
            "etcd-1 (v1.36.2): starting", "etcd-1: rebooting", "etcd-1: install: done", "etcd-1 (v1.36.2): done",
            "“the network”: FAILED: exit status 1", "“the network”: skipped: why",
        ]
        #expect(
            events.flatMap { RunLogFormatter(scope: .nodesInTable).shortTexts(for: $0) }.map(\.description) == expected
        )
    }

    @Test func `the status of a failed step has its output, and the command to continue without it`() {
        let step = PlaybookStepResult(name: "the network", outcome: .failed, output: "no chart\n", failure: "exit 1")
        let text = screen([
            .taskStarted(task: Self.etcd), .taskFinished(task: Self.etcd), .taskStarted(task: Self.network),
            .taskStepFinished(task: Self.network, step: 0, report: step),
            .taskFailed(task: Self.network, reason: step.cause), .halted(reason: "“the network”: \(step.cause)"),
        ])
        #expect(text.hasPrefix("HALTED  Maintenance: 1 of 1 machines done.\n        “the network” failed\n"))
        #expect(text.contains("the network needs attention: exit 1\n    | no chart\n"))
        #expect(text.contains("evenkeel skip 'the network'") && !text.contains("WAVE"))
    }

    @Test func `the status names a machine that a kill or an abort has left half done`() {
        let started = RunEvent.taskStarted(task: Self.etcd)
        #expect(screen([started]).contains("etcd-1 (v1.36.2): started but not finished"))
        let aborted = screen([started, .aborting(by: "kim@ops"), .aborted])
        #expect(
            aborted.contains("An abort does not roll back run-once steps or work on external hosts")
                && !aborted.contains("No action needed")
        )
    }

    @Test func `a killed task continues unattended, and one that fails during a stop needs a person`() {
        let started = RunEvent.taskStarted(task: Self.etcd)
        #expect(history([started]).summary.stopCause == .crash)
        let failed = history([
            started, .stopRequested(by: .service, user: nil), .interrupted,
            .taskFailed(task: Self.etcd, reason: "exit 1"), .halted(reason: "interrupted", code: .interrupted),
        ])
        #expect(failed.summary.stopCause == .failure && failed.summary.reason == "etcd-1: exit 1")
        #expect(failed.state == .halted)
    }

    @Test func `the live table of a run without waves has the running step and no nodes`() {
        let step = RunningStepStatus(name: "install", since: Self.start, output: ["unpacking"])
        let status = RunStatus(
            at: Self.start,
            startedAt: Self.start,
            wave: 0,
            waves: 0,
            done: 0,
            total: 0,
            nodes: [],
            task: RunningBetweenWavesTaskStatus(task: Self.etcd, runningStep: step)
        )
        let now = Self.start + .seconds(12)
        let lines = RunProgressTable(status: status, title: "Maintenance")
            .lines(at: now, in: TerminalSize(columns: 100, rows: 24))
        #expect(lines == ["Maintenance   started 12 s ago", "etcd-1: “install” running for 12 s; output: unpacking"])
        let waits = UnfinishedStepsMessage.lines(status, SuggestedCommands(), at: now)
        #expect(waits.count == 1 && waits[0].hasSuffix("evenkeel skip etcd-1"))
    }
}
