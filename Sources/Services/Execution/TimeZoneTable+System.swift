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
        func offset(_ milliseconds: Int64) -> Int64 {
            Int64(zone.secondsFromGMT(for: Date(timeIntervalSince1970: Double(milliseconds) / 1000)))
        }
        let step: Int64 = 6 * 3600 * 1000
        let first = start.milliseconds - 3 * 86_400_000
        var shifts = [OffsetChange(from: Instant(milliseconds: first), offset: offset(first))]
        for moment in stride(from: first + step, through: first + 740 * 86_400_000, by: Int64.Stride(step)) {
            let present = offset(moment)
            guard present != shifts.last?.offset else { continue }
            // The UTC offset has changed between `moment - step` and `moment`, for example for daylight saving time.
            // Find the exact second of the change by binary search.
            var (before, after) = ((moment - step) / 1000, moment / 1000)
            while after - before > 1 {
                let middle = (before + after) / 2
                if offset(middle * 1000) == present { after = middle } else { before = middle }
            }
            shifts.append(OffsetChange(from: Instant(milliseconds: after * 1000), offset: present))
        }
        self.init(name: name, offsetChanges: shifts)
    }
}

extension MaintenanceWindowSchedule {
    /// Parses the maintenance windows of the settings, and loads their time zones.
    ///
    /// - Parameter now: the start of the period for which the UTC offsets are loaded.
    /// - Throws: ``UserError`` for an unknown time zone.
    package init(_ windows: [MaintenanceWindowSettings], from now: Instant) throws {
        self.init(
            try windows.map { window in
                guard let zone = TimeZoneTable(systemZone: window.zone, from: now) else {
                    throw UserError(
                        "\(window.zone) is not a time zone, or means several: \(TimeZoneParser.formatHint)",
                        isUsageError: true
                    )
                }
                return MaintenanceWindow(days: window.days, start: window.start, end: window.end, zone: zone)
            }
        )
    }
}
