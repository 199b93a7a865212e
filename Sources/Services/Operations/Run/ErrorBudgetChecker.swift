import Availability
import ClusterModel
package import Config
import Monitoring
import Reporting
import Rollout
import Storage
package import Support

/// Checks the burn rate of the SLOs' error budgets, so that a run can wait while it is too high.
package struct ErrorBudgetChecker: BurnRateChecker {
    private let objectives: [SLOSettings]
    private let file: String
    private let time: any WallClock

    /// Creates the burn rate check for these availability objectives (SLOs).
    ///
    /// - Parameter file: the path of the cluster's journal.
    package init(objectives: [SLOSettings], file: String, time: some WallClock) {
        (self.objectives, self.file, self.time) = (objectives, file, time)
    }

    func failureReason(
        objective name: String,
        below limit: Double,
        over length: Duration,
        in cluster: Cluster?
    ) async throws -> String? {
        guard let settings = objectives.first(where: { $0.name == name }) else {
            return "it refers to SLO \(name), which is no longer in the config; restore that SLO"
        }
        let objective = WorkloadSLO(settings, labels: cluster?.labelsOfWorkloads ?? [:])
        guard let burn = try await loadHistory(over: length).recentBurnRate(of: objective, over: length) else {
            return "no workload covered by SLO \(name) was observed in the last \(DurationSyntax.format(length))"
        }
        return burn.warningIfAtLeast(limit) ?? burn.lackOfData
    }

    /// Loads the availability history of the period that ends now and lasts `length`. Reads only the runs that might
    /// overlap this period.
    private func loadHistory(over length: Duration) async throws -> AvailabilityHistory {
        let now = time.now
        let window = TimeRange(from: now + (.zero - length), to: now)
        let journal = try SQLiteJournal.openForReading(path: file)
        let recorded = try await journal.runs()
        let runs = recorded.sorted { $0.startedAt > $1.startedAt }
        let earlier = runs.first { $0.startedAt < window.start }
        var entries: [AvailabilityHistory.RunLoadedFromJournal] = []
        for run in runs where run.startedAt >= window.start || run.id == earlier?.id {
            var entry = AvailabilityHistory.RunLoadedFromJournal(
                run: run,
                plan: try RunReportLoader.plan(of: run),
                events: try await journal.events(of: run.id),
                samples: try await journal.samples(of: run.id)
            )
            entry.isActive = run.id == recorded.first?.id
            entry.evictionRequests = try await journal.evictionRequests(of: run.id)
            entries.append(entry)
        }
        let observations = try HealthObservationDatabase.openForReading(
            path: HealthObservationDatabase.path(beside: file)
        )
        let start = AvailabilityHistory.earliestRelevantInstant(of: entries, reachingTo: window.start, now: now)
        let watch = try await observations?.record(in: TimeRange(from: start, to: now)) ?? RecordedClusterHealth()
        let probes = try await observations?.probes(in: window, withCounts: false) ?? []
        return AvailabilityHistory(
            cluster: runs.first?.cluster ?? "",
            watch: watch,
            probes: probes,
            runs: entries,
            now: now
        )
    }
}
