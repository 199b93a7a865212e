import Availability
import ClusterModel
import Foundation
import Rollout
import TestSupport
import Testing

@testable import Reporting

/// Tests the part of the HTML and Markdown reports that a customer reads. `MonthByHandTests` derives the seconds.
struct CustomerPagesTests {
    enum Format: CaseIterable {
        case html, markdown

        /// The text that a reader sees.
        func text(of report: AvailabilityReport, in language: ReportLanguage = .en) -> String {
            if self == .markdown {
                return Document(report, language: language).markdown.replacing("**", with: "")
                    .replacing("\\", with: "")
            }
            let body = report.page(in: language).components(separatedBy: "<header>")[1].components(
                separatedBy: "<script"
            )[0]
            return body.replacing(/<\/?(?:span|data|wbr)(?: class="whole")?(?: translate="no")?>/, with: "")
                .replacing(/<[^>]*>/, with: " ").replacing("&#39;", with: "'").replacing(/\x{20}+/, with: " ")
        }

        func customerPart(of report: AvailabilityReport) -> String {
            text(of: report).components(separatedBy: "Technical appendix")[0]
        }
    }

    private static let summary = [
        "2026", "2026-10-01 00:00", "2026-11-01 00:00",
        // The time without data.
        "3 h",
        // Five incidents of 3,395 seconds, of which 2,460 are excluded.
        "5", "56 min 35 s", "41 min",
        // Below the target before exclusions: 1 - 1,980, 1,920 and 2,220 of 2,667,600 seconds.
        "99.925 %", "99.928 %", "99.916 %",
    ]

    /// Each line has the figure, its detail, its value after exclusions, and its value in September.
    private static let keyFigures = [
        ["99.872 %", "99 %", "99.964 %", "99.988 %"],  // 1 - 3,395 / 2,667,600, and 1 - 935 / 2,665,140
        ["56 min 35 s", "1 min 35 s", "15 min 35 s", "5 min"],
        ["5", "1", "4", "1"],
        ["11 min 19 s", "41 min", "3 min 54 s", "5 min"],  // 3,395 / 5, and 935 / 4
    ]

    /// Each line has the number of workloads, the target, the availability after and before exclusions, and the spent
    /// and the allowed downtime.
    private static let objectives = [
        ["3", "99.95 %", "99.990 %", "99.951 %", "12 min", "1 h 7 min"],  // 1 - 720 / 7,999,620 is 99.99099 %
        ["2", "99.95 %", "99.995 %", "99.916 %", "2 min", "22 min 18 s"],
        ["99.999 %", "99.996 %", "1 min 35 s", "27 s"],
    ]

    private static let calendar = [
        3: "1 min 35 s", 12: "41 min", 17: "3 h", 20: "9 min", 24: "1 min 30 s", 25: "1 min 30 s", 28: "2 min",
    ]

    private static let incidentsAndMaintenance = [
        ["2026-10-03 02:10", "1 min 35 s"], ["2026-10-12 12:14", "41 min", "30 min", "23 min", "35 min"],
        ["2026-10-20 15:00", "9 min"],
        ["2026-10-24 23:58", "3 min"], ["2026-10-28 09:00", "2 min"], ["2026-10-03 02:00", "3", "1 min 35 s"],
    ]

    @Test(arguments: Format.allCases) func `every figure for the customer equals the calculation by hand`(
        format: Format
    ) {
        var text = format.customerPart(of: MonthFixture.report)
        for name in ["SLA-2026-014", "OPS-1042", "OPS-1077", "2.4.1", "v1.36.2", "worker-1", "worker-2", "worker-3"] {
            #expect(text.contains(name), "\(name)")
            text = text.replacing(name, with: "")
        }
        let figure = /\d{4}-\d\d-\d\d \d\d:\d\d|[\d.]+ %|\d+ h(?: \d+ min)?|\d+ min(?: \d+ s)?|\d+ s\b|\d+/
        var expected = Self.summary
        for row in Self.keyFigures + Self.objectives { expected += row }
        for day in 1...31 { expected += ["\(day)", Self.calendar[day]].compactMap(\.self) }
        for row in Self.incidentsAndMaintenance { expected += row }
        // The definitions have the 30 d 21 h with data.
        #expect(text.matches(of: figure).map { String($0.output) } == expected + ["30", "21 h", "90 %"])
    }

