package import ClusterModel

/// A period in which maintenance is allowed, such as `Sat 01:00-05:00 Asia/Seoul`.
///
/// Daylight saving never makes a window longer than intended. If a local time occurs twice, a start uses the second
/// occurrence, and an end uses the first. If clocks jump from 02:00 to 03:00, then 02:30 means 03:00.
package struct MaintenanceWindow: Hashable, Sendable {
    /// The days of the week, where 0 is Sunday.
    package var days: Set<Int>
    /// Limits `days` to their first, second … occurrence in each month. -1 is the last one. Empty for every week.
    package var weeksOfMonth: Set<Int> = []
    /// Further days on which the window opens, counted from 1970-01-01.
    package var dates: Set<Int64> = []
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

    /// Returns the occurrences of the window in order, from the day before `instant` to some days after it.
    func occurrences(around instant: Instant, days count: Int64) -> [Occurrence] {
        let today = zone.localSeconds(at: instant).floored(by: 86_400)
        return (today - 1...today + count).filter(opens).compactMap(span)
    }

    private func opens(onDay day: Int64) -> Bool {
        // 1970-01-01 was a Thursday.
        guard days.contains(Int(((day + 4) % 7 + 7) % 7)) else { return dates.contains(day) }
        if weeksOfMonth.isEmpty { return true }
        func dayOfMonth(_ day: Int64) -> Int {
            Int("\(Instant(milliseconds: day * 86_400_000))".dropFirst(8).prefix(2)) ?? 0
        }
        return weeksOfMonth.contains((dayOfMonth(day) + 6) / 7) || weeksOfMonth.contains(-1) && dayOfMonth(day + 7) <= 7
    }

    private func span(onDay day: Int64) -> Occurrence? {
        let midnight = day * 86_400
        let length = end > start ? end : end + 1440
        let opens = zone.lastInstant(atLocal: midnight + Int64(start) * 60)
        let closes = zone.firstInstant(atLocal: midnight + Int64(length) * 60)
        return closes > opens ? Occurrence(start: opens, end: closes) : nil
    }
}
