import Availability
import ClusterModel
import Storage
import Testing

struct ObservationDatabaseTests {
    private let site = TemporaryStateFolder()
    private static let web = JournalExamples.web
    private static let window = between(0, 1000)

    private static func seen(_ second: Int64, _ healthy: Int) -> HealthObservation {
        HealthObservation(at: at(second), subject: .workload(web), healthy: healthy, wanted: 3)
    }

    private static let budget = BudgetID(namespace: "shop", name: "web")

    private func filled() async throws -> HealthObservationDatabase {
        func node(_ second: Int64, ready: Int) -> HealthObservation {
            HealthObservation(at: at(second), subject: .node("n-1"), healthy: ready, wanted: 1, zone: "a")
        }
        let (file, selected) = (try site.observations(), [JournalExamples.database, Self.web])
        let budget = HealthObservation(
            at: at(0),
            subject: .budget(Self.budget),
            healthy: 3,
            wanted: 2,
            workloads: selected
        )
        let first = try await file.beginSpan([Self.seen(0, 3), node(0, ready: 1), budget], at: at(0))
        try await file.extendSpan(first, with: [Self.seen(10, 0), Self.seen(40, 3)], until: at(100))
        let second = try await file.beginSpan([node(300, ready: 0)], at: at(300))
        try await file.extendSpan(second, with: [], until: at(400))
        return file
    }

    @Test func `observations are read back with their gaps`() async throws {
        let file = try await filled()
        let record = try await file.record(in: Self.window)
        #expect(record.observedPeriods.map(\.duration) == [.seconds(100), .seconds(100)])
        let timeline = try #require(record.workloads[Self.web])
        #expect(timeline.downPeriods(in: Self.window).duration == .seconds(30))
        #expect(timeline.observedPeriods(in: Self.window).duration == .seconds(200))
        #expect(record.nodes["n-1"]?.downPeriods(in: Self.window).duration == .seconds(100))
        #expect(record.zones == ["n-1": "a"])
        #expect(record.workloadsByPDB[Self.budget] == [JournalExamples.database, Self.web])
    }

    @Test func `the file lists the spans that end after a given time`() async throws {
        let file = try await filled()
        let later = try await file.spans(endingAfter: at(200))
        #expect(later.map(\.start) == [at(300)])
        #expect(later.allSatisfy { $0.end > at(400) }, "something may have been seen at its very end")
        #expect(try await file.spans(endingAfter: at(400)).isEmpty)
    }

    @Test func `a later period starts with the last known state, or with a gap`() async throws {
        let file = try await filled()
        let late = between(350, 1000)
        let record = try await file.record(in: late)
        #expect(record.nodes["n-1"]?.downPeriods(in: late).duration == .seconds(50))
        #expect(record.workloads[Self.web]?.observedPeriods(in: late).duration == .seconds(50))
        let fromGap = between(200, 400)
        let web = try #require(try await file.record(in: fromGap).workloads[Self.web])
        #expect(web.observationGaps(in: fromGap).duration == .seconds(100))
        #expect(web.observedPeriods(in: fromGap).duration == .seconds(100))
    }

    @Test func `an outage that extends beyond the period is known in full`() async throws {
        let file = try site.observations()
        let first = try await file.beginSpan([Self.seen(0, 3)], at: at(0))
        try await file.extendSpan(first, with: [Self.seen(100, 0)], until: at(150))
        let second = try await file.beginSpan([], at: at(200))
        try await file.extendSpan(second, with: [Self.seen(300, 3)], until: at(400))
        let early = between(0, 250)
        let begun = try #require(try await file.record(in: early).workloads[Self.web]?.outages(in: early).first)
        #expect(begun.downtime == .seconds(100) && begun.isOver && begun.repairTime == nil)
        let late = between(250, 1000)
        let ended = try #require(try await file.record(in: late).workloads[Self.web]?.outages(in: late).first)
        #expect(ended.downtime == .seconds(50) && ended.repairTime == .seconds(150))
    }

    @Test func `a node that was deleted before the period counts as down until it returns`() async throws {
        let file = try site.observations()
        let seen = [(0, 1), (100, 0), (400, 1)].map { second, there in
            HealthObservation(at: at(second), subject: .node("n-1"), healthy: there, wanted: there)
        }
        let span = try await file.beginSpan(seen, at: at(0))
        try await file.extendSpan(span, with: [], until: at(1000))
        let late = between(300, 1000)
        #expect(try await file.record(in: late).nodes["n-1"]?.downPeriods(in: late).duration == .seconds(100))
    }

    @Test func `another process continues from the latest observation of each subject`() async throws {
        _ = try await filled()
        let latest = try await site.observations().latest()
        #expect(Set(latest.map(\.at)) == [at(0), at(40), at(300)])
        #expect(latest.first { $0.subject == .node("n-1") }?.zone == "a")
    }

    @Test func `deleting old observations keeps the state that is still current`() async throws {
        let file = try await filled()
        try await file.deleteObservations(before: at(50))
        let record = try await file.record(in: Self.window)
        #expect(record.workloads[Self.web]?.downPeriods(in: Self.window).isEmpty == true)
        #expect(record.workloads[Self.web]?.observedPeriods(in: Self.window).duration == .seconds(150))
        #expect(record.nodes["n-1"]?.downPeriods(in: Self.window).duration == .seconds(100))
    }

