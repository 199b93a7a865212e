import Availability
import ClusterModel
import Rollout

/// The time interval of a run, and the run's state at the end of it.
struct RunTimeSpan {
    var interval: TimeRange
    var state = SingleRunReport.Run.State.running
    var reason: LocalizableMessage?
    /// The start time of each pause. During a pause, no process executes the run. The next health sample ends the
    /// pause.
    private(set) var pauseStarts: [Instant] = []
    /// The time of the first health sample in this journal. Set only if the run began on another computer, which has
    /// the earlier samples.
    private var firstLocalSampleAt: Instant?

    private var interruptedFirst = false
    private var failedFirst = false

    /// Determines the run's interval, pauses and state from its journal. If no process is executing the run, it ends
    /// with its last entry.
    init(
        of run: RunMetadata,
        events: [TimestampedRunEvent],
        samples: [RunHealthSample],
        now: Instant,
        isActive: Bool = true
    ) {
        let start = min(run.startedAt, events.first?.at ?? run.startedAt)
        interval = TimeRange(from: start, to: max(start, now))
        var lastSeen = start
        var followsSessionStart = false
        for entry in events {
            // Ignore a skip request that a user made while the run was halted. The run was not observing the cluster at
            // that time.
            if case .skipRequested = entry.event, state != .running { continue }
            if case .skipped(_, _, .some(.byUser)) = entry.event, state != .running { continue }
            let isSessionStart = if case .sessionStarted = entry.event { true } else { false }
            // A process that resumes the run records two events: `sessionStarted`, and then `resumed`. Count only one pause
            // for both events.
            if isSessionStart || entry.event == .resumed && !followsSessionStart {
                pauseStarts.append(max(lastSeen, Self.lastSampleTime(samples, before: entry.at) ?? lastSeen))
            }
            if isSessionStart || entry.event == .resumed { followsSessionStart = isSessionStart }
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

    /// Converts the health samples of one workload or PDB. Adds an "unobserved" data point for each pause of the run.
    private func dataPoints(from samples: [RunHealthSample]) -> [HealthTimeline.DataPoint] {
        let seen = samples.map {
            HealthTimeline.DataPoint(at: $0.at, healthy: $0.healthy, wanted: $0.wanted, observed: $0.observed)
        }
        guard let first = seen.map(\.at).min() else { return [] }
        let gaps = pauseStarts.filter { first <= $0 } + (first == firstLocalSampleAt ? [interval.start] : [])
        return seen + gaps.map { HealthTimeline.DataPoint(at: $0, healthy: 0, wanted: 0, observed: false) }
    }

    /// Builds the health timeline of one workload or PDB. The time after the run's end counts as unobserved.
    func timeline(_ samples: [RunHealthSample]) -> HealthTimeline {
        let end = HealthTimeline.DataPoint(at: interval.end, healthy: 0, wanted: 0, observed: false)
        return HealthTimeline(dataPoints(from: samples).filter { $0.at < interval.end } + [end])
    }

    private mutating func apply(_ entry: TimestampedRunEvent) {
        switch entry.event {
        case .finished: end(.finished, reason: nil, at: entry.at)
        case .halted(let reason, _): end(interruptedFirst ? .interrupted : .halted, reason: reason, at: entry.at)
        case .aborted: end(.interrupted, reason: SingleRunReport.Run.State.aborted, at: entry.at)
        case .interrupted: interruptedFirst = !failedFirst
        case .nodeFailed, .taskFailed: failedFirst = !interruptedFirst
        case .resumed, .undoRequested:
            state = .running
            reason = nil
            interruptedFirst = false
            failedFirst = false
        default: break
        }
    }

    private mutating func end(_ state: SingleRunReport.Run.State, reason: LocalizableMessage?, at instant: Instant) {
        self.state = state
        self.reason = reason
        interval.end = max(interval.start, instant)
    }

    private static func lastSampleTime(_ samples: [RunHealthSample], before instant: Instant) -> Instant? {
        samples.lazy.map(\.at).filter { $0 < instant }.max()
    }
}
