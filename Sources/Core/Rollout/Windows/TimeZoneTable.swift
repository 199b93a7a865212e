package import ClusterModel

/// A time zone as a table: from which moment on its clocks are how many seconds ahead of UTC.
package struct TimeZoneTable: Hashable, Sendable {
    package struct OffsetChange: Hashable, Sendable {
        package var from: Instant
        package var offset: Int64

        package init(from: Instant, offset: Int64) {
            self.from = from
            self.offset = offset
        }
    }

    /// As in the IANA time zone database: `Asia/Seoul`.
    package var name: String
    /// In the order of time; the first holds for all time before as well.
    package var shifts: [OffsetChange]

    package init(name: String, shifts: [OffsetChange]) {
        self.name = name
        self.shifts = shifts
    }

    package static let utc = TimeZoneTable(
        name: "UTC",
        shifts: [OffsetChange(from: Instant(milliseconds: 0), offset: 0)]
    )

    private static let days = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"]

    /// What the zone's clocks show, as `Sat 2026-12-19 01:00 Asia/Seoul`.
    package func text(_ instant: Instant) -> String {
        let local = local(at: instant)
        let weekday = Int(((local.floored(by: 86_400)) % 7 + 7) % 7)
        let shown = "\(Instant(milliseconds: local * 1000))"
        return "\(Self.days[weekday]) \(day(at: instant)) \(shown.dropFirst(11).prefix(5)) \(name)"
    }

    /// The day that the zone's clocks show, as `2026-12-19`.
    func day(at instant: Instant) -> String {
        String("\(Instant(milliseconds: local(at: instant) * 1000))".prefix(10))
    }

    func offset(at instant: Instant) -> Int64 {
        (shifts.last { $0.from <= instant } ?? shifts.first)?.offset ?? 0
    }

    /// Seconds that the zone's clocks show, counted from 1970-01-01 00:00.
    func local(at instant: Instant) -> Int64 { instant.milliseconds.floored(by: 1000) + offset(at: instant) }

    /// The moments at which the clocks show this time: none in the hour that a spring skips, two in the one that an
    /// autumn repeats.
    private func moments(ofLocal local: Int64) -> [Instant] {
        let rough = Instant(milliseconds: local * 1000)
        // No zone is a day away from UTC, so on all but a few days of the year only one offset can apply.
        guard shifts.contains(where: { abs($0.from.milliseconds - rough.milliseconds) < 86_400_000 }) else {
            return [Instant(milliseconds: (local - offset(at: rough)) * 1000)]
        }
        return Set(shifts.map(\.offset)).map { Instant(milliseconds: (local - $0) * 1000) }
            .filter { self.local(at: $0) == local }.sorted()
    }

    /// The moment from which on the clocks show at least this time, and go on doing so.
    func lastInstant(atLocal local: Int64) -> Instant {
        moments(ofLocal: local).last ?? leap(over: local)
    }

    /// The first moment at which the clocks show at least this time.
    func firstInstant(atLocal local: Int64) -> Instant {
        moments(ofLocal: local).first ?? leap(over: local)
    }

    /// When the clocks jump past a time that they never show.
    private func leap(over local: Int64) -> Instant {
        let jump = zip(shifts, shifts.dropFirst()).first { before, after in
            let seconds = after.from.milliseconds.floored(by: 1000)
            return seconds + before.offset <= local && local < seconds + after.offset
        }
        return jump?.1.from ?? Instant(milliseconds: (local - (shifts.last?.offset ?? 0)) * 1000)
    }
}
