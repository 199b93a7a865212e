import ClusterModel
import Config
import Execution
import Foundation
import Rollout

/// A maintenance window for simulations. The rule checker gets its times from Foundation's calendar, not from the
/// product.
enum SimulatedMaintenanceWindow: String, CaseIterable {
    /// Too short for most runs. In winter it opens at the same time as `saturday`.
    case short = "Sat 01:00-01:12 Europe/Berlin"
    case saturday = "Sat 00:00-02:00 UTC"
    /// Opens while `saturday` is open.
    case late = "Sat 00:05-03:00 UTC"
    /// Spans midnight.
    case midnight = "Fri 23:50-00:20 UTC"
    /// Daylight saving time begins and ends inside this window and the next.
    case berlin = "Sun 01:30-03:30 Europe/Berlin"
    case newYork = "Sun 00:30-03:10 America/New_York"
    case twice = "Wed,Sat 09:05-09:15 Asia/Seoul"
    case daily = "daily 00:55-01:10 Europe/Berlin"
    /// Daylight saving time begins and ends inside it. It has a freeze in July and August.
    case monthly = "last Sun 01:30-04:30 Europe/Berlin"

    /// Monday, 2027-01-04, at midnight in UTC.
    static let start = Instant(milliseconds: 1_799_020_800_000)

    private static let freeze = "freezes: [{from: 2027-07-01, to: 2027-08-31, reason: holidays}]"

    struct OpenPeriod {
        var opening: Instant
        var closing: Instant
    }

    private struct PrecomputedSchedule {
        var settings: MaintenanceWindowSettings
        var schedule: MaintenanceWindowSchedule
        var calendar: Calendar
        var spans: [OpenPeriod] = []
    }

    private static let tables = Dictionary(uniqueKeysWithValues: allCases.map { ($0, $0.makeTable()) })

    private func makeTable() -> PrecomputedSchedule {
        let first = Self.start + .days(-30)
        guard let settings = MaintenanceWindowSettings(rawValue), let zone = TimeZone(identifier: settings.zone),
            let site = try? Settings.load(
                file: "",
                text: "windows: [\"\(rawValue)\"]\n\(self == .monthly ? Self.freeze : "")"
            ),
            let schedule = try? MaintenanceWindowSchedule(site, from: first)
        else { preconditionFailure("\(rawValue) is no window") }
        var table = PrecomputedSchedule(
            settings: settings,
            schedule: schedule,
            calendar: Calendar(identifier: .gregorian)
        )
        table.calendar.timeZone = zone
        for number in 0..<450 {
            let noon = (first + .days(number) + .hours(12)).date
            guard settings.days.contains(table.calendar.component(.weekday, from: noon) - 1) else { continue }
            let (month, monthInAWeek) = (
                table.calendar.component(.month, from: noon), table.calendar.component(.month, from: noon + 7 * 86_400)
            )
            if self == .monthly, month == monthInAWeek || [7, 8].contains(month) { continue }
            func moment(_ minutes: Int, on day: Date) -> Instant {
                var parts = table.calendar.dateComponents([.year, .month, .day], from: day)
                (parts.hour, parts.minute) = (minutes / 60, minutes % 60)
                return Instant(milliseconds: Int64(table.calendar.date(from: parts)?.timeIntervalSince1970 ?? 0) * 1000)
            }
            let lastDay = settings.end > settings.start ? noon : noon + 86_400
            let span = OpenPeriod(opening: moment(settings.start, on: noon), closing: moment(settings.end, on: lastDay))
            table.spans.append(span)
        }
        return table
    }

    private var table: PrecomputedSchedule {
        guard let table = Self.tables[self] else { preconditionFailure("each case has a table") }
        return table
    }

    var settings: MaintenanceWindowSettings { table.settings }
    var schedule: MaintenanceWindowSchedule { table.schedule }

    /// Returns the occurrences of the window that close after `moment`, in order.
    func spans(after moment: Instant) -> ArraySlice<OpenPeriod> {
        let spans = table.spans
        var (low, high) = (0, spans.count)
        while low < high {
            let middle = (low + high) / 2
            if spans[middle].closing > moment { high = middle } else { low = middle + 1 }
        }
        return spans[low...]
    }

    func span(at moment: Instant) -> OpenPeriod? {
        spans(after: moment).first.flatMap { $0.opening <= moment ? $0 : nil }
    }

    /// Returns the local date of `moment` in the format of the `skip` setting.
    func day(of moment: Instant) -> String {
        let parts = table.calendar.dateComponents([.year, .month, .day], from: moment.date)
        return String(format: "%04d-%02d-%02d", parts.year ?? 0, parts.month ?? 0, parts.day ?? 0)
    }
}

extension Instant {
    fileprivate var date: Date { Date(timeIntervalSince1970: Double(milliseconds) / 1000) }
}

extension Duration {
    static func minutes(_ count: Int) -> Duration { .seconds(count * 60) }
    static func hours(_ count: Int) -> Duration { .seconds(count * 3600) }
    static func days(_ count: Int) -> Duration { .seconds(count * 86_400) }
}
