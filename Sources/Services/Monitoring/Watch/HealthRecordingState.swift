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
    private var taken: [Interval]
    private var lastBeat: Instant?
    private var lastForgotten: Instant?
    /// Nil before its first entry is written.
    var span: Int64?

    private(set) var workloads = 0
    private(set) var nodes = 0

    init(known: [WatchedHealthSample] = [], taken: [Interval] = []) {
        written = Dictionary(known.map { ($0.subject, $0) }, uniquingKeysWith: { _, last in last })
        self.taken = taken
        latest = known.map(\.at).filter { at in taken.first.map { at < $0.start } ?? true }.max() ?? latest
    }

    var isLooking: Bool { counts != nil }

    mutating func look(at cluster: Cluster, now: Instant) {
        counts = HealthCounts(cluster, guarded: guarded)
        if lastBeat == nil { lastBeat = now }
        lookAtEverything(now, isAnew: !taken.isEmpty)
    }

    /// Whether what is seen now can be written down. Time that the log holds already stays as it was written first: a span
    /// ends before it, and another one begins after it.
    mutating func mayWrite(at now: Instant) -> Bool {
        while let next = taken.first, next.start <= now {
            span = nil
            pending = []
            if now < next.end { return false }
            taken.removeFirst()
            lookAtEverything(now, isAnew: true)
        }
        return true
    }

    mutating func apply(_ changes: [ClusterChange], now: Instant) {
        for change in changes { counts?.apply(change) }
        note(counts?.changes() ?? [], at: moment(now))
    }

    /// Where more than three beats passed at once nobody looked: the span ends at the last beat, and another begins now.
    mutating func leap(to now: Instant, beat: Duration) -> Duration? {
        guard let lastBeat, now.since(lastBeat) > beat * 3, span != nil else { return nil }
        // What was seen to change before the clock leapt was seen; what came after is found by looking anew.
        for change in pending where change.at > lastBeat { written[change.subject] = nil }
        pending.removeAll { $0.at > lastBeat }
        span = nil
        lookAtEverything(now)
        return now.since(lastBeat)
    }

    /// What is to be written, and the moment up to which it is vouched for.
    mutating func take(now: Instant) -> ([WatchedHealthSample], until: Instant) {
        defer { pending = [] }
        lastBeat = now
        return (pending, moment(now))
    }

    mutating func goBlind() {
        counts = nil
        span = nil
        lastBeat = nil
    }

    /// Once an hour, and not in the first one: a clock that is far ahead at the start would have everything forgotten.
    mutating func isTimeToForget(_ now: Instant) -> Bool {
        guard let last = lastForgotten else {
            lastForgotten = now
            return false
        }
        if now.since(last) < .seconds(3600) { return false }
        lastForgotten = now
        return true
    }

    /// The workloads that each budget was seen to select.
    private var guarded: [BudgetID: [WorkloadID]] {
        written.values.reduce(into: [:]) { guarded, known in
            if case .budget(let id) = known.subject { guarded[id] = known.workloads }
        }
    }

    /// - Parameter isAnew: also what is as it was is written, as the log says something else of this time.
    private mutating func lookAtEverything(_ now: Instant, isAnew: Bool = false) {
        guard var counts else { return }
        _ = counts.changes()
        self.counts = counts
        let readings = counts.readings
        workloads = readings.count { if case .workload = $0.subject { true } else { false } }
        nodes = readings.count { if case .node = $0.subject { true } else { false } }
        let at = moment(now)
        let present = Set(readings.flatMap { WatchedHealthSample.all(of: $0, at: at) }.map(\.subject))
        note(readings, at: at, isAnew: isAnew)
        for (subject, known) in written where (isAnew || known.wanted != 0) && !present.contains(subject) {
            put(WatchedHealthSample(at: at, subject: subject, healthy: 0, wanted: 0))
        }
    }

    private mutating func note(_ readings: [CurrentResourceHealth], at instant: Instant, isAnew: Bool = false) {
        for seen in readings.flatMap({ WatchedHealthSample.all(of: $0, at: instant) }) {
            // What never wanted a pod is nobody's concern.
            let isNews =
                written[seen.subject].map { isAnew || !$0.saysTheSame(as: seen) }
                ?? (seen.wanted > 0 || seen.healthy > 0)
            if isNews { put(seen) }
        }
    }

    private mutating func put(_ observation: WatchedHealthSample) {
        written[observation.subject] = observation
        pending.append(observation)
    }

    private mutating func moment(_ now: Instant) -> Instant {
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

    fileprivate func saysTheSame(as other: WatchedHealthSample) -> Bool {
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
