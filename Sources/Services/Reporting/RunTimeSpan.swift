import Availability
import ClusterModel
import Rollout

/// The time a report speaks of, and how the run stands at the end of it.
struct RunTimeSpan {
    var interval: Interval
    var state = SingleRunReport.Run.State.running
    var reason: String?
    /// From when on nobody looked, because no process ran; each lasts until something is looked at again.
    private(set) var pauses: [Instant] = []
    /// The first look of all, where the run had begun before it: another machine had it then, and what that saw stayed there.
    private var firstLocalSampleAt: Instant?

    private var interruptedFirst = false
    private var failedFirst = false

    /// - Parameter isAtWork: false where no process goes on with it: a run without an end then ends with its last entry.
    init(of run: RunRecord, events: [RecordedEvent], samples: [RunHealthSample], now: Instant, isActive: Bool = true) {
        let start = min(run.startedAt, events.first?.at ?? run.startedAt)
        interval = Interval(from: start, to: max(start, now))
        var lastSeen = start
        var followsTakeUp = false
        for entry in events {
            let isTakenUp = if case .takenUp = entry.event { true } else { false }
            // A process that goes on with the run says first who has started it.
            if isTakenUp || entry.event == .resumed && !followsTakeUp {
                pauses.append(max(lastSeen, Self.lastSampleTime(samples, before: entry.at) ?? lastSeen))
            }
            if isTakenUp || entry.event == .resumed { followsTakeUp = isTakenUp }
            apply(entry)
            lastSeen = max(lastSeen, entry.at)
        }
        let admission = events.first { if case .waveAdmitted = $0.event { true } else { false } }
        if let admission, let firstSampleAt = samples.lazy.map(\.at).min(), admission.at < firstSampleAt {
            firstLocalSampleAt = firstSampleAt
        }
        guard state == .running else { return }
        if isActive {
            interval.end = max(start, now)
        } else {
            end(.crashed, reason: nil, at: max(lastSeen, samples.lazy.map(\.at).max() ?? lastSeen))
        }
    }

    var endedAt: Instant? { state == .running ? nil : interval.end }

    /// What the run saw of one thing, and when it did not look.
    private func steps(_ samples: [RunHealthSample]) -> [HealthTimeline.Step] {
        let seen = samples.map {
            HealthTimeline.Step(at: $0.at, healthy: $0.healthy, wanted: $0.wanted, observed: $0.observed)
        }
        guard let first = seen.map(\.at).min() else { return [] }
        let gaps = pauses.filter { first <= $0 } + (first == firstLocalSampleAt ? [interval.start] : [])
        return seen + gaps.map { HealthTimeline.Step(at: $0, healthy: 0, wanted: 0, observed: false) }
    }

    /// The same as a timeline: once the run is over it looks no more.
    func timeline(_ samples: [RunHealthSample]) -> HealthTimeline {
        let end = HealthTimeline.Step(at: interval.end, healthy: 0, wanted: 0, observed: false)
        return HealthTimeline(steps(samples).filter { $0.at < interval.end } + [end])
    }

    private mutating func apply(_ entry: RecordedEvent) {
        switch entry.event {
        case .finished: end(.finished, reason: nil, at: entry.at)
        case .halted(let reason, _): end(interruptedFirst ? .interrupted : .halted, reason: reason, at: entry.at)
        case .aborted: end(.interrupted, reason: SingleRunReport.Run.State.aborted, at: entry.at)
        case .interrupted: interruptedFirst = !failedFirst
        case .nodeFailed: failedFirst = !interruptedFirst
        case .resumed:
            state = .running
            reason = nil
            interruptedFirst = false
            failedFirst = false
        default: break
        }
    }

    private mutating func end(_ state: SingleRunReport.Run.State, reason: String?, at instant: Instant) {
        self.state = state
        self.reason = reason
        interval.end = max(interval.start, instant)
    }

    private static func lastSampleTime(_ samples: [RunHealthSample], before instant: Instant) -> Instant? {
        samples.lazy.map(\.at).filter { $0 < instant }.max()
    }
}
