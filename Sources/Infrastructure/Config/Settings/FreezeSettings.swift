import ClusterModel
import Foundation

/// A period in which no maintenance starts, whatever the windows say.
package struct FreezeSettings: Hashable, Sendable {
    /// The local time of the start, in seconds since 1970-01-01 00:00.
    package var from: Int64
    /// The first local time after the freeze, in the same unit.
    package var until: Int64
    package var reason: String
    /// A name of the IANA time zone database.
    package var zone: String
}

extension FreezeSettings {
    /// - Parameter defaultZone: the zone of a freeze that names none. Nil if each must name its own.
    static func all(_ node: YAMLValueWithLocation, defaultZone: String?) -> [FreezeSettings] {
        (node.items(of: "freezes with `from`, `to` and `reason`") ?? []).compactMap { item in
            guard let keys = item.fields() else { return nil }
            let (start, end) = (keys.required("from")?.time(), keys.required("to")?.time())
            let reason = keys.required("reason")?.singleLine("the reason")
            let isAbsolute = start?.hasZone == true && end?.hasZone == true
            guard let name = keys["timeZone"]?.singleLine("the time zone") ?? defaultZone ?? (isAbsolute ? "UTC" : nil)
            else { return item.reportProblem("`timeZone` is missing", fix: TimeZoneParser.formatHint) }
            guard let zone = TimeZoneParser.zone(name) else {
                return keys["timeZone"]?.reportProblem("unknown time zone", fix: TimeZoneParser.formatHint)
            }
            guard let start, let end, let reason else { return nil }
            // A time without a zone stays as written, also in the hour that daylight saving time skips.
            func localSeconds(_ instant: Instant, of time: TypedTime) -> Int64 {
                instant.milliseconds / 1000 + (time.hasZone ? Int64(zone.secondsFromGMT(for: instant.date)) : 0)
            }
            let from = localSeconds(start.start(in: .gmt), of: start)
            let until = localSeconds(end.end(in: .gmt), of: end)
            guard from < until else {
                return keys["to"]?.reportProblem("must not be earlier than `from`", fix: "check the year and the day")
            }
            return FreezeSettings(from: from, until: until, reason: reason, zone: name)
        }
    }
}
