import ClusterModel
import Execution
import PlanModel
import Rollout
import Support
import Synchronization
import TestSupport
import Testing

@testable import EvenkeelCommands

/// Tests the text of the live progress table and of the log lines above it.
struct RunProgressDisplayTests {
    private static let start = Instant(milliseconds: 1_782_896_400_000)

    private static func node(_ name: String, _ phase: NodePhase, left: Int?, after seconds: Int?) -> NodeRunStatus {
        let since = seconds.map { start + .seconds($0) }
        var node = NodeRunStatus(node: name, phase: phase, isCordoned: phase != .pending, podsLeft: left, since: since)
        if phase == .inMaintenance { node.step = "install kubelet and kubectl" }
        if phase == .draining { node.wait = refusal }
        return node
    }

    private static let refusal = WaitDescription(
        "data/postgres-0: The disruption budget postgres needs 2 healthy pods and has 2 currently",
        since: start + .seconds(150)
    )

    private static let busy = RunProgressTable(
        status: RunStatus(
            at: start,
            startedAt: start,
            wave: 4,
            waves: 10,
            done: 12,
            total: 30,
            nodes: [
                node("worker-1", .returned, left: 0, after: 170),
                node("worker-2", .draining, left: 7, after: 140),
                node("worker-3", .inMaintenance, left: 0, after: 60),
                node("worker-4.rack-7.seoul.example.com", .verifying, left: 2, after: 185),
                node("worker-5", .pending, left: 4, after: nil),
                node("worker-6", .failed, left: nil, after: 120),
                node("worker-7", .admitted, left: nil, after: 199),
            ]
        ),
        title: "Upgrade to v1.36.2",
        estimate: EstimatedDurationRange(low: 3600, high: 14_400),
        tracker: watch
    )

    /// A tracker that has seen the run wait for a closed gate.
    private static var watch: RunProgressTracker {
        var watch = RunProgressTracker()
        let gate = RunWaitReason.gate(name: "smoke", reason: "", until: start)
        watch.record(gate, "gate “smoke” is closed", at: start + .seconds(120))
        return watch
    }

    @Test(arguments: [
        ("200", 200, 30), ("100", 100, 30), ("80", 80, 30), ("narrow", 44, 30), ("short", 80, 7), ("tiny", 12, 3),
    ])
    func `the table of a wave fits the terminal`(name: String, columns: Int, rows: Int) throws {
        let lines = Self.busy.lines(at: Self.start + .seconds(200), in: TerminalSize(columns: columns, rows: rows))
        #expect(lines.allSatisfy { $0.count < columns } && lines.count < rows)
        try GoldenFile.expect(lines.map { $0 + "\n" }.joined(), is: "board-\(name).txt")
    }

    @Test func `frames leave the lines as history and the last table only`() {
        var terminal = TestTerminal()
        var screen = LiveTableRenderer()
        let size = TerminalSize(columns: 20, rows: 10)
        terminal.write(screen.frame(history: ["first"], table: ["head", "a 1"], in: size))
        terminal.write(screen.frame(history: [], table: ["head", "a 2", "b 1"], in: size))
        terminal.write(screen.frame(history: ["second", "third"], table: ["head", "b 2"], in: size))
        #expect(terminal.lines == ["first", "second", "third", "head", "b 2"])
        terminal.write(screen.frame(history: ["the end"], table: [], in: size))
        #expect(terminal.lines == ["first", "second", "third", "the end"])
    }

    @Test func `a table that a narrower terminal has wrapped is erased whole`() {
        var screen = LiveTableRenderer()
        _ = screen.frame(history: [], table: ["0123456789", "abc"], in: TerminalSize(columns: 20, rows: 10))
        let frame = screen.frame(history: ["x"], table: [], in: TerminalSize(columns: 4, rows: 10))
        // The first line has wrapped into three rows of four columns, and the second takes one row.
        #expect(frame == "\r\u{1B}[4A\u{1B}[Jx\n")
    }

    @Test func `nothing is written where nothing has changed`() {
        var screen = LiveTableRenderer()
        let size = TerminalSize(columns: 20, rows: 10)
        _ = screen.frame(history: [], table: ["same"], in: size)
        #expect(screen.frame(history: [], table: ["same"], in: size).isEmpty)
    }

    @Test func `a wait says why and for how long`() {
        func lines(_ wait: RunWaitReason) -> [String] { RunLogFormatter().lines(for: .waiting(wait, at: Self.start)) }
        let spent = "09:00:00  wave 4 cannot start yet: budget shop/web is spent; "
        let unproven = RunWaitReason.unsafeWave(
            wave: 4,
            reason: "budget shop/web is spent",
            until: Self.start + .seconds(900)
        )
        #expect(lines(unproven) == [spent + "the run will halt if it is still waiting at 09:15:00 (in 15 min)"])
        let blind =
            "09:00:00  API server unreachable: connection refused; maintenance will not start on any more nodes until the API server responds"
        #expect(lines(.watchLost(reason: "connection refused")) == [blind])
    }

