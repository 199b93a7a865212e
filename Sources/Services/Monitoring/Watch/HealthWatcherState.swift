import Availability
import ClusterModel

/// The state of a `HealthWatcher`: the current health, the observations already written, and the current span. A span
/// is a period in which the cluster was watched without a gap.
struct HealthWatcherState {
    /// The current health of the cluster's workloads, PDBs and nodes. Nil while the cluster cannot be watched.
    private var counts: ClusterHealthTracker?
    /// The last recorded observation of each workload, PDB and node.
    private var written: [HealthObservation.ObservedObject: HealthObservation]
    private var pending: [HealthObservation] = []
    /// The latest wall-clock time that the watcher has seen. A new observation never gets a timestamp before this time.
    /// So even if the clock is set back, new observations cannot contradict the existing records.
    private var latest = Instant(milliseconds: .min)
    /// The future time intervals that already have records in the health log, earliest first. Such records were written
    /// while the clock was wrongly set ahead.
    private var coveredIntervals: [TimeRange]
    private var lastFlush: Instant?
    private var lastPruned: Instant?
    /// The log's ID for the current span. A span is a period of watching the cluster without a gap. Nil until the
    /// span's first entry is written.
    var span: Int64?

    private(set) var workloads = 0
    private(set) var nodes = 0

    init(known: [HealthObservation] = [], coveredIntervals: [TimeRange] = []) {
        written = Dictionary(known.map { ($0.subject, $0) }, uniquingKeysWith: { _, last in last })
        self.coveredIntervals = coveredIntervals
        latest = known.map(\.at).filter { at in coveredIntervals.first.map { at < $0.start } ?? true }.max() ?? latest
    }

    var isWatching: Bool { counts != nil }

    mutating func reset(to cluster: Cluster, now: Instant) {
        counts = ClusterHealthTracker(cluster, guarded: workloadsByBudget)
        if lastFlush == nil { lastFlush = now }
        recordAll(now, includesUnchanged: !coveredIntervals.isEmpty)
    }

    /// True if the current health may be written to the log. The clock may have been wrongly set ahead earlier. The log
    /// can then already have records for the time `now`. Recording pauses until the clock has passed the end of those
    /// records.
    mutating func mayWrite(at now: Instant) -> Bool {
        while let next = coveredIntervals.first, next.start <= now {
            span = nil
            pending = []
            if now < next.end { return false }
            coveredIntervals.removeFirst()
            recordAll(now, includesUnchanged: true)
        }
        return true
    }

    mutating func apply(_ changes: [ClusterChange], now: Instant) {
        for change in changes { counts?.apply(change) }
        record(counts?.changes() ?? [], at: monotonicTime(now))
    }

    /// Detects a jump in time: more than three flush intervals have passed since the last flush to the log. Returns the
    /// length of this gap, or nil if there is none.
    ///
    /// The gap is recorded as not observed. So the current recording period (span) ends at the last flush, and a new
    /// period starts now.
    mutating func detectTimeJump(to now: Instant, flushInterval: Duration) -> Duration? {
        guard let lastFlush, now.since(lastFlush) > flushInterval * 3, span != nil else { return nil }
        // Drop the unwritten changes that have a timestamp after the last flush, because that time now counts as a gap.
        // No change is lost: `recordAll` below records the current state again.
        for change in pending where change.at > lastFlush { written[change.subject] = nil }
        pending.removeAll { $0.at > lastFlush }
        span = nil
        recordAll(now)
        return now.since(lastFlush)
    }

    /// Returns the health observations that are not yet written to the log. Also returns the end of the period that
    /// they cover.
    mutating func takePending(now: Instant) -> ([HealthObservation], until: Instant) {
        defer { pending = [] }
        lastFlush = now
        return (pending, monotonicTime(now))
    }

    mutating func markWatchLost() {
        counts = nil
        span = nil
        lastFlush = nil
    }

    /// True if old observations should be deleted now, which happens once an hour. At startup, the clock may be wrongly
    /// set far ahead. All history would then look old, and would be deleted. So the result is never true in the first
    /// hour after startup.
    mutating func isPruningDue(_ now: Instant) -> Bool {
        guard let last = lastPruned else {
            lastPruned = now
            return false
        }
        if now.since(last) < .seconds(3600) { return false }
        lastPruned = now
        return true
    }

    /// The workloads that each PDB was seen to select.
    private var workloadsByBudget: [BudgetID: [WorkloadID]] {
        written.values.reduce(into: [:]) { guarded, known in
            if case .budget(let id) = known.subject { guarded[id] = known.workloads }
        }
    }

    /// Records the current health of all workloads, PDBs and nodes.
    ///
    /// - Parameter includesUnchanged: if true, unchanged values are written too. This is needed if the clock was set
    ///   ahead earlier, because the log may then already have other values for this time.
    private mutating func recordAll(_ now: Instant, includesUnchanged: Bool = false) {
        guard var counts else { return }
        _ = counts.changes()
        self.counts = counts
        let readings = counts.readings
        workloads = readings.count { if case .workload = $0.subject { true } else { false } }
        nodes = readings.count { if case .node = $0.subject { true } else { false } }
        let at = monotonicTime(now)
        let present = Set(readings.flatMap { HealthObservation.all(of: $0, at: at) }.map(\.subject))
        record(readings, at: at, includesUnchanged: includesUnchanged)
        for (subject, known) in written where (includesUnchanged || known.wanted != 0) && !present.contains(subject) {
            append(HealthObservation(at: at, subject: subject, healthy: 0, wanted: 0))
        }
    }

    private mutating func record(
        _ readings: [ClusterObjectHealth],
        at instant: Instant,
        includesUnchanged: Bool = false
    ) {
        for seen in readings.flatMap({ HealthObservation.all(of: $0, at: instant) }) {
            // Record only changed values. Also skip a new object without desired or healthy pods, such as a workload
            // that is scaled to zero.
            let isChanged =
                written[seen.subject].map { includesUnchanged || !$0.hasSameValues(as: seen) }
                ?? (seen.wanted > 0 || seen.healthy > 0)
            if isChanged { append(seen) }
        }
    }

    private mutating func append(_ observation: HealthObservation) {
        written[observation.subject] = observation
        pending.append(observation)
    }

    private mutating func monotonicTime(_ now: Instant) -> Instant {
        latest = max(latest, now)
        return latest
    }
}

extension HealthObservation {
    /// Converts a health reading to the observations that are stored in the log. A node gets two observations: whether
    /// it is Ready, and whether it is schedulable.
    fileprivate static func all(of reading: ClusterObjectHealth, at instant: Instant) -> [HealthObservation] {
        let seen = HealthObservation(
            at: instant,
            subject: ObservedObject(reading.subject),
            healthy: reading.healthy,
            wanted: reading.wanted,
            workloads: reading.workloads,
            zone: reading.zone
        )
        guard case .node(let name) = reading.subject else { return [seen] }
        let cordon = HealthObservation(
            at: instant,
            subject: .schedulable(node: name),
            healthy: reading.wanted > 0 && !reading.isCordoned ? 1 : 0,
            wanted: reading.wanted
        )
        return [seen, cordon]
    }

    fileprivate func hasSameValues(as other: HealthObservation) -> Bool {
        healthy == other.healthy && wanted == other.wanted && zone == other.zone
            && Set(other.workloads).isSubset(of: workloads)
    }
}

extension HealthObservation.ObservedObject {
    init(_ subject: ClusterObjectHealth.ObjectID) {
        switch subject {
        case .workload(let id): self = .workload(id)
        case .budget(let id): self = .budget(id)
        case .node(let name): self = .node(name)
        }
    }
}
