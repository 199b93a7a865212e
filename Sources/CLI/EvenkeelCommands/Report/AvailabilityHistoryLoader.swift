import Availability
import ClusterModel
import Foundation
import Monitoring
import Reporting
import Rollout
import Storage
import Support

/// Loads the availability history from the data that runs and `evenkeel watch` have recorded.
struct AvailabilityHistoryLoader: Sendable {
    private let location: JournalLocation
    private let now: Instant
    private let prometheus: PrometheusHistoryReader

    /// Creates the loader for the records at `location`.
    ///
    /// - Parameter prometheus: reads additional measurements from Prometheus.
    init(_ location: JournalLocation, now: Instant, prometheus: PrometheusHistoryReader = PrometheusHistoryReader()) {
        (self.location, self.now, self.prometheus) = (location, now, prometheus)
    }

    /// Loads the availability history of one run or of a period.
    ///
    /// - Parameters:
    ///   - run: a run's ID, `.some(nil)` for the last run, or nil to use `period`.
    ///   - lookingBack: how much history the SLOs need, counted back from the end of the period.
    func loadHistory(
        run: String??,
        in period: ReportPeriod?,
        zone: TimeZone,
        lookingBack: Duration?
    ) async throws -> (AvailabilityHistory, ReportPeriod) {
        let file = try location.file()
        let journal = FileManager.default.fileExists(atPath: file) ? try SQLiteJournal.openForReading(path: file) : nil
        var entries: [AvailabilityHistory.RunLoadedFromJournal] = []
        var period = period
        if let journal {
            let records = try await journal.runs()
            let hasProcess = RunLock.holderProcessID(journal: journal.file) != nil
            if let run {
                let record = try JournalLocation.pick(run, of: records, in: journal.file)
                var only = try await entry(record, journal)
                only.samples = try await journal.samples(of: record.id)
                only.isActive = hasProcess && record.id == records.first?.id
                period = ReportPeriod(only.interval(now: now), name: record.id, zone: zone)
            }
            for record in records { entries.append(try await entry(record, journal)) }
            if let period { try await addSamples(to: &entries, journal, in: horizon(of: period, lookingBack)) }
            for index in entries.indices { entries[index].isActive = hasProcess && index == 0 }
        }
        guard let period else { throw UserError("\(file): no run is recorded: name a period, as --last 30d") }
        var time = horizon(of: period, lookingBack)
        time.start = AvailabilityHistory.earliestRelevantInstant(of: entries, reachingTo: time.start, now: now)
        if let journal { try await addSamples(to: &entries, journal, in: time) }
        entries += try await manualDrains(beside: file, in: time)
        var watch = try await watchRecord(file, in: time)
        let name =
            entries.first?.run.cluster ?? location.clusterName
            ?? URL(fileURLWithPath: file)
            .deletingLastPathComponent().lastPathComponent
        let probes = try await probeRecords(
            in: TimeRange(from: period.interval.start, to: end(of: period)),
            beside: file
        )
        var history = AvailabilityHistory(cluster: name, watch: watch, probes: probes, runs: entries, now: now)
        if let journal {
            let rest = OutageTimeRangeFinder(journal: journal, journalPath: file, window: time, now: now)
            if try await rest.add(to: &entries, &watch, of: history.crossingOutages(of: time)) {
                history = AvailabilityHistory(cluster: name, watch: watch, probes: probes, runs: entries, now: now)
            }
        }
        if run != nil { history = history.showing(onlyRun: period.name) }
        history.missingRuns = try await journal?.deletedRunCount() ?? 0
        return (history, period)
    }

    /// Loads the health samples of the runs that overlap the interval `horizon`. The samples of other runs are not
    /// read.
    private func addSamples(
        to entries: inout [AvailabilityHistory.RunLoadedFromJournal],
        _ journal: SQLiteJournal,
        in horizon: TimeRange
    ) async throws {
        for (index, entry) in entries.enumerated() where entry.samples.isEmpty {
            if entry.interval(now: now).intersection(horizon) == nil { continue }
            entries[index].samples = try await journal.samples(of: entry.run.id)
        }
    }

    /// Loads the manual drains. Reports count them as maintenance, like runs.
    private func manualDrains(
        beside file: String,
        in time: TimeRange
    ) async throws -> [AvailabilityHistory.RunLoadedFromJournal] {
        let path = StateFolder.manualDrainJournalPath(beside: file)
        guard FileManager.default.fileExists(atPath: path) else { return [] }
        let journal = try SQLiteJournal.openForReading(path: path)
        var entries: [AvailabilityHistory.RunLoadedFromJournal] = []
        for record in try await journal.runs() {
            var drain = try await entry(record, journal)
            drain.isActive = false
            if VoluntaryDisruptions.impactInterval(of: drain.maintenanceInterval(now: now)).intersection(time) == nil {
                continue
            }
            drain.samples = try await journal.samples(of: record.id)
            entries.append(drain)
        }
        return entries
    }

    private func entry(
        _ record: RunMetadata,
        _ journal: SQLiteJournal
    ) async throws -> AvailabilityHistory.RunLoadedFromJournal {
        var entry = AvailabilityHistory.RunLoadedFromJournal(
            run: record,
            plan: try RunReportLoader.plan(of: record),
            events: try await journal.events(of: record.id),
            samples: []
        )
        entry.evictionRequests = try await journal.evictionRequests(of: record.id)
        return entry
    }

    private func end(of period: ReportPeriod) -> Instant { min(period.interval.end, now) }

    private func horizon(of period: ReportPeriod, _ back: Duration?) -> TimeRange {
        let end = end(of: period)
        return TimeRange(from: min(period.interval.start, end + (.zero - (back ?? .zero))), to: end)
    }

    private func probeRecords(in window: TimeRange, beside file: String) async throws -> [ProbeMeasurements] {
        let path = HealthObservationDatabase.path(beside: file)
        let active = try await HealthObservationDatabase.openForReading(path: path)?.probes(in: window) ?? []
        return active + (try await prometheus.records(in: window))
    }

    private func watchRecord(_ file: String, in window: TimeRange) async throws -> RecordedClusterHealth {
        let path = HealthObservationDatabase.path(beside: file)
        guard let observations = try HealthObservationDatabase.openForReading(path: path) else {
            return RecordedClusterHealth()
        }
        return try await observations.record(in: window)
    }
}
