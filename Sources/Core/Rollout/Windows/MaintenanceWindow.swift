package import ClusterModel

/// A weekly period in which maintenance is allowed, such as `Sat 01:00-05:00 Asia/Seoul`.
///
/// Daylight saving never makes a window longer than intended. If a local time occurs twice, a start uses the second
/// occurrence, and an end uses the first. If clocks jump from 02:00 to 03:00, then 02:30 means 03:00.
package struct MaintenanceWindow: Hashable, Sendable {
    /// The days of the week, where 0 is Sunday.
    package var days: Set<Int>
    /// The start time, in minutes after midnight.
    package var start: Int
    /// The end time, in minutes after midnight. A value at or before `start` means the next day.
    package var end: Int
    package var zone: TimeZoneTable

    package init(days: Set<Int>, start: Int, end: Int, zone: TimeZoneTable) {
        self.days = days
        self.start = start
        self.end = end
        self.zone = zone
    }

    /// One occurrence of the window. The end is exclusive.
    package struct Occurrence: Hashable, Sendable {
        package var start: Instant
        package var end: Instant

        package init(start: Instant, end: Instant) {
            self.start = start
            self.end = end
        }
    }

    /// Returns the occurrences of the window in order, from the day before `instant` to two weeks after it.
    func occurrences(around instant: Instant) -> [Occurrence] {
        let today = zone.localSeconds(at: instant).floored(by: 86_400)
        return (today - 1...today + 14).compactMap(span)
    }

    private func span(onDay day: Int64) -> Occurrence? {
        // 1970-01-01 was a Thursday.
        let weekday = Int(((day + 4) % 7 + 7) % 7)
        guard days.contains(weekday) else { return nil }
        let midnight = day * 86_400
        let length = end > start ? end : end + 1440
        let opens = zone.lastInstant(atLocal: midnight + Int64(start) * 60)
        let closes = zone.firstInstant(atLocal: midnight + Int64(length) * 60)
        return closes > opens ? Occurrence(start: opens, end: closes) : nil
    }
}

/// All maintenance windows of a cluster. Without any window, maintenance is always allowed.
package struct MaintenanceWindowSchedule: Hashable, Sendable {
    package var windows: [MaintenanceWindow]
    /// How far the run's internal clock is ahead of the wall clock. All times in this type use the run's clock.
    var clockOffset = Duration.zero

    package init(_ windows: [MaintenanceWindow] = []) {
        self.windows = windows
    }

    package var isAlwaysOpen: Bool { windows.isEmpty }

    /// Returns when the currently open window closes; nil if none is open. Windows that touch or overlap count as one.
    package func closingTime(after now: Instant) -> Instant? {
        let now = now + (.zero - clockOffset)
        return openings(around: now).first { $0.start <= now && now < $0.end }.map { $0.end + clockOffset }
    }

    /// Returns the next time at which work of this duration can start and finish within one window. Nil if no window in
    /// the next two weeks is long enough.
    package func earliestStart(for duration: Duration, from now: Instant) -> Instant? {
        let now = now + (.zero - clockOffset)
        for span in openings(around: now) {
            let start = max(span.start, now)
            if start < span.end, start + duration <= span.end { return start + clockOffset }
        }
        return nil
    }

    /// Returns when the next window opens after `now`. Nil if none opens within two weeks.
    package func nextOpening(after now: Instant) -> Instant? {
        let now = now + (.zero - clockOffset)
        return openings(around: now).first { $0.start > now }.map { $0.start + clockOffset }
    }

    /// Formats the day of `instant` as `2027-01-02`, in the time zone of the first maintenance window.
    package func day(of instant: Instant) -> String { zone.day(at: instant + (.zero - clockOffset)) }

    /// Formats `instant` in the time zone of the first maintenance window.
    package func text(_ instant: Instant) -> String { zone.text(instant + (.zero - clockOffset)) }

    private var zone: TimeZoneTable { windows.first?.zone ?? .utc }

    private func openings(around now: Instant) -> [MaintenanceWindow.Occurrence] {
        let spans = windows.flatMap { $0.occurrences(around: now) }.sorted { ($0.start, $0.end) < ($1.start, $1.end) }
        return spans.reduce(into: []) { merged, span in
            if let last = merged.last, span.start <= last.end {
                merged[merged.count - 1].end = max(last.end, span.end)
            } else {
                merged.append(span)
            }
        }
    }
}
