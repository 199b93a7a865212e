import ClusterModel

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
            guard let keys = item.mapping(keys: SettingsSection.freeze.keys) else { return nil }
            let from = keys.required("from").flatMap { localTime($0, isEnd: false) }
            let until = keys.required("to").flatMap { localTime($0, isEnd: true) }
            let reason = keys.required("reason")?.singleLine("the reason")
            guard let zone = keys["timeZone"]?.singleLine("a time zone") ?? defaultZone else {
                return item.reportProblem("`timeZone` is missing", fix: TimeZoneParser.formatHint)
            }
            if TimeZoneParser.zone(zone) == nil {
                keys["timeZone"]?.reportProblem("is not a time zone", fix: TimeZoneParser.formatHint)
            }
            guard let from, let until, let reason else { return nil }
            guard from < until else {
                return keys["to"]?.reportProblem("is before `from`", fix: "correct its year or its day")
            }
            return FreezeSettings(from: from, until: until, reason: reason, zone: zone)
        }
    }

    /// A date without a time is the whole day.
    private static func localTime(_ node: YAMLValueWithLocation, isEnd: Bool) -> Int64? {
        guard let text = node.singleLine("a date") else { return nil }
        guard let match = text.wholeMatch(of: /(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d))?/),
            let instant = Instant(typed: "\(match.1)T\(match.2 ?? "00:00"):00Z")
        else { return node.reportProblem("is not a date", fix: "write it as 2027-12-15 or 2027-12-15 18:00") }
        return instant.milliseconds / 1000 + (isEnd && match.2 == nil ? 86_400 : 0)
    }
}
