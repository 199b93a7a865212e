import Availability
import ClusterModel
import Reporting
import Rollout
import Storage

/// An outage can start before a report's period, or end after it. This type loads health data from outside the period,
/// to find that start or end.
struct OutageTimeRangeFinder {
    let runs: [RecordedRunSelection.Candidate]
    let observations: HealthObservationDatabase?
    let window: TimeRange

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
        let seen = try await observations?.history(of: all, around: window) ?? [:]
        watch.workloads.merge(seen) { $1 }
        let reach = window.surroundings
        let near = runs.filter { $0.outline.time.end > reach.start && $0.outline.time.start < reach.end }
            .sorted { $0.outline.time.start < $1.outline.time.start }
        let earlier = near.filter { $0.outline.time.end <= window.start }
        try await addSamples(of: workloads.start, to: &entries, earlier.reversed())
        try await addSamples(of: workloads.end, to: &entries, near.filter { $0.outline.time.start >= window.end })
        return true
    }

    /// Searches `runs` in order for the start or end of an outage, and loads their health samples. The search ends once
    /// each workload has been seen up.
    private func addSamples(
        of workloads: Set<WorkloadID>,
        to entries: inout [AvailabilityHistory.RunLoadedFromJournal],
        _ runs: [RecordedRunSelection.Candidate]
    ) async throws {
        var sought = workloads
        for run in runs {
            if sought.isEmpty { return }
            let samples = try await run.journal.samples(of: run.outline.id, about: sought)
            if samples.isEmpty { continue }
            if let index = entries.firstIndex(where: { $0.run.id == run.outline.id }) {
                if entries[index].samples.isEmpty { entries[index].samples = samples }
            } else {
                var entry = try await run.entry()
                entry.samples = samples
                entries.append(entry)
            }
            for sample in samples where sample.observed && (sample.healthy > 0 || sample.wanted == 0) {
                if case .workload(let id) = sample.subject { sought.remove(id) }
            }
        }
    }
}