    @Test(arguments: Format.allCases) func `the customer reads verdicts, causes and notes`(format: Format) {
        let text = format.customerPart(of: MonthFixture.report)
        let parts = [
            "Availability report, October 2026", "The target was missed for data/postgres. No data for",
            "The target was met for shop/*, payments/*, not counting outages excluded under the contract.",
            "average of 3 workloads",
            "lowest of 2 workloads",
            "Workloads that missed the target for shop/* when excluded downtime is also counted: shop/web",
            "Power cut in the customer's rack",
            "observed: Node down: worker-3", "Repeated crashes", "Unknown cause", "Upgrade to v1.36.2",
        ]
        for part in parts { #expect(text.contains(part), "\(part)") }
    }

    @Test(arguments: Format.allCases) func `run IDs and user names are only in the appendix`(format: Format) {
        let report = MonthFixture.report
        for name in ["run-20261002170000-3fa9c1", "root@vm", "Kim Minji", "20261012-031405"] {
            #expect(
                !format.customerPart(of: report).contains(name) && format.text(of: report).contains(name),
                "\(name)"
            )
        }
    }

    @Test(arguments: Format.allCases) func `an average that is met names the workloads that missed`(format: Format) {
        let report = MonthFixture.history(notes: []).report(
            on: MonthFixture.period,
            objectives: MonthFixture.objectives
        )
        let text = format.customerPart(of: report)
        #expect(
            text.contains("shop/* met the target on average, but shop/web") && text.contains(" did not.")
                && !text.contains("exclusions") && !text.contains("not counting outages excluded")
                && !text.contains("when excluded downtime")
        )
    }

    @Test(arguments: Format.allCases) func `a day with a minute of data shows no success`(format: Format) {
        let watch = RecordedClusterHealth([.web: .steps((0, 3, 3))]).seen(in: .seconds(0, 60))
        let id = ProbeID(workload: "", name: "control plane", source: "api", interval: .seconds(5))
        let api = ProbeMeasurements(id, sources: [[.up(0, 60)]])
        let report = AvailabilityReport(watch: watch, probes: [api], objectives: [PeriodFixture.objective])
        for text in [format.text(of: report), report.table] {
            #expect(text.contains("Not enough data to evaluate shop/*"))
            for success in ["100 %", "✓", "No workload was down", "no incident", "No incident", "stayed healthy"] {
                #expect(!text.contains(success), "\(success)")
            }
        }
    }

    @Test(arguments: Format.allCases) func `a period with all its data names the window that lacks data`(format: Format)
    {
        let watch = RecordedClusterHealth([.web: .steps((0, 3, 3))]).seen(in: .seconds(0, 60))
        let objective = WorkloadSLO("shop", 0.999, over: 86_400)
        let report = AvailabilityReport(watch: watch, probes: [], on: .seconds(0, 60), objectives: [objective])
        for text in [format.text(of: report), report.table] {
            #expect(text.contains("Not enough data to evaluate shop/*"))
            #expect(text.contains("The SLO window for shop/* starts on "))
        }
    }

    @Test(arguments: Format.allCases) func `a Korean report has no English but names`(format: Format) {
        let notes = MonthFixture.notes.map { note -> OutageNoteEntry in
            var note = note
            note.cause = "정전"
            return note
        }
        let period = MonthFixture.period
        let month = MonthFixture.history(notes: notes)
            .report(on: period, after: period.previous, objectives: MonthFixture.objectives)
        var halted = TestJournal(waves: [["worker-1", "worker-2"], ["worker-3"]], [0.2: .admission])
        halted.add([
            1: .cordoned(node: "worker-1"), 2: .nodeNotReady(node: "worker-3", message: nil, inMaintenance: false),
        ])
        halted.add([3: .skipped(node: "worker-2", because: .cordoned(by: nil))])
        halted.add([9: .halted(reason: "worker-1: not drained in 10 min")])
        halted.workload(.web, of: 2, [0: 2, 3: 0, 5: 2])
        let run = RunReportBuilder(halted.entry, now: TestJournal.at(10)).availabilityReport(in: .gmt)
        let names = """
            Hanbit Retail SLA seoul prod Asia Seoul GMT shop web api payments settlement gateway data postgres worker \
            registry example run fa root vm Kim Minji upgrade customer ops bastion Deployment StatefulSet Evenkeel \
            API PDB OPS JSON
            """
        let known = Set(names.split(separator: " "))
        for report in [month, run] {
            let words = format.text(of: report, in: .ko).matches(of: /[A-Za-z]{2,}/).map(\.output)
            #expect(Set(words).subtracting(known).isEmpty)
        }
    }

    @Test func `a file without the appendix has no run ID or user name, not even as data`() {
        let files = [
            Document(MonthFixture.report, language: .en, hasAppendix: false).html,
            Document(MonthFixture.report, language: .en, hasAppendix: false).markdown,
        ]
        for file in files {
            #expect(file.contains("OPS-1042"))
            for part in ["3fa9c1", "root@vm", "Technical appendix", "JSON"] { #expect(!file.contains(part), "\(part)") }
        }
    }

    @Test func `every reason of an outage has its Korean`() {
        for code in OutageReason.Code.allCases { #expect(TranslationCatalog.korean[.report][code.label] != nil) }
    }

    @Test(arguments: [(Orchestrator.swarm, "task"), (.ecs, "task"), (.compose, "container")])
    func `another orchestrator has its own words, and names stay as they are`(orchestrator: Orchestrator, pod: String) {
        var report = MonthFixture.report
        (report.orchestrator, report.cluster) = (orchestrator, "node-pod")
        for text in Format.allCases.map({ $0.text(of: report) }) + [report.table] {
            let rest = text.replacing("node-pod", with: "").lowercased()
            #expect(text.contains("node-pod") && rest.contains("host") && rest.contains(pod))
            for word in ["node", "pod", "workload"] { #expect(!rest.contains(word), "\(word)") }
        }
        let korean = Format.html.text(of: report, in: .ko)
        for word in ["노드", "파드", "워크로드"] { #expect(!korean.contains(word), "\(word)") }
    }

    @Test func `the text of a note cannot become Markdown`() {
        var notes = MonthFixture.notes
        notes[0].cause = "a | b\n# <OPS-12> *c* [d](e) $1"
        let report = MonthFixture.history(notes: notes).report(
            on: MonthFixture.period,
            objectives: MonthFixture.objectives
        )
        for language in ReportLanguage.allCases {
            let text = Document(report, language: language).markdown
            #expect(text.contains(##"| a \| b \# \<OPS-12\> \*c\* \[d\](e) \$1 ("##))
        }
    }

    @Test(arguments: [
        (0.999_499_9, 0.9995, "99.949 %"), (0.9995, 0.9995, "99.950 %"), (0.999_999_99, 0.99, "99.999 %"),
        (0.999_996, 0.999_995, "99.9996 %"), (1, 0.99, "100 %"), (0, 0.99, "0.000 %"),
    ])
    func `digits never turn a miss into a success, or a success into a miss`(
        share: Double,
        target: Double,
        text: String
    ) {
        #expect(ReportNumberFormatter.availability(share, target: target) == text)
    }

    @Test func `the manual shows the screen of this month`() throws {
        let screen = Document(MonthFixture.report, forTerminalOf: 80).text(width: 80, height: 24, color: false)
        #expect(try String(contentsOf: Project.file("docs/reports.md"), encoding: .utf8).contains(screen), "\(screen)")
    }

    @Test func `a terminal of 80 by 24 shows the verdict, the objectives and every incident of the month`() {
        let text = Document(MonthFixture.report, forTerminalOf: 80).text(width: 80, height: 24, color: false)
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        #expect(lines.count <= 24 && lines.allSatisfy { $0.count <= 80 }, "\(text)")
        #expect(text.contains("seoul-prod, 2026-10: The target was MISSED for data/postgres. No data for 3 h.\n"))
        #expect(text.contains("5 incidents (1 planned), 56 min 35 s down"))
        for incident in MonthFixture.report.incidents { #expect(text.contains("\n" + incident.id), "\(text)") }
    }

    @Test(arguments: [
        "8.order: has expired at 2026-10-01", "2 nodes done; w-3 was not done: was left out by kim",
        "r-1 has halted: w-3: step “패치”: exit status 1", "its entry has `paused: true`",
        "w-3 was not done: a/b has no controller: once evicted, it will not be recreated",
    ])
    func `a stored reason is translated into Korean`(reason: String) {
        let words = ReportLanguage.ko.localize(reason).matches(of: /[a-z]{3,}/).map(\.output)
        #expect(Set(words).isSubset(of: ["order", "kim"]))
    }
}
