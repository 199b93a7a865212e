import ClusterModel
import Execution
import PlanModel
import Reporting
import Rollout
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Tests that `run` and `status` name each node that needs the user, on a terminal of 80 columns and 24 rows.
struct NodesThatNeedTheUserTests {
    private static let start = Instant(milliseconds: 1_782_896_400_000)
    private static let now = start + .seconds(600)
    private static let reason = "step “install”: exit status 100: E: Unable to fetch some archives"
    private static let hungStep = RunningStepStatus(
        name: "install",
        since: start + .seconds(491),
        until: start + .seconds(1091),
        medianDuration: .seconds(4),
        output: ["one", "two", "Waiting for the lock"]
    )

    private static func history(_ waves: [Wave], _ events: [RunEvent], status: RunStatus? = nil) -> RunHistory {
        let plan = Plan(
            request: PlanRequest(purpose: .maintenance),
            policy: MaintenancePolicy(),
            createdAt: start,
            waves: waves,
            findings: [],
            bounds: WaveAndEvictionLowerBounds(waves: 0, rounds: 0, evictions: 0),
            estimate: EstimatedDurationRange(low: 600, high: 600)
        )
        let record = RunMetadata(id: "run-1", startedAt: start, startedBy: "kim@ops", cluster: "seoul", plan: "")
        var history = RunHistory(record, plan)
        history.setProcess(7, status: status)
        history.add(events.map { TimestampedRunEvent(at: start, event: $0) })
        return history
    }

    private static func screen(of history: RunHistory) -> [String] {
        let (report, style) = (RunStatusReport(history), TextLayoutOptions(width: 80))
        return RunStatusRenderer(
            report: report,
            plan: history.plan,
            commands: SuggestedCommands(),
            now: now,
            style: style
        ).lines
    }

    /// Returns the screens of `run` and `status` for a wave of 30 nodes. The first ones have failed, and the next hang.
    private static func screens(failed: Int, hung: Int) -> (run: [String], status: [String]) {
        let names = (1...30).map { "worker-\($0)" }
        var events = [RunEvent.waveAdmitted(wave: 1, healthy: [])]
        events += names.flatMap { [RunEvent.cordoned(node: $0), .drained(node: $0)] }
        let result = PlaybookStepResult(
            name: "install",
            outcome: .failed,
            output: "one\ntwo\nE: Unable to fetch some archives"
        )
        for node in names.prefix(failed) {
            events += [
                .stepFinished(node: node, step: 0, report: result),
                .nodeFailed(node: node, phase: .inMaintenance, reason: "\(reason)"),
            ]
        }
        let nodes = names.enumerated().map { index, node in
            NodeRunStatus(
                node: node,
                phase: index < failed ? .failed : .inMaintenance,
                isCordoned: true,
                podsLeft: nil,
                since: start,
                runningStep: (failed..<failed + hung).contains(index) ? hungStep : nil
            )
        }
        var status = RunStatus(at: now, startedAt: start, wave: 1, waves: 1, done: 0, total: 30, nodes: nodes)
        status.isStopping = failed > 0 ? true : nil
        var table = RunProgressTable(status: status, estimate: EstimatedDurationRange(low: 600, high: 600))
        table.commands = SuggestedCommands()
        for event in events { table.tracker.record(event, at: start) }
        let history = history([Wave(number: 1, rounds: 1, nodes: names, moves: [])], events, status: status)
        return (table.lines(at: now, in: TerminalSize(columns: 80, rows: 24)), screen(of: history))
    }

    @Test(arguments: [(1, 1), (3, 3), (6, 6)])
    func `each failed and each hung node has its own command`(failed: Int, hung: Int) {
        let screens = Self.screens(failed: failed, hung: hung)
        for lines in [screens.run, screens.status] {
            #expect(lines.count < 24 && lines.allSatisfy { $0.count <= 80 }, "\(lines.joined(separator: "\n"))")
            #expect(lines[0].hasPrefix("STOPPING"))
            for number in 1...(failed + hung) {
                let command = "evenkeel \(number <= failed ? "logs" : "skip") worker-\(number)"
                #expect(lines.contains { $0.hasSuffix(command) }, "\(command)")
            }
        }
    }

