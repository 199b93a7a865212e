import Availability
package import ClusterModel
import Foundation
package import PlanModel
package import Reporting
package import Rollout
package import Storage
import Support

/// Builds the report of a run from its journal.
package enum RunReportLoader {
    /// - Parameter runID: nil for the last run.
    package static func report(
        on runID: String?,
        at location: JournalLocation,
        _ inCluster: RunInCluster? = nil,
        in context: OperationContext
    ) async throws -> RunReportBuilder {
        if let inCluster {
            return try await report(
                on: inCluster.entry(),
                observationsBeside: tryOrLog { try location.file() },
                at: context.time.now
            )
        }
        let file = try location.file()
        let observationsPath = HealthObservationDatabase.path(beside: file)
        if !FileManager.default.fileExists(atPath: file), FileManager.default.fileExists(atPath: observationsPath) {
            throw CommandError(
                "\(observationsPath) contains no runs, only data from `evenkeel watch`: specify a period, as in `evenkeel report --last 30d`"
            )
        }
        let journal = try SQLiteJournal.openForReading(path: file)
        let runs = try await journal.runs()
        let record = try JournalLocation.pick(runID, of: runs, in: journal.file)
        return try await report(
            on: record,
            plan(of: record),
            from: journal,
            observationsBeside: file,
            at: context.time.now,
            isAtWork: record.id == runs.first?.id && RunLock.holderProcessID(journal: file) != nil
        )
    }

    /// Builds the report of a run from its events.
    ///
    /// - Parameter file: the journal's path, used to find the data of probes and `evenkeel watch`. Nil omits that data.
    package static func report(
        on record: RunMetadata,
        _ plan: Plan,
        from journal: SQLiteJournal,
        observationsBeside file: String? = nil,
        at now: Instant,
        isAtWork: Bool = true
    ) async throws -> RunReportBuilder {
        let events = try await journal.events(of: record.id)
        let samples = try await journal.samples(of: record.id)
        var entry = AvailabilityHistory.RunLoadedFromJournal(run: record, plan: plan, events: events, samples: samples)
        entry.isActive = isAtWork
        entry.evictionRequests = try await journal.evictionRequests(of: record.id)
        return try await report(on: entry, observationsBeside: file, at: now)
    }

    static func report(
        on entry: AvailabilityHistory.RunLoadedFromJournal,
        observationsBeside file: String?,
        at now: Instant
    ) async throws -> RunReportBuilder {
        var (watch, probes): (RecordedClusterHealth, [ProbeMeasurements]) = (RecordedClusterHealth(), [])
        if let file,
            let observations = try HealthObservationDatabase.openForReading(
                path: HealthObservationDatabase.path(beside: file)
            )
        {
            let interval = entry.timeline.interval(now: now)
            watch = try await observations.record(in: interval)
            probes = try await observations.probes(in: interval)
        }
        return RunReportBuilder(entry, watch: watch, probes: probes, now: now)
    }

    /// Decodes the plan of the run.
    package static func plan(of record: RunMetadata) throws -> Plan {
        try JSONDecoder().decode(PlanFile.self, from: Data(record.plan.utf8)).plan()
    }
}
