package import ClusterModel

/// Assigns the waves of a plan to the upcoming maintenance windows.
package struct WaveToWindowAssignment: Hashable, Sendable {
    package struct ScheduledWindow: Hashable, Sendable {
        package var start: Instant
        package var end: Instant
        /// The numbers of the waves that fit into this window, in order.
        package var waves: [Int]
    }

    package private(set) var openings: [ScheduledWindow] = []

    /// Assigns each wave to a maintenance window in which it can finish, starting at `now`.
    ///
    /// A wave's `time` is its maximum duration. Its `soak` is the observation period before the next wave. The
    /// assignment ends at the first wave that fits into no window of the next two years.
    package init(
        _ schedule: MaintenanceWindowSchedule,
        waves: [(number: Int, time: Duration, soak: Duration)],
        from now: Instant
    ) {
        var free = now
        for wave in waves {
            guard let start = schedule.earliestStart(for: wave.time, from: free),
                let end = schedule.closingTime(after: start)
            else { return }
            if openings.last?.end != end { openings.append(ScheduledWindow(start: start, end: end, waves: [])) }
            openings[openings.count - 1].waves.append(wave.number)
            free = start + wave.time + wave.soak
        }
    }
}
