import Availability
package import ClusterModel
package import Foundation
package import Monitoring
package import Reporting
import Rollout
import Storage
import Support

/// Loads the availability history from the data that runs and `evenkeel watch` have recorded.
package struct AvailabilityHistoryLoader: Sendable {
    private let location: JournalLocation
    private let now: Instant
    private let prometheus: PrometheusHistoryReader

    /// Creates the loader for the records at `location`.
    ///
    /// - Parameter prometheus: reads additional measurements from Prometheus.
    package init(
        _ location: JournalLocation,
        now: Instant,
        prometheus: PrometheusHistoryReader = PrometheusHistoryReader()
    ) {
        (self.location, self.now, self.prometheus) = (location, now, prometheus)
    }

    /// Loads the availability history of one run or of a period.
    ///
    /// - Parameters:
    ///   - run: a run's ID, `.some(nil)` for the last run, or nil to use `period`.
    ///   - lookingBack: how much history the SLOs need, counted back from the end of the period.
    ///   - withAllRuns: also reads the runs that cannot change a report on the period.
    package func loadHistory(
        run: String??,
        in period: ReportPeriod?,
        zone: TimeZone,
        lookingBack: Duration?,
        withAllRuns: Bool = false
    ) async throws -> (AvailabilityHistory, ReportPeriod) {
        let file = try location.file()
        var recorded = try await RecordedRunSelection(beside: file, now: now)
        var period = period
        if let run, recorded.journal != nil { period = try await self.period(of: run, among: recorded, zone, file) }
        guard let period else { throw UserError("no run is recorded in \(file): specify a period, such as --last 30d") }
        var time = horizon(of: period, lookingBack)
        let work = recorded.runs.map(\.outline.time)
        time.start = AvailabilityHistory.earliestRelevantInstant(ofWork: work, reachingTo: time.start)
        var entries = try await recorded.entries(for: time, includingAll: withAllRuns)
        let own = Set(recorded.candidates.map(\.outline.id))
        entries += try RunInCluster.saved(beside: file, since: time.start, now: now).filter { !own.contains($0.id) }.map
        { try $0.entry() }
        let observations = try HealthObservationDatabase.openForReading(
            path: HealthObservationDatabase.path(beside: file)
        )
        var watch = try await observations?.record(in: time) ?? RecordedClusterHealth()
        let name =
            recorded.candidates.first?.outline.cluster ?? location.clusterName
            ?? URL(fileURLWithPath: file).deletingLastPathComponent().lastPathComponent
        let window = TimeRange(from: period.interval.start, to: end(of: period))
        let queried = try await prometheus.records(in: window)
        let probes = (try await observations?.probes(in: window) ?? []) + queried
        let probeHistory = (try await observations?.probes(in: time, withCounts: false) ?? []) + queried
        func combined(
            _ watch: RecordedClusterHealth,
            _ runs: [AvailabilityHistory.RunLoadedFromJournal]
        )
            -> AvailabilityHistory
        {
            AvailabilityHistory(
                cluster: name,
                watch: watch,
                probes: probes,
                probeHistory: probeHistory,
                runs: runs,
                now: now
            )
        }
        var history = combined(watch, entries)
        if recorded.journal != nil {
            let rest = OutageTimeRangeFinder(runs: recorded.runs, observations: observations, window: time)
            if try await rest.add(to: &entries, &watch, of: history.crossingOutages(of: time)) {
                history = combined(watch, entries)
            }
        }
        if run != nil { history = history.showing(onlyRun: period.name) }
        history.madeBy = ProgramVersion.version
        history.missingRuns = try await recorded.journal?.deletedRunCount() ?? 0
        return (history, period)
    }

    /// Returns the time of the run with this ID, or of the last run.
    private func period(
        of id: String?,
        among recorded: RecordedRunSelection,
        _ zone: TimeZone,
        _ file: String
    ) async throws -> ReportPeriod {
        guard let run = recorded.runs.first(where: { id == nil || $0.outline.id == id }) else {
            throw JournalLocation.noSuchRun(among: recorded.runs.map(\.outline.id), in: file)
        }
        return ReportPeriod(
            try await run.entryWithSamples().timeline.interval(now: now),
            name: run.outline.id,
            zone: zone
        )
    }

    private func end(of period: ReportPeriod) -> Instant { min(period.interval.end, now) }

    private func horizon(of period: ReportPeriod, _ back: Duration?) -> TimeRange {
        let end = end(of: period)
        return TimeRange(from: min(period.interval.start, end + (.zero - (back ?? .zero))), to: end)
    }
}
