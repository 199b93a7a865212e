import ClusterModel
import Execution
import PlanModel
import Rollout
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Tests what `status` and the log say about a run that has halted after a step, and about the undo of that step.
struct HaltAdviceTests {
    private static let start = Instant(milliseconds: 1_782_896_400_000)
    private static let step = PlaybookStepResult(name: "firewall", outcome: .done)
    private static let session = RunEvent.sessionStarted(
        by: RunStartOrResumeRecord(
            user: "kim@ops",
            process: 1,
            release: "1",
            plan: "",
            steps: [PlaybookStepsForNodeGroup(nodes: ["a", "b"], steps: ["firewall"])]
        )
    )
    private static let halt: [RunEvent] = [
        session, .waveAdmitted(wave: 1, healthy: []), .cordoned(node: "a"), .drained(node: "a"),
        .stepFinished(node: "a", step: 0, report: step), .nodeFailed(node: "a", phase: .verifying, reason: "no pod"),
        .halted(reason: "a: no pod"),
    ]
    private static let undoRequest: [RunEvent] = [session, .undoRequested(node: "a", by: "kim@ops")]
    private static let undo: [RunEvent] =
        undoRequest + [.undone(node: "a", step: 0, report: step), .uncordoned(node: "a"), .halted(reason: "a: no pod")]

    private static func history(_ events: [RunEvent], hasUndo: Bool = true) -> RunHistory {
        let playbook = "name: patch\nsteps:\n  - {name: firewall, run: close\(hasUndo ? ", undo: open" : "")}\n"
        let plan = Plan(
            request: PlanRequest(purpose: .maintenance),
            policy: MaintenancePolicy(),
            playbook: PlaybookStoredInPlan(file: "patch.yaml", text: playbook),
            createdAt: start,
            waves: zip(1..., ["a", "b"]).map { Wave(number: $0, rounds: 1, nodes: [$1], moves: []) },
            findings: [],
            bounds: WaveAndEvictionLowerBounds(waves: 0, rounds: 0, evictions: 0),
            estimate: EstimatedDurationRange(low: 600, high: 600)
        )
        let record = RunMetadata(id: "run-1", startedAt: start, startedBy: "kim@ops", cluster: "seoul", plan: "")
        var history = RunHistory(record, plan)
        history.add(events.map { TimestampedRunEvent(at: start, event: $0) })
        return history
    }

    private static func screen(of history: RunHistory) -> [String] {
        let commands = SuggestedCommands(locationOptions: ["--state-dir", "s"])
        return RunStatusRenderer(
            report: RunStatusReport(history, commands),
            plan: history.plan,
            commands: commands,
            now: start,
            style: TextLayoutOptions(width: 100)
        ).lines
    }

    @Test func `a halt names the step, and offers the undo, then a new plan, then the resume`() {
        let advice = [
            "Likely cause: step “firewall”.", "`resume` would apply the same change to the remaining nodes.",
            "Roll back a:  evenkeel undo a --state-dir s",
            "Abort, fix the package or playbook, and plan again:  evenkeel abort --state-dir s",
            "Or fix a, then resume:  evenkeel resume --state-dir s",
        ]
        #expect(Array(Self.screen(of: Self.history(Self.halt)).suffix(5)) == advice)
    }

