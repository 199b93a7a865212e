import Availability
import Storage
import Testing

struct ProbeStorageTests {
    private let site = TemporaryStateFolder()
    private static let id = ProbeID(workload: "shop/web", name: "port", source: "tcp", interval: .milliseconds(500))
    private static let window = between(0, 1000)

    private func span(_ start: Int64, _ end: Int64, _ isUp: Bool, lead: Int64 = 0) -> ProbeStatusPeriod {
        ProbeStatusPeriod(start: at(start), end: at(end), isUp: isUp, sinceLastSuccess: .seconds(lead))
    }

    private func resultCounts(_ start: Int64, good: Int, failed: Int = 0) -> ProbeResultCounts {
        var looks = ProbeResultCounts(start: at(start))
        for index in 0..<good { looks.count(.good(.milliseconds(index + 1))) }
        for _ in 0..<failed { looks.count(.failed) }
        return looks
    }

    private func filled() async throws -> HealthObservationDatabase {
        let file = try site.observations()
        let first = try await file.beginProbe(Self.id, at: at(0))
        try await file.extendProbe(
            first,
            with: [span(0, 10, true)],
            resultCounts: resultCounts(0, good: 20),
            until: at(10)
        )
        let spans = [span(0, 12, true), span(12, 15, false, lead: 1)]
        try await file.extendProbe(
            first,
            with: spans,
            resultCounts: resultCounts(0, good: 24, failed: 6),
            until: at(15)
        )
        let second = try await file.beginProbe(Self.id, at: at(300))
        try await file.extendProbe(
            second,
            with: [span(300, 400, true)],
            resultCounts: resultCounts(300, good: 200),
            until: at(400)
        )
        try await file.record(labels: [
            JournalExamples.web: ["app": "web", "tier": "gold"], JournalExamples.database: [:],
        ])
        return file
    }

    @Test func `probe results are read with their gaps, and a span that was written twice counts once`() async throws {
        let file = try await filled()
        let record = try #require(try await file.probes(in: Self.window).first)
        #expect(record.id == Self.id)
        #expect(record.timeline.observedPeriods(in: Self.window).duration == .seconds(115))
        let outages = record.timeline.outages(in: Self.window)
        #expect(outages.map(\.downtime) == [.seconds(3)])
        #expect(record.maxPossibleDowntime(outages) == .seconds(4))
        #expect(record.counts?.good == 224 && record.counts?.failed == 6)
        #expect(record.counts?.latency.longest == .milliseconds(200))
        #expect(
            try await file.labels() == [
                JournalExamples.web: ["app": "web", "tier": "gold"], JournalExamples.database: [:],
            ]
        )
    }

    @Test func `a period that starts in a probe's gap includes that gap`() async throws {
        let file = try await filled()
        let late = between(200, 400)
        let timeline = try #require(try await file.probes(in: late).first?.timeline)
        #expect(timeline.observationGaps(in: late).duration == .seconds(100))
        #expect(try await file.probes(in: between(200, 250)).isEmpty)
    }

    @Test func `an outage that extends beyond the period is known to have ended`() async throws {
        let file = try site.observations()
        let probe = try await file.beginProbe(Self.id, at: at(0))
        let spans = [span(0, 12, true), span(12, 30, false), span(30, 40, true)]
        try await file.extendProbe(probe, with: spans, resultCounts: resultCounts(0, good: 1), until: at(40))
        let early = between(0, 20)
        let outage = try #require(try await file.probes(in: early).first?.timeline.outages(in: early).first)
        #expect(outage.downtime == .seconds(8) && outage.isOver)
    }

    @Test func `an exported history includes the probes, and a second import changes nothing`() async throws {
        let (file, elsewhere) = (try await filled(), TemporaryStateFolder())
        for _ in 0..<2 {
            try await elsewhere.importHistory(export(nil, file).0)
            #expect(try await elsewhere.observations().probes(in: Self.window) == file.probes(in: Self.window))
            #expect(try await elsewhere.observations().labels() == file.labels())
        }
    }

    @Test func `deleting old observations also deletes old probe results`() async throws {
        let file = try await filled()
        try await file.deleteObservations(before: at(200))
        let record = try #require(try await file.probes(in: Self.window).first)
        #expect(record.timeline.observedPeriods(in: Self.window).duration == .seconds(100))
        #expect(record.counts?.good == 200)
    }

    @Test func `a file from before there were probes is read, and has none`() async throws {
        let old = try site.observations()
        _ = try await old.beginSpan([], at: at(0))
        try old.close()
        let drops = "DROP TABLE probe_spans; DROP TABLE probe_looks; DROP TABLE probes; DROP TABLE labels;"
        try site.execute(drops + "DELETE FROM grdb_migrations WHERE identifier LIKE '2 %'", in: site.observationsFile)
        let file = try #require(try HealthObservationDatabase.openForReading(path: site.observationsFile))
        #expect(try await file.probes(in: Self.window).isEmpty)
        #expect(try await file.labels().isEmpty)
        try file.close()
        // Opening the file for writing migrates it.
        #expect(try await filled().probes(in: Self.window).count == 1)
    }
}
