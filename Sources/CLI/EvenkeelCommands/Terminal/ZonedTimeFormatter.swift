import ClusterModel
import Execution
import Foundation
import Rollout

/// Times as the clocks of one zone show them. Who shows some of them names the zone once.
struct ZonedTimeFormatter: Hashable, Sendable {
    var zone: TimeZoneTable = .utc

    /// The clocks of this machine.
    ///
    /// - Parameter start: no earlier moment is to be shown.
    static func system(from start: Instant) -> ZonedTimeFormatter {
        ZonedTimeFormatter(zone: TimeZoneTable(systemZone: TimeZone.current.identifier, from: start) ?? .utc)
    }

    /// `UTC` or `Asia/Seoul`.
    var name: String { zone.name == "GMT" ? "UTC" : zone.name }

    /// `Sat 2026-12-19 01:00`.
    func dateAndTime(_ instant: Instant) -> String { String(zone.text(instant).dropLast(zone.name.count + 1)) }

    /// `01:00:07`.
    func time(_ instant: Instant) -> String {
        // A zone is ahead by whole minutes.
        "\(dateAndTime(instant).suffix(5)):\("\(instant)".dropFirst(17).prefix(2))"
    }

    /// `01:00`, with its day where that is not the present one.
    func shortTime(_ instant: Instant, now: Instant) -> String {
        let (text, today) = (dateAndTime(instant), dateAndTime(now))
        return text.prefix(14) == today.prefix(14) ? String(text.suffix(5)) : text
    }
}
