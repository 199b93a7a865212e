package import ClusterModel

/// A period in which no maintenance starts. The end is exclusive.
package struct MaintenanceFreeze: Hashable, Sendable, Codable {
    package var start: Instant
    package var end: Instant
    package var reason: String

    /// - Parameters:
    ///   - from: a local time, in seconds since 1970-01-01 00:00. Daylight saving never makes a freeze shorter.
    package init(from: Int64, until: Int64, in zone: TimeZoneTable, reason: String) {
        (start, end, self.reason) = (zone.firstInstant(atLocal: from), zone.lastInstant(atLocal: until), reason)
    }
}

/// The calendar of a cluster: its maintenance windows, without its freezes. Without any window, maintenance is allowed
/// at all other times.
package struct MaintenanceWindowSchedule: Hashable, Sendable {
    package var windows: [MaintenanceWindow]
    package var freezes: [MaintenanceFreeze]
    /// How far the run's internal clock is ahead of the wall clock. All times in this type use the run's clock.
    var clockOffset = Duration.zero

    /// The closing time if neither a window nor a freeze ends the allowed time. It is in the year 9999.
    package static let never = Instant(milliseconds: 253_402_214_400_000)
    /// How many days a search looks ahead. It takes the next number only if it has found nothing, because a run asks often.
    private static let horizons: [Int64] = [14, 70, 735]

    package init(_ windows: [MaintenanceWindow] = [], freezes: [MaintenanceFreeze] = []) {
        (self.windows, self.freezes) = (windows, freezes)
    }

    package var isAlwaysOpen: Bool { windows.isEmpty && freezes.isEmpty }

    package func isOpen(at now: Instant) -> Bool { isAlwaysOpen || closingTime(after: now) != nil }

    /// Returns when the currently open window closes; nil if none is open. Windows that touch or overlap count as one.
    package func closingTime(after now: Instant) -> Instant? {
        let now = now + (.zero - clockOffset)
        return openings(around: now, days: Self.horizons[0]).first { $0.start <= now && now < $0.end }.map {
            $0.end + clockOffset
        }
    }

    /// Returns the next time at which work of this duration can start and finish within one window. Nil if no window in
    /// the next two years is long enough.
    package func earliestStart(for duration: Duration, from now: Instant) -> Instant? {
        firstOpening(around: now) { span, now in
            let start = max(span.start, now)
            return start < span.end && start + duration <= span.end ? start : nil
        }
    }

    /// Returns when the next window opens after `now`. Nil if none opens within two years.
    package func nextOpening(after now: Instant) -> Instant? {
        firstOpening(around: now) { span, now in span.start > now ? span.start : nil }
    }

    /// Returns the last freeze that lies between two times, or touches them.
    package func freeze(between now: Instant, and later: Instant) -> MaintenanceFreeze? {
        freezes.filter { $0.start + clockOffset <= later && now < $0.end + clockOffset }.max { $0.end < $1.end }
    }

    private func firstOpening(
        around now: Instant,
        _ pick: (MaintenanceWindow.Occurrence, Instant) -> Instant?
    ) -> Instant? {
        let now = now + (.zero - clockOffset)
        // Weekly windows repeat, so a longer search could find nothing new.
        let isWeekly = freezes.isEmpty && windows.allSatisfy { $0.weeksOfMonth.isEmpty && $0.dates.isEmpty }
        for days in Self.horizons.prefix(isWeekly ? 1 : Self.horizons.count) {
            for span in openings(around: now, days: days) {
                if let found = pick(span, now) { return found + clockOffset }
            }
        }
        return nil
    }

    /// Formats the day of `instant` as `2027-01-02`, in the time zone of the first maintenance window.
    package func day(of instant: Instant) -> String { zone.day(at: instant + (.zero - clockOffset)) }

    /// Formats `instant` in the time zone of the first maintenance window.
    package func text(_ instant: Instant) -> String { zone.text(instant + (.zero - clockOffset)) }

    private var zone: TimeZoneTable { windows.first?.zone ?? .utc }

    private func openings(around now: Instant, days: Int64) -> [MaintenanceWindow.Occurrence] {
        if isAlwaysOpen { return [] }
        let spans = windows.flatMap { $0.occurrences(around: now, days: days) }.sorted {
            ($0.start, $0.end) < ($1.start, $1.end)
        }
        var open =
            windows.isEmpty ? [MaintenanceWindow.Occurrence(start: Instant(milliseconds: 0), end: Self.never)] : []
        for span in spans {
            if let last = open.last, span.start <= last.end {
                open[open.count - 1].end = max(last.end, span.end)
            } else {
                open.append(span)
            }
        }
        return freezes.reduce(open) { open, freeze in
            open.flatMap { span -> [MaintenanceWindow.Occurrence] in
                [
                    .init(start: span.start, end: min(span.end, freeze.start)),
                    .init(start: max(span.start, freeze.end), end: span.end),
                ]
            }.filter { $0.start < $0.end }
        }
    }
}
