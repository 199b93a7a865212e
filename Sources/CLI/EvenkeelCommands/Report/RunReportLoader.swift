import Availability
import ClusterModel
import Foundation
import Planning
import Reporting
import Rollout
import Storage

/// Builds the report of a run from its journal.
enum RunReportLoader {
    /// Builds the report of a run from its events.
    ///
    /// - Parameter file: the journal's path, used to find the data of probes and `evenkeel watch`. Nil omits that data.
    static func report(
        on record: RunMetadata,
        _ plan: Plan,
        from journal: some RunJournal,
        observationsBeside file: String? = nil,
        at now: Instant,
        isAtWork: Bool = true
    ) async throws -> RunReportBuilder {
        let events = try await journal.events(of: record.id)
        let samples = try await journal.samples(of: record.id)
        var (watch, probes): (RecordedClusterHealth, [ProbeMeasurements]) = (RecordedClusterHealth(), [])
        var entry = AvailabilityHistory.RunLoadedFromJournal(run: record, plan: plan, events: events, samples: samples)
        entry.isActive = isAtWork
        entry.evictionRequests = try await journal.evictionRequests(of: record.id)
        if let file,
            let observations = try HealthObservationDatabase.openForReading(
                path: HealthObservationDatabase.path(beside: file)
            )
        {
            let interval = entry.interval(now: now)
            watch = try await observations.record(in: interval)
            probes = try await observations.probes(in: interval)
        }
        return RunReportBuilder(entry, watch: watch, probes: probes, now: now)
    }

    /// Decodes the plan of the run.
    static func plan(of record: RunMetadata) throws -> Plan {
        try JSONDecoder().decode(PlanFile.self, from: Data(record.plan.utf8)).plan()
    }
}