    /// The lines that are printed for these events, which come one per second.
    private func printedLines(
        _ events: [RunEvent],
        _ verbosity: Verbosity,
        of plan: Plan? = nil
    ) async throws -> [String] {
        let written = Mutex("")
        let progress = RunProgressDisplay(verbosity, of: plan, terminal: nil, time: MonotonicWallClock()) { text in
            written.withLock { $0 += text }
        }
        try await progress.during {
            for (second, event) in events.enumerated() {
                progress.report(.event(event, at: Self.start + .seconds(second)))
            }
        }
        return written.withLock { $0 }.split(separator: "\n").map(String.init)
    }

    private let pod = PodID(namespace: "shop", name: "cart-1")

    @Test(arguments: [(Verbosity.normal, 2), (.verbose, 3), (.quiet, 0)])
    func `a refused eviction is printed again only if the reason changes`(verbosity: Verbosity, count: Int) async throws
    {
        let refusals = ["a checkout is going on", "a checkout is going on", "the budget is spent"].map {
            RunEvent.evictionRefused(node: "n", pod: pod, uid: "1", reason: $0, retryAt: Self.start + .seconds(30))
        }
        #expect(try await printedLines(refusals, verbosity).count == count)
    }

    @Test func `a node's progress is summarized, and single pods are printed only in verbose mode`() async throws {
        let (campaign, policy, now) = (PlanRequest(purpose: .maintenance), MaintenancePolicy(), Self.start)
        let none = WaveAndEvictionLowerBounds(waves: 0, rounds: 0, evictions: 0)
        let plan = Plan(request: campaign, policy: policy, createdAt: now, waves: [], findings: [], bounds: none)
        let events: [RunEvent] = [
            .cordoned(node: "n"), .evictionAdmitted(node: "n", pod: pod, uid: "1"), .drained(node: "n"),
            .verified(node: "n"), .uncordoned(node: "n"),
        ]
        let lines = try await printedLines(events, .normal, of: plan)
        #expect(lines.count == 2 && lines.last == "09:00:04  n: uncordoned, back in service after 4 s")
        #expect(try await printedLines(events, .verbose, of: plan).count == 5)
    }

    @Test func `the remaining time is estimated from the finished nodes`() {
        var left = RemainingTimeEstimator(estimate: EstimatedDurationRange(low: 600, high: 3600))
        #expect(left.text(at: Self.start, done: 5, of: 10) == "5 min to 30 min left")
        left.start = RunStatus.ProgressAtStartOrResume(at: Self.start, done: 1)
        #expect(left.text(at: Self.start + .seconds(240), done: 5, of: 10) == "about 5 min left")
        #expect(left.text(at: Self.start, done: 10, of: 10) == nil)
    }

    @Test func `the output of a step cannot move the cursor`() {
        let report = PlaybookStepResult(name: "a", outcome: .failed, failure: "\u{1B}[2Jgone\nforged line")
        let event = RunProgressUpdate.event(.stepFinished(node: "n", step: 0, report: report), at: Self.start)
        #expect(RunLogFormatter().lines(for: event) == ["09:00:00  n: a:  [2Jgone forged line"])
    }

    @Test func `a step's output is shown on request only`() {
        let report = PlaybookStepResult(name: "a", outcome: .done, output: "one\ntwo\n")
        let event = RunProgressUpdate.event(.stepFinished(node: "n", step: 0, report: report), at: Self.start)
        #expect(RunLogFormatter().lines(for: event).count == 1)
        let verbose = RunLogFormatter(isVerbose: true).lines(for: event)
        #expect(verbose.suffix(2) == ["09:00:00  n: a | one", "09:00:00  n: a | two"])
    }
}

/// A minimal terminal emulator: it supports lines, moving the cursor up, and erasing below the cursor.
private struct TestTerminal {
    private var rows: [String] = []
    private var row = 0

    var lines: [String] { rows.filter { !$0.isEmpty } }

    mutating func write(_ text: String) {
        var rest = text[...]
        while let character = rest.popFirst() {
            switch character {
            case "\n": row += 1
            case "\r": break
            case "\u{1B}": applyEscapeSequence(&rest)
            default: put(character)
            }
        }
    }

    private mutating func put(_ character: Character) {
        while rows.count <= row { rows.append("") }
        rows[row].append(character)
    }

    private mutating func applyEscapeSequence(_ rest: inout Substring) {
        let sequence = rest.prefix { !$0.isLetter }
        rest = rest.dropFirst(sequence.count)
        switch rest.popFirst() {
        case "A": row -= Int(sequence.dropFirst()) ?? 1
        case "J": rows.removeSubrange(min(row, rows.count)...)
        default: Issue.record("a sequence that the test does not know")
        }
    }
}
