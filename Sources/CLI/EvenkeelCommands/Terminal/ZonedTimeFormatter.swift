import ClusterModel
import Execution
import Foundation
import Rollout

/// Formats times in one time zone, without the zone's name. The caller prints that name once.
struct ZonedTimeFormatter: Hashable, Sendable {
    var zone: TimeZoneTable = .utc

    /// Returns a formatter for the local time zone.
    ///
    /// - Parameter start: the earliest time that will be formatted. The time zone's rules are loaded from that time on.
    static func system(from start: Instant) -> ZonedTimeFormatter {
        ZonedTimeFormatter(zone: TimeZoneTable(systemZone: TimeZone.current.identifier, from: start) ?? .utc)
    }

    /// The zone's name, such as `UTC` or `Asia/Seoul`.
    var name: String { zone.name == "GMT" ? "UTC" : zone.name }

    /// Formats the instant as `Sat 2026-12-19 01:00`.
    func dateAndTime(_ instant: Instant) -> String { String(zone.text(instant).dropLast(zone.name.count + 1)) }

    /// Formats the instant as `01:00:07`.
    func time(_ instant: Instant) -> String {
        // Take the seconds from the time in UTC. Time zones differ by whole minutes, so the seconds are the same in
        // every zone.
        "\(dateAndTime(instant).suffix(5)):\("\(instant)".dropFirst(17).prefix(2))"
    }

    /// Formats the instant as `01:00`, and adds the date if it is not today.
    func shortTime(_ instant: Instant, now: Instant) -> String {
        let (text, today) = (dateAndTime(instant), dateAndTime(now))
        return text.prefix(14) == today.prefix(14) ? String(text.suffix(5)) : text
    }
}
