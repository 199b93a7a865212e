package import ClusterModel

/// What one look of an active probe found.
package enum ProbeResult: Hashable, Sendable {
    /// It answered as it should, after so long.
    case good(Duration)
    /// It did not, or not in time.
    case failed
    /// The look itself went wrong, on our side: it says nothing of the workload.
    case missed
}

/// A time in which every look of a probe found the same.
package struct ProbeUpOrDownPeriod: Hashable, Sendable {
    package var start: Instant
    package var end: Instant
    package var isUp: Bool
    /// How long before a failed look the last good one was begun; zero where none came before, and of time up.
    package var sinceLastSuccess: Duration

    package init(start: Instant, end: Instant, isUp: Bool, sinceLastSuccess: Duration = .zero) {
        self.start = start
        self.end = end
        self.isUp = isUp
        self.sinceLastSuccess = sinceLastSuccess
    }
}

/// Turns looks into times up and down: a row for each change, however often it looks.
///
/// A look counts from the moment it was begun until the next one was begun. It is down from the first failed look to the
/// first good one after it. Where the next look comes later than two intervals after the one before, nobody looked
/// meanwhile: the time between is a gap, and so is that after a missed look.
package struct ProbeUpOrDownPeriodBuilder: Sendable {
    private let maxPause: Duration
    private var current: ProbeUpOrDownPeriod?
    private var lastGood: Instant?
    private var changed: [ProbeUpOrDownPeriod] = []

    package init(every interval: Duration) {
        maxPause = interval * 2
    }

    /// Takes what the look that was begun at this moment found, in the order in which looks were begun.
    package mutating func add(_ result: ProbeResult, at instant: Instant) {
        // A clock that was set back lives no second twice.
        let at = current.map { max($0.end, instant) } ?? instant
        if let before = current, at.since(before.end) > maxPause { beginGap() }
        current?.end = at
        guard result != .missed else { return beginGap() }
        let isUp = result != .failed
        if current?.isUp != isUp {
            close()
            let lead = isUp ? .zero : lastGood.map { at.since($0) } ?? .zero
            current = ProbeUpOrDownPeriod(start: at, end: at, isUp: isUp, sinceLastSuccess: lead)
        }
        if isUp { lastGood = at }
    }

    /// The times that are new or have grown since this was asked last.
    package mutating func changes() -> [ProbeUpOrDownPeriod] {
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

/// Brings looks that overlap into the order in which they were begun.
package struct ProbeResultQueue: Sendable {
    private var begun: [(at: Instant, look: ProbeResult?)] = []
    private var passed = 0

    package init() {}

    package mutating func begin(at instant: Instant) -> Int {
        begun.append((instant, nil))
        return passed + begun.count - 1
    }

    /// What this look has ended brings, the earliest first: itself, and those behind it that waited for it.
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