    @Test func `a hang shows its times, and neither a remaining time nor that nothing is to do`() {
        let screens = Self.screens(failed: 0, hung: 1)
        for lines in [screens.run, screens.status] {
            let text = lines.joined(separator: " ").split(separator: " ").joined(separator: " ")
            #expect(
                text.contains(
                    "running for 1 min 49 s (typically 4 s on other nodes), times out in 8 min 11 s; output: Wait"
                )
            )
            #expect(!lines[0].contains("left") && !text.contains("No action needed"))
        }
        #expect(Self.screens(failed: 0, hung: 0).status[0].contains("left"))
    }

    @Test func `the status has a failed step's error line once`() {
        #expect(Self.screens(failed: 1, hung: 0).status.count { $0.contains("Unable to fetch") } == 1)
    }

    @Test func `the status has the whole cause of each failure, however many nodes have failed`() {
        let names = (1...12).map { "worker-\($0)" }
        let events = names.flatMap { node -> [RunEvent] in
            let output = "error: \(String(repeating: "in a phase: ", count: 80))disk-of-\(node)-is-full\nsee --v=5"
            let result = PlaybookStepResult(name: "install", outcome: .failed, output: output)
            return [
                .stepFinished(node: node, step: 0, report: result),
                .nodeFailed(node: node, phase: .inMaintenance, reason: result.failureMessage),
            ]
        }
        let text = Self.screen(of: Self.history([Wave(number: 1, rounds: 1, nodes: names, moves: [])], events)).joined()
        #expect(names.filter { !text.contains("disk-of-\($0)-is-full") } == [])
    }

    @Test(arguments: ["silent", "printing", "blocked", "required"])
    func `a skip is offered only for a silent step of a node that the run can do without`(state: String) {
        var step = Self.hungStep
        (step.lastOutputAt, step.isBlocked) = (state == "printing" ? Self.now : step.since, state == "blocked")
        var node = NodeRunStatus(
            node: "a",
            phase: .inMaintenance,
            isCordoned: true,
            podsLeft: nil,
            since: Self.start,
            runningStep: step
        )
        var session = RunStartOrResumeRecord(user: "kim", process: 7, release: "1", plan: "", steps: [])
        if state == "required" { (node.isRequired, session.requiredNodes) = (true, ["a"]) }
        let status = RunStatus(at: Self.now, startedAt: Self.start, wave: 1, waves: 1, done: 0, total: 1, nodes: [node])
        let events: [RunEvent] = [.sessionStarted(by: session), .cordoned(node: "a"), .drained(node: "a")]
        let screens = [
            Self.screen(
                of: Self.history([Wave(number: 1, rounds: 1, nodes: ["a"], moves: [])], events, status: status)
            ),
            RunProgressTable(status: status, commands: SuggestedCommands()).lines(
                at: Self.now,
                in: TerminalSize(columns: 80, rows: 24)
            ),
            UnfinishedStepsMessage.lines(status, SuggestedCommands(), at: Self.now),
        ]
        for lines in screens { #expect(lines.joined().contains("evenkeel skip a") == (state == "silent")) }
    }

    @Test func `the log counts nodes unless a wave has ended as planned`() {
        let waves = zip(1..., ["a", "b", "c", "d"]).map { Wave(number: $0, rounds: 1, nodes: [$1], moves: []) }
        func maintained(_ node: String) -> [RunEvent] { [.verified(node: node), .uncordoned(node: node)] }
        var events = maintained("a") + [.waveFinished(wave: 1), .startedEarly(node: "c", healthy: [])]
        events += maintained("b") + maintained("c")
        events += [
            .waveFinished(wave: 2), .nodeFailed(node: "d", phase: .draining, reason: "late"), .uncordoned(node: "d"),
            .waveFinished(wave: 4),
        ]
        let lines = RunEventLog(Self.history(waves, events), of: nil).entries
        let ends = [
            "wave 1: done, all workloads are healthy", "3 of 4 nodes done, all workloads are healthy",
            "3 of 4 nodes done, 1 failed",
        ]
        #expect(lines.filter { $0.node == nil }.map(\.text) == ends)
        #expect(lines.last { $0.node == "c" }?.text == "c: uncordoned, back in service")
        #expect(lines.last { $0.node == "d" }?.text == "d: uncordoned without maintenance")
    }

    @Test func `the log of an upgrade through two minors names the version of each wave`() {
        var waves = (1...2).map { Wave(number: $0, rounds: 1, nodes: ["a"], moves: []) }
        for index in waves.indices { waves[index].version = Version(major: 1, minor: 33 + index, patch: 1) }
        let lines = RunEventLog(Self.history(waves, [.waveAdmitted(wave: 1, healthy: [])]), of: nil).entries
        #expect(lines.map(\.text) == ["wave 1: checked against the live cluster, starting upgrade to v1.33.1"])
    }

    @Test func `the time without an API grows, and the first estimate shrinks`() {
        let line = RunLogFormatter().line(for: .watchLost(reason: "refused", since: Self.start), at: Self.now)
        #expect(line.contains("refused (for 10 min)"))
        var start = RunStatus.ProgressAtStartOrResume(at: Self.start, done: 0)
        start.latest = RunStatus.LatestProgress(at: Self.start, maintained: 0, maintainedAtStart: 0)
        let estimator = RemainingTimeEstimator(estimate: EstimatedDurationRange(low: 900, high: 1200), start: start)
        #expect(estimator.text(at: Self.now, done: 0, of: 1) == "5 min to 10 min left")
        #expect(estimator.text(at: Self.now + .seconds(601), done: 0, of: 1) == nil)
    }

    @Test func `between two minor versions, a node waits for its next wave and is not done`() {
        let waves = zip(1..., ["a", "b", "a", "b"]).map { number, node in
            Wave(
                number: number,
                rounds: 1,
                nodes: [node],
                moves: [],
                version: Version(major: 1, minor: number < 3 ? 35 : 36, patch: 1)
            )
        }
        func maintained(_ node: String, in wave: Int) -> [RunEvent] {
            [
                .waveAdmitted(wave: wave, healthy: []), .cordoned(node: node), .verified(node: node),
                .uncordoned(node: node), .waveFinished(wave: wave),
            ]
        }
        let first = RunStatusReport(Self.history(waves, maintained("a", in: 1)))
        #expect(first.nodes.map { "\($0.node) \($0.wave) \($0.phase.rawValue)" } == ["b 2 waiting", "a 3 waiting"])
        #expect(first.nodesDone == 0 && first.versionStep?.text == "1 of 2 nodes at v1.35.1 (upgrade 1 of 2)")
        let events = maintained("a", in: 1) + maintained("b", in: 2) + maintained("a", in: 3)
        let second = RunStatusReport(Self.history(waves, events))
        #expect(second.nodes.map { "\($0.node) \($0.wave) \($0.phase.rawValue)" } == ["a 3 recovered", "b 4 waiting"])
    }

    @Test func `a node that starts early keeps its planned wave, and the log explains the gap`() {
        let waves = zip(1..., ["a", "b", "c"]).map { Wave(number: $0, rounds: 1, nodes: [$1], moves: []) }
        let events: [RunEvent] = [.waveAdmitted(wave: 1, healthy: []), .startedEarly(node: "b", healthy: [])]
        #expect(RunStatusReport(Self.history(waves, events)).nodes.map(\.wave) == [1, 2, 3])
        var tracker = RunProgressTracker()
        for event in events { tracker.record(event, at: Self.start) }
        #expect(tracker.noteOnGap(before: 3) == "wave 2: done early, together with wave 1")
        #expect(tracker.noteOnGap(before: 2) == nil)
    }

    @Test func `a long message is wrapped between words, and never inside a command`() {
        let text = TerminalParagraph.wrapped("  halted  safely: continue with `evenkeel resume`", width: 20, indent: 2)
        #expect(text == "  halted  safely:\n  continue with\n  `evenkeel resume`")
    }

    @Test func `the board's Korean text about such a node has no English words`() {
        var step = RunningStepStatus(
            name: "설치",
            since: Self.start,
            until: Self.now + .seconds(491),
            medianDuration: .seconds(4),
            output: ["대기"],
            isBlocked: false
        )
        step.lastOutputAt = Self.start
        let result = PlaybookStepResult(name: "설치", outcome: .failed, output: "오류", failure: "exit status \(100)")
        let events: [RunEvent] = [
            .cordoned(node: "노드"), .drained(node: "노드"),
            .nodeFailed(node: "노드", phase: .inMaintenance, reason: result.failureMessage),
        ]
        let report = RunStatusReport(Self.history([Wave(number: 1, rounds: 1, nodes: ["노드"], moves: [])], events))
        let halt: LocalizableMessage = "\("노드"): \(result.failureMessage)"
        let messages =
            [step.text(at: Self.now), report.nodes[0].explanation, halt.shortened(failures: report.failures)]
            + events.flatMap(RunLogFormatter().texts)
        for message in messages {
            #expect(BilingualText(message).ko?.contains { $0.isASCII && $0.isLetter } == false, "\(message)")
        }
    }
}
