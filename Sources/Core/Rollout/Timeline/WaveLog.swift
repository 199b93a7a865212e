package import Availability
package import ClusterModel

/// When the waves of a run began and ended.
package struct WaveLog: Sendable {
    package private(set) var all: [(number: Int, start: Instant, end: Instant?)] = []
    /// The times between two waves, without those in which the run was stopped.
    package private(set) var gaps: [TimeRange] = []
    package private(set) var finished: Set<Int> = []
    private var gapStart: Instant?

    mutating func apply(_ event: RunEvent, at instant: Instant) {
        switch event {
        case .waveAdmitted(let number, _):
            if all.last?.number != number { all.append((number, instant, nil)) }
            if let start = gapStart.take() { gaps.append(TimeRange(from: start, to: instant)) }
        case .waveFinished(let number):
            if let index = all.lastIndex(where: { $0.number == number }) { all[index].end = instant }
            finished.insert(number)
            gapStart = instant
        case .resumed: if gapStart != nil { gapStart = instant }
        default: break
        }
    }
}
