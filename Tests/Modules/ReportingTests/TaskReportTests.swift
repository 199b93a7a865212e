import Availability
import ClusterModel
import Foundation
import PlanModel
import Reporting
import Rollout
import Testing

/// Tests how reports show steps that run once, and machines that are no Nodes.
struct TaskReportTests {
    private static let etcd = BetweenWavesTask(
        name: "etcd-1",
        point: .beforeFirstNode,
        version: Version("v1.36.2"),
        machine: NonNodeControlPlaneMachine(name: "etcd-1", address: "10.0.0.5", role: .etcd)
    )
    private static let network = BetweenWavesTask(name: "network", point: .afterLastNode)

    private static func step(of task: BetweenWavesTask, _ outcome: PlaybookStepResult.Outcome = .done) -> RunEvent {
        .taskStepFinished(task: task, step: 0, report: PlaybookStepResult(name: "install", outcome: outcome))
    }

    private static func journal(waves: [[String]] = [["w-1"]], _ events: TestJournal.TimedEvents) -> TestJournal {
        var journal = TestJournal(waves: waves, events)
        (journal.plan.tasks, journal.isRunning) = ([etcd, network], false)
        return journal
    }

    /// A run that has halted, because the machine's step failed after 20 s.
    static var failedMachine: TestJournal {
        journal([
            10: .taskStarted(task: etcd), 30: step(of: etcd, .failed),
            30.5: .taskFailed(task: etcd, reason: "exit status 1"), 31: .halted(reason: "etcd-1: exit status 1"),
        ])
    }

    /// A finished run. The workload `web` is down for 30 s from the middle of the last task.
    static var finishedRun: TestJournal {
        var run = journal([
            10: .taskStarted(task: etcd), 11: .stepNotice(node: "etcd-1", step: "install", text: "saved"),
            12: .stepRetried(node: "etcd-1", step: "install", failedAttempt: 1, attempts: 2, reason: "late"),
            30: step(of: etcd), 35: .taskFinished(task: etcd), 40: .admission,
        ])
        run.addMaintenance(from: 50)
        run.add([100: .waveEnd, 200: .taskStarted(task: network), 220: .taskFinished(task: network), 400: .finished])
        run.workload(.web, of: 2, [0: 2, 210: 0, 240: 2])
        return run
    }

    private func availability(_ journal: TestJournal) -> AvailabilityReport {
        RunReportBuilder(journal.entry, now: TestJournal.at(1000)).availabilityReport(in: .gmt)
    }

    @Test func `a task has its version, start, length, steps and result, and counts as no node`() throws {
        let report = Self.finishedRun.report()
        let machine = try #require(report.tasks?.first)
        #expect(machine.label == "etcd-1 (v1.36.2)" && machine.state == .done && machine.seconds == 25)
        #expect(machine.startedAt == TestJournal.at(10).description)
        #expect(machine.steps.map(\.name) == ["install"] && machine.steps.map(\.seconds) == [20])
        #expect(report.nodes.map(\.node) == ["w-1"] && report.totals.nodes == 1 && report.leftOut.isEmpty)
        let period = availability(Self.finishedRun)
        #expect(period.nodes.map(\.node) == ["w-1"] && period.changes.maintenances == 1)
        #expect(period.steps.map(\.name) == ["kernel"] && period.runs.map(\.retries) == [0])
    }

    @Test func `every form of the report has the tasks`() {
        let period = availability(Self.finishedRun)
        let text = Self.finishedRun.text()
        #expect(text.contains("finished: 1 of 1 nodes and 1 of 1 machines done"))
        #expect(text.split(separator: "\n").contains { $0.hasPrefix("etcd-1 (v1.36.2)") && $0.contains("install") })
        #expect(CSVReportRenderer.render(period).contains(",task,etcd-1 (v1.36.2),etcd,"))
        #expect(Document(period, language: .en).html.contains("runs.0.tasks.1.seconds"))
        let korean = Document(period, language: .ko).html
        #expect(korean.contains("머신 1대 중 1대 완료") && korean.contains("한 번만 실행하는 단계"))
    }

