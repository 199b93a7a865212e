package import ClusterModel

/// Which waves of a plan fit into which opening of the maintenance windows.
package struct WindowCalendar: Hashable, Sendable {
    package struct ScheduledWindow: Hashable, Sendable {
        package var start: Instant
        package var end: Instant
        /// The numbers of the waves, in their order.
        package var waves: [Int]
    }

    package private(set) var openings: [ScheduledWindow] = []
    /// The first wave that is longer than every opening of the next two weeks; nil where there is none.
    package private(set) var firstOversizedWave: Int?

    /// - Parameters:
    ///   - waves: how long each takes at most, and how long it is watched afterwards, before the next one.
    ///   - now: when the run begins.
    package init(_ schedule: WindowSchedule, waves: [(number: Int, time: Duration, soak: Duration)], from now: Instant)
    {
        var free = now
        for wave in waves {
            guard let start = schedule.start(for: wave.time, from: free), let end = schedule.closing(after: start)
            else {
                firstOversizedWave = wave.number
                return
            }
            if openings.last?.end != end { openings.append(ScheduledWindow(start: start, end: end, waves: [])) }
            openings[openings.count - 1].waves.append(wave.number)
            free = start + wave.time + wave.soak
        }
    }
}