    @Test func `a missing file gives nil, and a run journal is rejected as the wrong kind of file`() throws {
        #expect(try HealthObservationDatabase.openForReading(path: site.observationsFile) == nil)
        try site.open().close()
        #expect(throws: HistoryDatabaseError.foreignFile(file: site.file)) {
            try HealthObservationDatabase.openForReading(path: site.file)
        }
    }

    @Test func `an exported history can be imported elsewhere, and a second import changes nothing`() async throws {
        let (journal, seen, elsewhere) = (try await site.begun(), try await filled(), TemporaryStateFolder())
        for effect in JournalExamples.effects { try await journal.intend(effect) }
        for event in JournalExamples.events + JournalExamples.taskEvents { try await journal.record(event, second: 2) }
        try await journal.recordSamples(JournalExamples.samples, run: "r-1")
        let (lines, counts) = try await export(journal, seen)
        #expect(counts.runs == 1 && counts.samples == 4 && counts.observations == 6)
        for _ in 0..<2 {
            #expect(try await elsewhere.importHistory(lines) == counts)
            let other = try elsewhere.open()
            #expect(try await other.runs() == [JournalExamples.run])
            #expect(try await other.events(of: "r-1") == journal.events(of: "r-1"))
            #expect(try await other.intents(of: "r-1") == journal.intents(of: "r-1"))
            #expect(try await other.samples(of: "r-1") == JournalExamples.samples)
            #expect(try await elsewhere.observations().record(in: Self.window) == seen.record(in: Self.window))
        }
    }

    private static func head(_ version: Int) -> String { #"{"type":"evenkeel-history","version":\#(version)}"# }

    /// Returns the exported history of one workload from one machine: the spans, then the observations.
    private static func lines(_ spans: [(Int64, Int64)], _ rows: [(Int64, Int)]) -> [String] {
        var lines = [head(4)]
        lines += spans.map { #"{"type":"span","at":\#(at($0.0).milliseconds),"ended":\#(at($0.1).milliseconds)}"# }
        if !rows.isEmpty { lines.append(#"{"type":"subject","kind":"workload","name":"\#(web)","workloads":""}"#) }
        lines += rows.map { #"{"type":"observation","at":\#(at($0.0).milliseconds),"healthy":\#($0.1),"wanted":3}"# }
        return lines + [#"{"type":"end"}"#]
    }

    /// Imports these histories on a new machine, and returns the periods in which the workload was down.
    private func down(after histories: [String]...) async throws -> [TimeRange]? {
        let site = TemporaryStateFolder()
        for lines in histories { try await site.importHistory(lines) }
        return try await site.observations().record(in: Self.window).workloads[Self.web]?.downPeriods(in: Self.window)
    }

    private static let pairs: [([String], [String], [TimeRange])] = [
        // The first machine saw the outage while the second was off. The second later found the workload healthy.
        (lines([(0, 100)], [(0, 3), (90, 0)]), lines([(0, 80), (120, 900)], [(0, 3)]), [between(90, 100)]),
        // One machine finds the workload down again, after the other saw it healthy in between.
        (
            lines([(0, 100)], [(0, 3), (50, 0), (60, 3)]), lines([(0, 55), (200, 300)], [(0, 3), (50, 0)]),
            [between(50, 60), between(200, 300)]
        ),
        (
            lines([(100, 110), (300, 310)], [(100, 3)]), lines([(0, 10), (200, 210)], [(0, 0)]),
            [between(0, 10), between(200, 210)]
        ),
        // Both machines saw the same outage. The second saw it one second later, and pod by pod.
        (
            lines([(0, 100)], [(0, 3), (50, 0), (60, 3)]), lines([(1, 100)], [(1, 3), (51, 1), (52, 0), (61, 3)]),
            [between(50, 60)]
        ),
    ]

    @Test(arguments: pairs)
    func `two histories merge to the same result in any order`(
        one: [String],
        other: [String],
        both: [TimeRange]
    ) async throws {
        #expect(try await down(after: one, other) == both)
        #expect(try await down(after: other, one) == both)
        #expect(try await down(after: one, other, one, other) == both)
    }

    @Test func `a workload that another machine no longer observes counts as deleted`() async throws {
        let (seen, empty) = (Self.lines([(0, 100)], [(0, 0)]), Self.lines([(200, 900)], []))
        #expect(try await down(after: seen, empty) == [between(0, 100)])
    }

    private static let invalidImports: [([String], HistoryImportExport.ImportError)] = [
        ([], .noHistory), (["{}"], .noHistory), (["not JSON"], .noHistory), ([head(9)], .newer(version: 9)),
        ([head(1), #"{"type":"span","at":1}"#], .badLine(2)), ([head(1), "{"], .badLine(2)),
        ([head(1), #"{"type":"observation","at":1}"#], .badLine(2)),
        ([head(3), #"{"body":"{}","run":"r","sequence":1,"type":"event"}"#], .badLine(2)),
        ([head(3), #"{"at":1,"ended":2,"type":"span"}"#], .truncated(after: 2)),
    ]

    @Test(arguments: invalidImports)
    func `lines that are not a valid history are rejected`(
        lines: [String],
        error: HistoryImportExport.ImportError
    ) async {
        await #expect(throws: error) { try await site.importHistory(lines) }
    }
}

func between(_ start: Int64, _ end: Int64) -> TimeRange { TimeRange(from: at(start), to: at(end)) }
