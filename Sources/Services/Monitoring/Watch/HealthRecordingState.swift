import Availability
import ClusterModel

/// What a watcher knows, what it has written of it, and the span that it vouches for.
struct HealthRecordingState {
    /// Nil while it cannot look.
    private var counts: HealthCounts?
    /// What the log holds of each thing.
    private var written: [WatchedHealthSample.Subject: WatchedHealthSample]
    private var pending: [WatchedHealthSample] = []
    /// The wall clock, but never backwards: time that is lived twice counts as it was first.
    private var latest = Instant(milliseconds: .min)
    /// Times to come that the log holds already, as a clock that was ahead has written them; the earliest first.
    private var coveredIntervals: [Interval]
    private var lastFlush: Instant?
    private var lastPruned: Instant?
    /// Nil before its first entry is written.
    var span: Int64?

    private(set) var workloads = 0
    private(set) var nodes = 0

    init(known: [WatchedHealthSample] = [], coveredIntervals: [Interval] = []) {
        written = Dictionary(known.map { ($0.subject, $0) }, uniquingKeysWith: { _, last in last })
        self.coveredIntervals = coveredIntervals
        latest = known.map(\.at).filter { at in coveredIntervals.first.map { at < $0.start } ?? true }.max() ?? latest
    }

    var isWatching: Bool { counts != nil }

    mutating func reset(to cluster: Cluster, now: Instant) {
        counts = HealthCounts(cluster, guarded: workloadsByBudget)
        if lastFlush == nil { lastFlush = now }
        recordAll(now, includesUnchanged: !coveredIntervals.isEmpty)
    }

    /// Whether what is seen now can be written down. Time that the log holds already stays as it was written first: a span
    /// ends before it, and another one begins after it.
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

    /// Where more than three beats passed at once nobody looked: the span ends at the last beat, and another begins now.
    mutating func detectTimeJump(to now: Instant, flushInterval: Duration) -> Duration? {
        guard let lastFlush, now.since(lastFlush) > flushInterval * 3, span != nil else { return nil }
        // What was seen to change before the clock leapt was seen; what came after is found by looking anew.
        for change in pending where change.at > lastFlush { written[change.subject] = nil }
        pending.removeAll { $0.at > lastFlush }
        span = nil
        recordAll(now)
        return now.since(lastFlush)
    }

    /// What is to be written, and the moment up to which it is vouched for.
    mutating func takePending(now: Instant) -> ([WatchedHealthSample], until: Instant) {
        defer { pending = [] }
        lastFlush = now
        return (pending, monotonicTime(now))
    }

    mutating func markWatchLost() {
        counts = nil
        span = nil
        lastFlush = nil
    }

    /// Once an hour, and not in the first one: a clock that is far ahead at the start would have everything forgotten.
    mutating func isPruningDue(_ now: Instant) -> Bool {
        guard let last = lastPruned else {
            lastPruned = now
            return false
        }
        if now.since(last) < .seconds(3600) { return false }
        lastPruned = now
        return true
    }

    /// The workloads that each budget was seen to select.
    private var workloadsByBudget: [BudgetID: [WorkloadID]] {
        written.values.reduce(into: [:]) { guarded, known in
            if case .budget(let id) = known.subject { guarded[id] = known.workloads }
        }
    }

    /// - Parameter isAnew: also what is as it was is written, as the log says something else of this time.
    private mutating func recordAll(_ now: Instant, includesUnchanged: Bool = false) {
        guard var counts else { return }
        _ = counts.changes()
        self.counts = counts
        let readings = counts.readings
        workloads = readings.count { if case .workload = $0.subject { true } else { false } }
        nodes = readings.count { if case .node = $0.subject { true } else { false } }
        let at = monotonicTime(now)
        let present = Set(readings.flatMap { WatchedHealthSample.all(of: $0, at: at) }.map(\.subject))
        record(readings, at: at, includesUnchanged: includesUnchanged)
        for (subject, known) in written where (includesUnchanged || known.wanted != 0) && !present.contains(subject) {
            append(WatchedHealthSample(at: at, subject: subject, healthy: 0, wanted: 0))
        }
    }

    private mutating func record(
        _ readings: [CurrentResourceHealth],
        at instant: Instant,
        includesUnchanged: Bool = false
    ) {
        for seen in readings.flatMap({ WatchedHealthSample.all(of: $0, at: instant) }) {
            // What never wanted a pod is nobody's concern.
            let isChanged =
                written[seen.subject].map { includesUnchanged || !$0.hasSameValues(as: seen) }
                ?? (seen.wanted > 0 || seen.healthy > 0)
            if isChanged { append(seen) }
        }
    }

    private mutating func append(_ observation: WatchedHealthSample) {
        written[observation.subject] = observation
        pending.append(observation)
    }

    private mutating func monotonicTime(_ now: Instant) -> Instant {
        latest = max(latest, now)
        return latest
    }
}

extension WatchedHealthSample {
    /// What a reading says: of a node whether it is Ready, and whether it is cordoned.
    fileprivate static func all(of reading: CurrentResourceHealth, at instant: Instant) -> [WatchedHealthSample] {
        let seen = WatchedHealthSample(
            at: instant,
            subject: Subject(reading.subject),
            healthy: reading.healthy,
            wanted: reading.wanted,
            workloads: reading.workloads,
            zone: reading.zone
        )
        guard case .node(let name) = reading.subject else { return [seen] }
        let cordon = WatchedHealthSample(
            at: instant,
            subject: .schedulable(node: name),
            healthy: reading.wanted > 0 && !reading.isCordoned ? 1 : 0,
            wanted: reading.wanted
        )
        return [seen, cordon]
    }

    fileprivate func hasSameValues(as other: WatchedHealthSample) -> Bool {
        healthy == other.healthy && wanted == other.wanted && zone == other.zone
            && Set(other.workloads).isSubset(of: workloads)
    }
}

extension WatchedHealthSample.Subject {
    init(_ subject: CurrentResourceHealth.Subject) {
        switch subject {
        case .workload(let id): self = .workload(id)
        case .budget(let id): self = .budget(id)
        case .node(let name): self = .node(name)
        }
    }
}
