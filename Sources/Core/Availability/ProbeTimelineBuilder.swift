package import ClusterModel

/// The result of one probe.
package enum ProbeResult: Hashable, Sendable {
    /// The workload answered correctly, with this latency.
    case good(Duration)
    /// The workload answered wrongly, or not in time.
    case failed
    /// The probe could not run, because of a problem on the computer that runs Evenkeel. So it is unknown whether the
    /// workload was up.
    case missed
}

/// A period in which a probe always had the same result.
package struct ProbeStatusPeriod: Hashable, Sendable {
    package var start: Instant
    package var end: Instant
    package var isUp: Bool
    /// The time from the start of the last successful probe to the start of this downtime. Zero for uptime, or if no
    /// probe has succeeded yet.
    package var sinceLastSuccess: Duration

    package init(start: Instant, end: Instant, isUp: Bool, sinceLastSuccess: Duration = .zero) {
        self.start = start
        self.end = end
        self.isUp = isUp
        self.sinceLastSuccess = sinceLastSuccess
    }
}

/// Turns probe results into periods of uptime and downtime. Each result is valid until the next probe starts.
///
/// Time counts as unobserved after a probe that could not run, and in a pause of more than two probe intervals.
package struct ProbeTimelineBuilder: Sendable {
    private let maxPause: Duration
    private var current: ProbeStatusPeriod?
    private var lastGood: Instant?
    private var changed: [ProbeStatusPeriod] = []

    package init(every interval: Duration) {
        maxPause = interval * 2
    }

    /// Adds the result of the probe that started at `instant`. Results must be added in the order in which the probes
    /// started.
    package mutating func add(_ result: ProbeResult, at instant: Instant) {
        // If the clock was set back, do not count the same time twice.
        let at = current.map { max($0.end, instant) } ?? instant
        if let before = current, at.since(before.end) > maxPause { beginGap() }
        current?.end = at
        guard result != .missed else { return beginGap() }
        let isUp = result != .failed
        if current?.isUp != isUp {
            close()
            let lead = isUp ? .zero : lastGood.map { at.since($0) } ?? .zero
            current = ProbeStatusPeriod(start: at, end: at, isUp: isUp, sinceLastSuccess: lead)
        }
        if isUp { lastGood = at }
    }

    /// Returns the periods that are new or have grown since the last call.
    package mutating func changes() -> [ProbeStatusPeriod] {
        defer { changed = [] }
        return changed + (current.map { [$0] } ?? [])
    }

    private mutating func beginGap() {
        close()
        lastGood = nil
    }

    private mutating func close() {
        if let current { changed.append(current) }
        current = nil
    }
}

/// Sorts the results of overlapping probes into the order in which the probes started.
package struct ProbeResultQueue: Sendable {
    private var begun: [(at: Instant, look: ProbeResult?)] = []
    private var passed = 0

    package init() {}

    package mutating func begin(at instant: Instant) -> Int {
        begun.append((instant, nil))
        return passed + begun.count - 1
    }

    /// Records a probe's result, and returns the results that are now ready. A result is ready once all earlier probes
    /// have ended.
    package mutating func end(_ number: Int, _ result: ProbeResult) -> [(at: Instant, look: ProbeResult)] {
        begun[number - passed].look = result
        var ready: [(at: Instant, look: ProbeResult)] = []
        for entry in begun {
            guard let result = entry.look else { break }
            ready.append((entry.at, result))
        }
        begun.removeFirst(ready.count)
        passed += ready.count
        return ready
    }
}
