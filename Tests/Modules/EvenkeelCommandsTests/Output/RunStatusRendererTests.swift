import ClusterModel
import PlanModel
import Rollout
import TestSupport
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Tests the output of `evenkeel status` for several terminal widths.
struct RunStatusRendererTests {
    private static let start = Instant(milliseconds: 1_782_896_400_000)

    private static let plan = Plan(
        request: PlanRequest(purpose: .upgrade(to: Version(major: 1, minor: 36, patch: 2))),
        policy: MaintenancePolicy(),
        createdAt: start,
        waves: (1...30).map { Wave(number: $0, rounds: 1, nodes: ["worker-\($0)"], moves: []) },
        findings: [],
        bounds: WaveAndEvictionLowerBounds(waves: 30, rounds: 30, evictions: 0),
        estimate: EstimatedDurationRange(low: 3600, high: 14_400)
    )

    /// The history of a run in the state that `name` selects. In most states, two nodes are done and a third is
    /// drained.
    private static func history(_ name: String) -> RunHistory {
        func served(_ number: Int) -> [RunEvent] {
            let node = "worker-\(number)"
            return [
                .waveAdmitted(wave: number, healthy: []), .cordoned(node: node), .drained(node: node),
                .verified(node: node), .uncordoned(node: node), .waveFinished(wave: number),
            ]
        }
        var events: [RunEvent] = served(1) + served(2)
        let third: [RunEvent] = [
            .waveAdmitted(wave: 3, healthy: []), .cordoned(node: "worker-3"), .drained(node: "worker-3"),
        ]
        let reason = "worker-3: step “install kubelet”: exit status 100: E: Unable to locate package kubelet"
        switch name {
        case "running": events += third
        case "halted":
            events +=
                third + [
                    .nodeFailed(node: "worker-3", phase: .inMaintenance, reason: "\(reason)"),
                    .halted(reason: "\(reason)"),
                ]
        case "early":
            events = [.waveAdmitted(wave: 1, healthy: []), .startedEarly(node: "worker-2", healthy: [])]
            events += [.startedEarly(node: "worker-3", healthy: []), .waveFinished(wave: 1)]
        case "waived":
            events = [.waveAdmitted(wave: 1, healthy: []), .cordoned(node: "worker-1"), .drained(node: "worker-1")]
            events += [.verified(node: "worker-1"), .leftCordoned(node: "worker-1", reason: "as before, by anna@ops")]
            events += [.waveFinished(wave: 1)] + (2...30).flatMap(served) + [.finished]
        case "half aborted": events += third + [.aborting(by: "kim@ops")]
        default: events += (3...30).flatMap(served) + [.finished]
        }
        let recorded = events.enumerated().map {
            TimestampedRunEvent(at: start + .seconds($0.offset * 20), event: $0.element)
        }
        let record = RunMetadata(id: "run-1", startedAt: start, startedBy: "kim@ops", cluster: "seoul", plan: "")
        var history = RunHistory(record, plan)
        history.add(recorded)
        history.setProcess(name == "running" ? 4711 : nil)
        return history
    }

    private static func screen(_ name: String, _ width: Int = 100, _ commands: SuggestedCommands = .init()) -> [String]
    {
        let (report, style) = (RunStatusReport(history(name), commands), TextLayoutOptions(width: width))
        let now = start + .seconds(900)
        return RunStatusRenderer(report: report, plan: plan, commands: commands, now: now, style: style).lines
    }

    @Test(arguments: ["running", "halted", "finished"], [80, 100, 200])
    func `the screen of a run's status fits the terminal`(name: String, width: Int) throws {
        let lines = Self.screen(name, width, SuggestedCommands(locationOptions: ["--state-dir", "runs"]))
        #expect(lines.allSatisfy { $0.count <= width || $0.contains("evenkeel ") } && lines.count <= 30)
        try GoldenFile.expect(lines.joined(separator: "\n") + "\n", is: "screen-status-\(name)-\(width).txt")
    }

    @Test func `the status first suggests finishing an abort whose process has died`() {
        let lines = Self.screen("half aborted")
        #expect(lines.suffix(2) == ["Finish the abort:   evenkeel abort", "Or resume the run:  evenkeel resume"])
        #expect(Self.screen("halted").contains("Resume it:  evenkeel resume"))
    }

    @Test func `a node that keeps an external cordon is named when the run is done`() {
        #expect(Self.screen("waived").contains("worker-1 is done, but was left cordoned: as before, by anna@ops"))
        #expect(!Self.screen("finished").contains { $0.contains("left cordoned") })
    }

    @Test func `nodes are shown with the wave number from the plan`() {
        let report = RunStatusReport(Self.history("early"), SuggestedCommands())
        #expect(report.wave == 4 && report.waves == 30)
        #expect(report.nodes.first { $0.node == "worker-4" }?.wave == 4)
        #expect(report.nodes.last?.wave == 30)
    }
}
