import Availability
import ClusterModel
import Reporting
import Rollout
import Storage

/// Chooses the runs and manual drains that a report needs, and reads only those. So the cost of a report depends on
/// its period, and not on the years before it.
struct RecordedRunSelection {
    struct Candidate {
        let journal: SQLiteJournal
        var outline: RunOutline
        let isManualDrain: Bool
        /// True if a process is executing the run.
        let isActive: Bool
        var nextCordons: [String: Instant] = [:]

        /// Reads the plan and the events, but no health samples.
        func entry() async throws -> AvailabilityHistory.RunLoadedFromJournal {
            let record = try await journal.run(outline.id)
            var entry = AvailabilityHistory.RunLoadedFromJournal(
                run: record,
                plan: try RunReportLoader.plan(of: record),
                events: try await journal.events(of: record.id),
                samples: []
            )
            entry.evictionRequests = try await journal.evictionRequests(of: record.id)
            entry.isActive = isActive
            entry.nextCordons = nextCordons
            return entry
        }

        func entryWithSamples() async throws -> AvailabilityHistory.RunLoadedFromJournal {
            var entry = try await self.entry()
            entry.samples = try await journal.samples(of: outline.id)
            return entry
        }
    }

    /// The journal of runs. Nil if there is none.
    let journal: SQLiteJournal?
    /// The runs, the last one first, and then the manual drains.
    private(set) var candidates: [Candidate] = []

    /// - Parameter file: the path of the journal of runs.
    init(beside file: String, now: Instant) async throws {
        journal = try SQLiteJournal.openIfPresent(path: file)
        if let journal {
            let hasProcess = RunLock.holderProcessID(journal: journal.file) != nil
            for (index, outline) in try await journal.runOutlines().enumerated() {
                let isActive = hasProcess && index == 0
                var run = Candidate(journal: journal, outline: outline, isManualDrain: false, isActive: isActive)
                if isActive { run.outline.time.end = max(outline.time.end, now) }
                candidates.append(run)
            }
        }
        let drainsFile = StateFolder.manualDrainJournalPath(beside: file)
        guard let drains = try SQLiteJournal.openIfPresent(path: drainsFile) else { return }
        candidates += try await drains.runOutlines().map {
            Candidate(journal: drains, outline: $0, isManualDrain: true, isActive: false)
        }
    }

    var runs: [Candidate] { candidates.filter { !$0.isManualDrain } }

    /// Reads what can have affected `time`, with its health samples. Also reads the earlier runs that have left a node
    /// cordoned.
    ///
    /// - Parameter includingAll: also reads all other runs, without their samples.
    mutating func entries(
        for time: TimeRange,
        includingAll: Bool = false
    ) async throws -> [AvailabilityHistory.RunLoadedFromJournal] {
        let withOpenCordons = try await findOpenCordons(around: time)
        var entries: [AvailabilityHistory.RunLoadedFromJournal] = []
        for (index, candidate) in candidates.enumerated() {
            if Self.overlaps(candidate, time) {
                entries.append(try await candidate.entryWithSamples())
            } else if withOpenCordons.contains(index) || includingAll && !candidate.isManualDrain {
                entries.append(try await candidate.entry())
            }
        }
        return entries
    }

    /// Sets `nextCordons`, and returns the index of each candidate that left a node cordoned until after `time` began.
    private mutating func findOpenCordons(around time: TimeRange) async throws -> Set<Int> {
        let all = candidates
        let near = all.indices.filter { Self.overlaps(all[$0], time.surroundings) }
            .sorted { all[$0].outline.time.start < all[$1].outline.time.start }
        var open: [(index: Int, node: String, since: Instant)] = []
        for index in near where all[index].outline.time.start < time.end {
            let run = all[index]
            let cordons = try await run.journal.openCordons(of: run.outline.id, isManualDrain: run.isManualDrain)
            open += cordons.map { (index: index, node: $0.key, since: $0.value) }
        }
        var needed: Set<Int> = []
        for later in near where open.contains(where: { $0.since < all[later].outline.time.end }) {
            let cordons = try await all[later].journal.firstCordons(of: all[later].outline.id)
            var rest: [(index: Int, node: String, since: Instant)] = []
            for cordon in open {
                guard let next = cordons[cordon.node], next > cordon.since else {
                    rest.append(cordon)
                    continue
                }
                candidates[cordon.index].nextCordons[cordon.node] = next
                // `evenkeel watch` can have seen that the node stayed cordoned until then.
                if next > time.start { needed.insert(cordon.index) }
            }
            open = rest
        }
        return needed.union(open.map(\.index))
    }

    private static func overlaps(_ candidate: Candidate, _ time: TimeRange) -> Bool {
        let impact = VoluntaryDisruptions.impactInterval(of: candidate.outline.time)
        return impact.start <= time.end && time.start < impact.end
    }
}