    @Test func `a halt fits in five lines, with one next step, however many nodes have failed`() throws {
        let second: [RunEvent] = [
            .cordoned(node: "b"), .drained(node: "b"), .stepFinished(node: "b", step: 0, report: Self.step),
            .nodeFailed(node: "b", phase: .verifying, reason: "no pod"),
        ]
        let events = Self.halt.dropLast() + second + Self.halt.suffix(1) + Self.undo
        let suspects = try #require(RunStatusReport(Self.history(Array(events))).suspectSteps)
        let advice = HaltAdvice(suspects, SuggestedCommands(locationOptions: []))
        #expect(
            advice.appended(to: "halted", isTerminal: true) == """
                halted
                Likely cause: step “firewall”
                Rolled back and in service: a
                Roll back b: `evenkeel undo b`
                Details: `evenkeel status`
                """
        )
    }

    @Test func `the JSON names the first command of the screen, and never a resume`() {
        #expect(RunStatusReport(Self.history(Self.halt)).next == "evenkeel undo a")
        #expect(RunStatusReport(Self.history(Self.halt, hasUndo: false)).next == "evenkeel abort")
        #expect(RunStatusReport(Self.history(Self.halt + Self.undo)).next == "evenkeel abort")
    }

    @Test func `the likely cause names the packages of the failed node`() throws {
        var session = try #require(Self.session.session)
        let updates = PlannedUpdates(byNode: ["a": [PackageUpdate("corp-firewall", from: "1", to: "2")], "b": []])
        session.changes = PlannedChanges(kinds: [:], updates: updates)
        let report = RunStatusReport(Self.history([.sessionStarted(by: session)] + Self.halt.dropFirst()))
        #expect(report.likelyCause == "step “firewall” (corp-firewall 1 -> 2)")
    }

    @Test func `a plan warns of the updates of a failed node, until one of them changes or a node passes`() throws {
        let updates = [PackageUpdate("corp-net", from: "1", to: "2"), PackageUpdate("tool", from: "1", to: "2")]
        var session = try #require(Self.session.session)
        session.changes = PlannedChanges(kinds: [:], updates: PlannedUpdates(byNode: ["a": updates]))
        let start: [RunEvent] = [.sessionStarted(by: session)]
        let failed = Self.history(start + Self.halt.dropFirst())
        let passed = Self.history(
            start + Self.halt.dropFirst().dropLast(2) + [
                .verified(node: "a"), .uncordoned(node: "a"), .recovered(node: "a"),
            ]
        )
        func warning(_ runs: [RunHistory], _ updates: [PackageUpdate]) -> String? {
            FailedUpdates(runs).warning(for: PlannedUpdates(byNode: ["b": updates]))?.message.description
        }
        #expect(
            warning([failed], updates)
                == "this plan installs corp-net 2, tool 2, but a failed after the same update in run-1"
        )
        #expect(warning([failed], [PackageUpdate("corp-net", from: "1", to: "3"), updates[1]]) == nil)
        #expect(warning([passed, failed], updates) == nil)
    }

    @Test func `the history lists the unchanged versions of a failed node once`() {
        let change = MachineChange(.package, name: "site-tool", before: "1", after: "2")
        let versions = RunEvent.machineCompared(node: "a", changes: [change], hasPassed: false)
        let log = RunEventLog(Self.history(Self.halt + [versions, versions]), of: "a")
        #expect(log.entries.count { $0.text.contains("site-tool") } == 1)
    }

    @Test func `a step without an undo is named in place of the command`() {
        let lines = Self.screen(of: Self.history(Self.halt, hasUndo: false))
        #expect(lines.contains { $0.hasPrefix("Cannot roll back a: ") && $0.contains("“firewall”") })
        #expect(!lines.contains { $0.contains("evenkeel undo") })
    }

    @Test func `an undo that has crashed is offered again, but no undo after the crash of a resume`() {
        #expect(Self.history(Self.halt + Self.undoRequest).allowsUndo)
        #expect(!Self.history(Self.halt + Self.undo + [Self.session, .resumed]).allowsUndo)
    }

    @Test func `after an undo, the run is still halted by its failure, and does not count as resumed`() {
        let history = Self.history(Self.halt + Self.undo)
        #expect(history.state == .halted && history.summary.stopCause == .failure)
        let text = Self.screen(of: history).joined(separator: "\n")
        #expect(text.contains("undo of a") && text.contains("Rolled back and in service: a."))
        #expect(text.contains("`resume` would apply the same change"))
        #expect(!text.contains("resumed") && !text.contains("evenkeel undo"))
    }

    @Test func `the log of an undo has no second start, and says that the steps are undone`() {
        let lines = RunEventLog(Self.history(Self.halt + Self.undo), of: nil).entries.map(\.text)
        #expect(lines.count { $0.hasPrefix("started by") } == 1)
        #expect(lines.contains("a: rolled back and uncordoned"))
    }
}