    @Test func `an outage that begins during a task is planned, and names the task`() throws {
        let web = try #require(availability(Self.finishedRun).workloads.first)
        #expect(web.figures.plannedAndUnplannedSeconds == [30, 0])
        #expect(web.outages.map(\.duringTask?.task) == ["network"])
        #expect(Self.finishedRun.text(width: 200).contains("Maintenance step: network"))
    }

    @Test(arguments: [8.0, 100])
    func `an outage that begins before or long after a task is unplanned`(start: Double) throws {
        var run = Self.journal([20: .taskStarted(task: Self.etcd), 30: .taskFinished(task: Self.etcd), 400: .finished])
        run.workload(.web, of: 2, [0: 2, start: 0, start + 40: 2])
        let web = try #require(availability(run).workloads.first)
        #expect(web.figures.plannedAndUnplannedSeconds == [0, 40] && web.outages.map(\.duringTask) == [nil])
    }

    @Test func `an outage during a task is the run's own, also before the first cordon`() {
        var run = Self.journal([20: .taskStarted(task: Self.etcd), 60: .taskFinished(task: Self.etcd), 90: .finished])
        run.workload(.web, of: 2, [0: 2, 30: 0, 40: 2])
        #expect(run.report().before.secondsDown == 0)
        #expect(run.text(width: 200).contains("workload downtime was 10 s"))
    }

    @Test func `a resumed task counts its attempts, and not the time of the halt`() throws {
        var run = Self.failedMachine
        #expect(run.report().tasks?.map(\.state) == [.failed, .waiting])
        #expect(run.text().contains("not done: etcd-1 (v1.36.2); 1 node not started"))
        run.add([500: .resumed, 510: Self.step(of: Self.etcd), 512: .taskFinished(task: Self.etcd)])
        let task = try #require(run.report().tasks?.first)
        #expect(task.state == .done && task.reason == nil && task.seconds == 32.5)
        #expect(task.steps.map(\.attempts) == [2] && task.steps.map(\.outcome) == [.done])
    }

    @Test func `the table does not name a step that had nothing to do`() {
        let run = Self.journal([1: .taskStarted(task: Self.etcd), 2: Self.step(of: Self.etcd, .alreadyDone)])
        #expect(run.text().contains("etcd-1 (v1.36.2)") && !run.text().contains("install"))
    }

    @Test func `the task of a killed run is not done`() {
        let run = Self.journal([10: .taskStarted(task: Self.etcd), 30: Self.step(of: Self.etcd)])
        #expect(run.report().tasks?.first?.state == .unfinished && run.report().tasks?.first?.seconds == 20)
    }

    @Test func `a skip in a halted run does not make the time of the halt observed`() {
        var run = Self.failedMachine
        run.workload(.web, of: 2, [0: 2, 500: 2])
        run.add([400: .skipRequested(node: "etcd-1", by: "ops"), 500: .resumed, 510: .finished])
        #expect(run.report().workload(.web)?.secondsUnobserved == 469)
    }

    @Test func `a run without waves counts machines, and names only a skipped one that needs work`() {
        func text(skippedBecause reason: NodeSkipReason) -> String {
            Self.journal(waves: [], [1: .taskSkipped(task: Self.etcd, reason: reason.text), 2: .finished]).text()
        }
        let skipped = text(skippedBecause: .requested(by: "ops"))
        #expect(skipped.contains("finished: 0 of 1 machines done"))
        #expect(skipped.contains("skipped: etcd-1 (was skipped by ops)"))
        let needless = text(skippedBecause: .notNeeded)
        #expect(needless.contains("finished: 1 of 1 machines done") && !needless.contains("skipped: "))
    }

    @Test func `a task between two waves is no waiting time`() {
        let run = Self.journal(
            waves: [["w-1"], ["w-2"]],
            [
                1: .admission, 10: .waveEnd, 12: .taskStarted(task: Self.network),
                72: .taskFinished(task: Self.network), 75: .waveAdmitted(wave: 2, healthy: []),
            ]
        )
        #expect(availability(run).runs.map(\.secondsWaiting) == [5])
    }
}
