import ArgumentParser
import Availability
import ClusterModel
import Config
import Foundation
import Operations
import Reporting

/// Command-line options that select the period of a report.
struct ReportPeriodOptions: ParsableArguments {
    @Option(help: "A calendar month, for example 2026-10.")
    var month: String?

    @Option(help: "A period ending now, in days, hours or minutes, for example 30d, 12h or 90m.")
    var last: String?

    @Option(help: "The start of the period, for example 2026-10-01, 2026-10-01T09:30 or 2026-10-01T00:30:00Z.")
    var from: String?

    @Option(help: "The end of the period (exclusive). Defaults to now.")
    var to: String?

    @Option(help: "The time zone for days and months, for example Asia/Seoul. Defaults to this host's time zone.")
    var timeZone: String?

    var isSet: Bool { month != nil || last != nil || from != nil || to != nil }

    mutating func validate() throws {
        let selectorCount = [month != nil, last != nil, from != nil || to != nil].count(where: \.self)
        if selectorCount > 1 {
            throw ValidationError("only one of --month, --last and --from/--to can be used")
        }
        if to != nil, from == nil { throw ValidationError("--to needs --from") }
    }

    func zone() throws -> TimeZone {
        guard let timeZone else { return TimeZone.current }
        guard let zone = TimeZoneParser.zone(timeZone) else {
            throw CommandError(
                "--time-zone '\(timeZone)' is unknown or ambiguous: \(TimeZoneParser.formatHint)",
                code: .usage
            )
        }
        return zone
    }

    /// Returns the selected period, or nil if no period option is set.
    func period(_ zone: TimeZone, now: Instant) throws -> ReportPeriod? {
        if let month {
            guard let period = ReportPeriod(month: month, zone: zone) else {
                throw CommandError("--month '\(month)' is not a valid month: use the form 2026-10", code: .usage)
            }
            return period
        }
        if let last {
            let interval = TimeRange(from: now + (.zero - (try Self.parseDuration(last, of: "--last"))), to: now)
            return ReportPeriod(interval, name: "last \(last)", zone: zone)
        }
        guard let from else { return nil }
        let start = try Self.parseInstant(from, "--from", zone)
        let end = try to.map { try Self.parseInstant($0, "--to", zone) } ?? now
        guard start < end else {
            throw CommandError("--from \(from) must be before the end of the period", code: .usage)
        }
        return ReportPeriod(TimeRange(from: start, to: end), name: "\(from) to \(to ?? "now")", zone: zone)
    }

    static func parseDuration(_ text: String, of option: String) throws -> Duration {
        guard let length = DurationSyntax.parse(text, in: .seconds(1) ... .seconds(100_000 * 86_400)) else {
            throw CommandError(
                "\(option) '\(text)' is not a valid duration: use a value such as 30d, 12h or 90m",
                code: .usage
            )
        }
        return length
    }

    private static func parseInstant(_ text: String, _ option: String, _ zone: TimeZone) throws -> Instant {
        guard let instant = TypedTime(text)?.start(in: zone) else {
            throw CommandError(
                "\(option) '\(text)' is not a valid date or time: use the form \(TypedTime.examples)",
                code: .usage
            )
        }
        return instant
    }
}
