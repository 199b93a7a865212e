package import Availability
package import ClusterModel
package import Foundation

/// The period that a report covers, with the time zone that defines its days and months.
package struct ReportPeriod: Hashable, Sendable {
    package var interval: TimeRange
    /// The period's name: `2026-10`, `last 30 d`, or a run ID.
    package var name: String
    package var zone: TimeZone

    package init(_ interval: TimeRange, name: String, zone: TimeZone) {
        self.interval = interval
        self.name = name
        self.zone = zone
    }

    /// Creates the period of the calendar month `YYYY-MM`. The period begins and ends at midnight in `zone`, and
    /// respects daylight saving time.
    package init?(month text: String, zone: TimeZone) {
        let parts = text.split(separator: "-", omittingEmptySubsequences: false).map { Int($0) }
        guard text.count == 7, parts.count == 2, let year = parts[0], let month = parts[1] else { return nil }
        guard (1...9999).contains(year), (1...12).contains(month) else { return nil }
        let next = month == 12 ? (year + 1, 1) : (year, month + 1)
        guard let start = Self.midnight(year, month, 1, zone), let end = Self.midnight(next.0, next.1, 1, zone) else {
            return nil
        }
        self.init(TimeRange(from: start, to: end), name: text, zone: zone)
    }

    /// The calendar month that this period is, or has begun. Nil for any other period.
    var month: ReportPeriod? {
        ReportPeriod(month: name, zone: zone).flatMap { $0.interval.start == interval.start ? $0 : nil }
    }

    /// The previous month, or the previous period of the same length.
    package var previous: ReportPeriod {
        let parts = name.split(separator: "-").compactMap { Int($0) }
        if parts.count == 2, ReportPeriod(month: name, zone: zone) == self {
            let (year, month) = parts[1] == 1 ? (parts[0] - 1, 12) : (parts[0], parts[1] - 1)
            let text =
                String(repeating: "0", count: 4 - "\(year)".count) + "\(year)-" + (month < 10 ? "0" : "") + "\(month)"
            if let previous = ReportPeriod(month: text, zone: zone) { return previous }
        }
        let start = interval.start + (.zero - interval.duration)
        return ReportPeriod(TimeRange(from: start, to: interval.start), name: "before \(name)", zone: zone)
    }

    /// Parses `2026-10-01` (midnight in `zone`), `2026-10-01T09:30` (in `zone`), or RFC 3339.
    package static func parseInstant(_ text: String, zone: TimeZone) -> Instant? {
        if let instant = Instant(typed: text) { return instant }
        let halves = text.split(separator: "T", omittingEmptySubsequences: false)
        let date = halves[0].split(separator: "-").map { Int($0) }
        guard halves.count <= 2, date.count == 3, let year = date[0], let month = date[1], let day = date[2] else {
            return nil
        }
        let time = halves.count == 2 ? halves[1].split(separator: ":").map { Int($0) } : [0, 0]
        guard time.count == 2, let hour = time[0], let minute = time[1], (0...23).contains(hour) else { return nil }
        guard (1...12).contains(month), (1...31).contains(day), (0...59).contains(minute) else { return nil }
        return midnight(year, month, day, zone, hour: hour, minute: minute)
    }

    private static func midnight(
        _ year: Int,
        _ month: Int,
        _ day: Int,
        _ zone: TimeZone,
        hour: Int = 0,
        minute: Int = 0
    ) -> Instant? {
        var calendar = Calendar(identifier: .gregorian)
        calendar.timeZone = zone
        let parts = DateComponents(year: year, month: month, day: day, hour: hour, minute: minute)
        // Reject dates that do not exist, such as February 30.
        guard let date = calendar.date(from: parts), calendar.component(.day, from: date) == day else { return nil }
        return Instant(milliseconds: Int64((date.timeIntervalSince1970 * 1000).rounded()))
    }
}

/// Formats instants in a time zone.
package struct LocalTimeFormatter: Sendable {
    package var zone: TimeZone

    package init(_ zone: TimeZone) {
        self.zone = zone
    }

    /// Formats the instant as `2026-10-01 09:30:15`.
    package func text(_ instant: Instant) -> String {
        String(shifted(instant).description.prefix(19)).replacingOccurrences(of: "T", with: " ")
    }

    /// Formats the instant as `10-01 09:30`, for chart axes.
    package func short(_ instant: Instant) -> String { String(text(instant).dropFirst(5).dropLast(3)) }

    /// Adds the time zone's offset, so that formatting the result as UTC shows the local time.
    private func shifted(_ instant: Instant) -> Instant {
        let date = Date(timeIntervalSince1970: Double(instant.milliseconds) / 1000)
        return Instant(milliseconds: instant.milliseconds + Int64(zone.secondsFromGMT(for: date)) * 1000)
    }
}

extension LocalTimeFormatter {
    /// How far the zone's clock is ahead of UTC, in milliseconds.
    func offset(at instant: Instant) -> Int64 {
        Int64(zone.secondsFromGMT(for: Date(timeIntervalSince1970: Double(instant.milliseconds) / 1000))) * 1000
    }
}
