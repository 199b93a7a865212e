import Availability
import ClusterModel
import Reporting
import Rollout
import Storage

/// An outage can start before a report's period, or end after it. This type loads health data from outside the period,
/// to find that start or end.
struct OutageTimeRangeFinder {
    let journal: SQLiteJournal
    let journalPath: String
    let window: TimeRange
    let now: Instant

    /// Loads health data from before and after the report's period. This data shows the full length of outages that
    /// cross the period's start or end.
    ///
    /// - Returns: false if no workload has such an outage.
    func add(
        to entries: inout [AvailabilityHistory.RunLoadedFromJournal],
        _ watch: inout RecordedClusterHealth,
        of workloads: (start: Set<WorkloadID>, end: Set<WorkloadID>)
    ) async throws -> Bool {
        let all = workloads.start.union(workloads.end)
        if all.isEmpty { return false }
        let observations = try HealthObservationDatabase.openForReading(
            path: HealthObservationDatabase.path(beside: journalPath)
        )
        let seen = try await observations?.history(of: all) ?? [:]
        watch.workloads.merge(seen) { $1 }
        let runs = entries.indices.filter { entries[$0].samples.isEmpty }.map { index in
            (index: index, time: entries[index].interval(now: now))
        }.sorted { $0.time.start < $1.time.start }
        let earlier = runs.filter { $0.time.end <= window.start }.map(\.index)
        let later = runs.filter { $0.time.start >= window.end }.map(\.index)
        try await addSamples(of: workloads.start, to: &entries, earlier.reversed())
        try await addSamples(of: workloads.end, to: &entries, later)
        return true
    }

    /// Searches `runs` in order for the start or end of an outage, and loads their health samples. The search ends once
    /// each workload has been seen up.
    private func addSamples(
        of workloads: Set<WorkloadID>,
        to entries: inout [AvailabilityHistory.RunLoadedFromJournal],
        _ runs: [Int]
    ) async throws {
        var sought = workloads
        for index in runs {
            if sought.isEmpty { return }
            let samples = try await journal.samples(of: entries[index].run.id, about: sought)
            entries[index].samples = samples
            for sample in samples where sample.observed && (sample.healthy > 0 || sample.wanted == 0) {
                if case .workload(let id) = sample.subject { sought.remove(id) }
            }
        }
    }
}
