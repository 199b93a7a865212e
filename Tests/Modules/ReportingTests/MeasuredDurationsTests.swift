import ClusterModel
import PlanModel
import Planning
import Rollout
import Testing

@testable import Reporting

struct MeasuredDurationsTests {
    private let defaults = WaveDurationEstimates()

    private func node(_ name: String, drain: Double, service: Double, recovery: Double = 0) -> SingleRunReport.Node {
        SingleRunReport.Node(
            node: name,
            wave: 1,
            state: .recovered,
            outOfService: drain + service,
            drain: drain,
            service: service,
            reboot: 0,
            verify: 0,
            return: 0,
            recovery: recovery,
            evictions: drain + recovery > 0 ? 1 : 0,
            steps: []
        )
    }

    @Test func `the time before the first node is measured, unless the run had to wait`() {
        var journal = TestJournal(waves: [["a"]], [:])
        var waiting = journal
        waiting.add([5: .nodeStartsPaused(reason: "the window is closed")])
        let drain: TestJournal.TimedEvents = [80: .cordoned(node: "a"), 90: .drained(node: "a")]
        journal.add(drain)
        waiting.add(drain)
        let seconds = [journal, waiting].map { RunReportBuilder($0.entry, now: TestJournal.at(100)).preparationSeconds }
        #expect(seconds == [80, nil])
        #expect(PastRunDurations([], preparationSeconds: [900, 20, 80]).medianPreparationSeconds == 80)
    }

    @Test func `the wait for the first node is not measured as a drain`() {
        var journal = TestJournal(waves: [["a", "b"]], [0: .cordoned(node: "a")])
        journal.add([0: .cordoned(node: "b"), 1: .eviction(of: "a", from: "a"), 10: .drained(node: "a")])
        journal.add([300: .uncordoned(node: "a"), 301: .eviction(of: "b", from: "b"), 320: .drained(node: "b")])
        let run = RunReportBuilder(journal.entry, now: TestJournal.at(400))
        #expect(run.jsonReport.nodes.map(\.drain) == [10, 320] && run.nodesWithOwnDrainTimes.map(\.drain) == [10, 20])
    }

    @Test func `fewer than five measurements keep the defaults, and five give a range`() {
        #expect(PastRunDurations([]).estimates() == defaults)
        let nodes = (1...5).map { node("w-\($0)", drain: 0, service: Double($0 * 100)) }
        #expect(PastRunDurations(Array(nodes.dropLast())).estimates() == defaults)
        let measured = PastRunDurations(nodes)
        #expect(measured.maintenanceCount == 5)
        #expect(measured.estimates().maintenance == EstimatedDurationRange(low: 100, high: 500))
        #expect(measured.estimates().round == defaults.round)
    }

    @Test func `the recovery estimate uses only nodes that had evictions`() {
        let nodes = (1...6).map { node("w-\($0)", drain: 0, service: 1, recovery: Double($0 - 1)) }
        #expect(PastRunDurations(nodes).estimates().recovery == EstimatedDurationRange(low: 1, high: 5))
        #expect(PastRunDurations(Array(nodes.dropLast())).estimates().recovery == defaults.recovery)
    }

    @Test func `the slowest and the quickest tenth do not count`() {
        let nodes = (0...20).map { node("w-\($0)", drain: Double(10 + $0), service: Double(100 + $0)) }
        let estimates = PastRunDurations(nodes).estimates()
        #expect(estimates.maintenance == EstimatedDurationRange(low: 102, high: 118))
        #expect(estimates.round == EstimatedDurationRange(low: 12, high: 28))
    }

    @Test func `a node that was measured twice has a range of its own`() {
        let nodes = [("w-1", 300.0), ("w-1", 360), ("w-2", 90)].map { node($0.0, drain: 5, service: $0.1) }
        let estimates = PastRunDurations(nodes).estimates()
        #expect(estimates.maintenanceByNode == ["w-1": EstimatedDurationRange(low: 300, high: 360)])
        #expect(estimates.maintenance == defaults.maintenance)
    }

    @Test func `the spread of a node's estimate comes from the measurements of all nodes`() {
        let nodes = ["w-1", "w-2", "w-3"].flatMap { name in [100, 200].map { node(name, drain: 5, service: $0) } }
        let range = EstimatedDurationRange(low: 150 * 0.5, high: 150 * 2)
        #expect(PastRunDurations(nodes).estimates().maintenanceByNode == ["w-1": range, "w-2": range, "w-3": range])
    }

    @Test func `a failed or unmaintained node gives no measurement`() {
        var nodes = [node("w-1", drain: 5, service: 300), node("w-2", drain: 5, service: 0)]
        nodes[0].state = .failed
        #expect(PastRunDurations(nodes).maintenanceCount == 0)
    }
}
