import ClusterModel
import FoundationEssentials
import Reporting
import Rollout
import TestSupport
import Testing

struct ReportGoldenTests {
    @Test func `a new run, a running one, and a run without disruption match their golden files`() throws {
        try GoldenFile.expect(TestJournal().text(now: 1), is: "begun.txt")
        var running = Self.quietRun
        running.events = Array(running.events.prefix(4))
        try GoldenFile.expect(running.text(now: 33), is: "running.txt")
        try GoldenFile.expect(Self.quietRun.text(), is: "calm.txt")
    }

    @Test func `a run with disruptions matches its golden files in every format`() throws {
        try GoldenFile.expect(Self.disruptiveRun.text(), is: "disrupted.txt")
        try GoldenFile.expect(Self.disruptiveRun.text(color: true), is: "disrupted-color.txt")
        try GoldenFile.expect(Self.disruptiveRun.text(width: 64), is: "disrupted-narrow.txt")
        try GoldenFile.expect(json(Self.disruptiveRun.report()), is: "disrupted.json")
    }

    @Test(arguments: [16, 20, 24]) func `a halted run keeps its failed node on a small screen`(height: Int) {
        let report = RunReportBuilder(Self.disruptiveRun.entry, now: TestJournal.at(1000)).availabilityReport(in: .gmt)
        let lines = Document(report, forTerminalOf: 80).text(width: 80, height: height, color: false).split(
            separator: "\n"
        )
        #expect(lines.contains { $0.hasPrefix("worker-2 ") && $0.contains("FAILED") })
    }

    @Test func `a period report matches its golden files in every format`() throws {
        let report = PeriodFixture.whole
        try GoldenFile.expect(report.table, is: "period.txt")
        try GoldenFile.expect(CSVReportRenderer.render(report), is: "period.csv")
        try GoldenFile.expect(OpenMetricsReportRenderer.render(report), is: "period.prom")
        try GoldenFile.expect(json(report), is: "period.json")
        try GoldenFile.expect(report.page(in: .en), is: "period.en.html")
        try GoldenFile.expect(report.page(in: .ko), is: "period.ko.html")
    }

    @Test func `a month matches its golden files`() throws {
        let report = MonthFixture.report
        try GoldenFile.expect(
            Document(report, forTerminalOf: 80).text(width: 80, height: 24, color: false),
            is: "month.txt"
        )
        try GoldenFile.expect(Document(report, language: .en).markdown, is: "month.md")
        try GoldenFile.expect(Document(report, language: .en, hasAppendix: false).html, is: "month.en.html")
        try GoldenFile.expect(report.page(in: .ko), is: "month.ko.html")
    }

    private func json(_ report: some Encodable) throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        return String(decoding: try encoder.encode(report), as: UTF8.self) + "\n"
    }

    static var quietRun: TestJournal {
        var journal = TestJournal(waves: [["worker-1"], ["worker-2"]], [0.2: .admission])
        journal.workload(.web, of: 3, [0: 3])
        journal.workload(.database, of: 2, [0: 2])
        journal.budget(.web, over: [.web], of: 2, [0: 3])
        journal.addMaintenance("worker-1", from: 1)
        journal.add([44: .waveEnd, 44.4: .waveAdmitted(wave: 2, healthy: [])])
        journal.addMaintenance("worker-2", from: 45)
        journal.add([91.6: .waveFinished(wave: 2), 91.7: .finished])
        return journal
    }

    static var disruptiveRun: TestJournal {
        let first = "worker-1.rack-3.example.internal"
        var journal = TestJournal(waves: [[first], ["worker-2", "worker-3"]], [0.2: .admission])
        journal.workload(.web, of: 3, [0: 3, 80: nil, 83: 3])
        journal.workload(.database, of: 1, [0: 1, 4: 0, 16.25: 1])
        for name in ["mail", "cache"] { journal.workload(.deployment(name, in: "team-b"), of: 2, [0: 2]) }
        journal.budget(.web, over: [.web], of: 2, [0: 3, 4: 1, 4.4: 2])
        journal.add([2: .refusal(of: "a", from: first)])
        journal.add([3: .eviction(of: "a", from: first), 3: .eviction(of: "db-0", from: first)])
        journal.addMaintenance(first, from: 1)
        journal.add([44: .waveEnd, 44.4: .waveAdmitted(wave: 2, healthy: [])])
        journal.add([45: .cordoned(node: "worker-2"), 60: .drained(node: "worker-2")])
        let report = PlaybookStepResult(name: "kernel", outcome: .failed, attempts: 3, failure: "exit 1")
        journal.add([190: .stepFinished(node: "worker-2", step: 0, report: report)])
        journal.add([190: .nodeFailed(node: "worker-2", phase: .inMaintenance, reason: "step kernel failed: exit 1")])
        journal.add([191: .halted(reason: "worker-2: step kernel failed: exit 1")])
        return journal
    }
}
