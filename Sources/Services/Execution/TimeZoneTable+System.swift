package import ClusterModel
package import Config
import Foundation
package import Rollout
import Support

extension TimeZoneTable {
    /// Loads the UTC offsets of a time zone for two years from `start`. Uses the time zone data of the computer that
    /// runs Evenkeel. Nil for an unknown name.
    package init?(systemZone name: String, from start: Instant) {
        guard let zone = TimeZoneParser.zone(name) else { return nil }
        let first = start.date.addingTimeInterval(-3 * 86_400)
        let changes = sequence(first: first, next: zone.nextDaylightSavingTimeTransition)
            .prefix { $0.timeIntervalSince(first) <= 740 * 86_400 }
        let shifts = changes.map { OffsetChange(from: Instant($0), offset: Int64(zone.secondsFromGMT(for: $0))) }
        self.init(name: name, offsetChanges: shifts)
    }
}

extension TimeZoneTable {
    fileprivate init(named name: String, from start: Instant) throws {
        guard let zone = TimeZoneTable(systemZone: name, from: start) else {
            throw UserError(
                "unknown or ambiguous time zone `\(name)`: \(TimeZoneParser.formatHint)",
                isUsageError: true
            )
        }
        self = zone
    }
}

extension MaintenanceWindowSchedule {
    /// Makes the calendar from the settings, and loads its time zones.
    ///
    /// - Parameter now: the start of the period for which the UTC offsets are loaded. Earlier freezes are dropped.
    /// - Throws: ``UserError`` for an unknown time zone.
    package init(_ windows: [MaintenanceWindowSettings], freezes: [FreezeSettings], from now: Instant) throws {
        self.init(
            try windows.map { settings in
                let zone = try TimeZoneTable(named: settings.zone, from: now)
                var window = MaintenanceWindow(
                    days: settings.days,
                    start: settings.start,
                    end: settings.end,
                    zone: zone
                )
                window.weeksOfMonth = settings.weeksOfMonth
                window.dates = Set(
                    settings.dates.compactMap {
                        Instant(text: "\($0)T00:00:00Z")?.milliseconds.floored(by: 86_400_000)
                    }
                )
                return window
            },
            freezes: try freezes.map { freeze in
                let zone = try TimeZoneTable(named: freeze.zone, from: Instant(milliseconds: freeze.from * 1000))
                return MaintenanceFreeze(from: freeze.from, until: freeze.until, in: zone, reason: freeze.reason)
            }.filter { now < $0.end }
        )
    }

    /// The calendar of the settings file.
    package init(_ settings: Settings, from now: Instant) throws {
        try self.init(settings.windows, freezes: settings.freezes, from: now)
    }
}
