import FoundationEssentials
import Reporting
import Rollout
import TestSupport
import Testing

struct ReportGoldenTests {
    @Test func `a run that has only begun, one that goes on, and a night that nobody felt`() throws {
        try GoldenFile.expect(TestJournal().text(now: 1), is: "begun.txt")
        var running = Self.calm
        running.events = Array(running.events.prefix(4))
        try GoldenFile.expect(running.text(now: 33), is: "running.txt")
        try GoldenFile.expect(Self.calm.text(), is: "calm.txt")
    }

    @Test func `a night that somebody felt, in each form`() throws {
        try GoldenFile.expect(Self.felt.text(), is: "felt.txt")
        try GoldenFile.expect(Self.felt.text(color: true), is: "felt-color.txt")
        try GoldenFile.expect(Self.felt.text(width: 64), is: "felt-narrow.txt")
        try GoldenFile.expect(json(Self.felt.report()), is: "felt.json")
    }

    @Test func `a period, in each form`() throws {
        let report = PeriodFixture.whole
        try GoldenFile.expect(report.table, is: "period.txt")
        try GoldenFile.expect(PeriodCSVRenderer.render(report), is: "period.csv")
        try GoldenFile.expect(PeriodMetricsRenderer.render(report), is: "period.prom")
        try GoldenFile.expect(json(report), is: "period.json")
        try GoldenFile.expect(report.page(in: .en), is: "period.en.html")
        try GoldenFile.expect(report.page(in: .ko), is: "period.ko.html")
    }

    private func json(_ report: some Encodable) throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        return String(decoding: try encoder.encode(report), as: UTF8.self) + "\n"
    }

    static var calm: TestJournal {
        var story = TestJournal(waves: [["worker-1"], ["worker-2"]], [0.2: .admission])
        story.workload(.web, of: 3, [0: 3])
        story.workload(.database, of: 2, [0: 2])
        story.budget(.web, over: [.web], of: 2, [0: 3])
        story.service("worker-1", from: 1)
        story.add([44: .waveEnd, 44.4: .waveAdmitted(wave: 2, healthy: [])])
        story.service("worker-2", from: 45)
        story.add([91.6: .waveFinished(wave: 2), 91.7: .finished])
        return story
    }

    static var felt: TestJournal {
        let first = "worker-1.rack-3.example.internal"
        var story = TestJournal(waves: [[first], ["worker-2", "worker-3"]], [0.2: .admission])
        story.workload(.web, of: 3, [0: 3, 80: nil, 83: 3])
        story.workload(.database, of: 1, [0: 1, 4: 0, 16.25: 1])
        for name in ["mail", "cache"] { story.workload(.deployment(name, in: "team-b"), of: 2, [0: 2]) }
        story.budget(.web, over: [.web], of: 2, [0: 3, 4: 1, 4.4: 2])
        story.add([2: .refusal(of: "a", from: first)])
        story.add([3: .eviction(of: "a", from: first), 3: .eviction(of: "db-0", from: first)])
        story.service(first, from: 1)
        story.add([44: .waveEnd, 44.4: .waveAdmitted(wave: 2, healthy: [])])
        story.add([45: .cordoned(node: "worker-2"), 60: .drained(node: "worker-2")])
        let report = StepReport(name: "kernel", outcome: .failed, attempts: 3, failure: "exit 1")
        story.add([190: .stepFinished(node: "worker-2", step: 0, report: report)])
        story.add([190: .nodeFailed(node: "worker-2", phase: .servicing, reason: "step kernel failed: exit 1")])
        story.add([191: .halted(reason: "worker-2: step kernel failed: exit 1")])
        return story
    }
}
