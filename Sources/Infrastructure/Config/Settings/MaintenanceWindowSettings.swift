import ClusterModel

/// A maintenance window as it is written: `Sat 01:00-05:00 Asia/Seoul`, `2027-03-13 01:00-03:00 UTC`.
package struct MaintenanceWindowSettings: Hashable, Sendable {
    /// Why a text is no window, and what to write instead.
    package struct Problem: Error {
        package let fix: String
    }

    /// The weekdays on which the window opens. 0 is Sunday.
    package var days: Set<Int> = []
    /// Limits `days` to their first, second … occurrence in each month. -1 is the last one. Empty for every week.
    package var weeksOfMonth: Set<Int> = []
    /// The dates on which the window opens, as `2027-03-13`. They take the place of `days`.
    package var dates: Set<String> = []
    /// The opening time, in minutes after midnight.
    package var start: Int
    /// The closing time, in minutes after midnight. If it is not after `start`, the window closes on the next day.
    package var end: Int
    /// A name of the IANA time zone database.
    package var zone: String
    /// True if the window needs no time zone because it is always open, and UTC is not the local one.
    /// Nothing else may then take its zone from this window.
    let lacksZone: Bool

    package static let formatHint =
        "use the form `Sat 01:00-05:00 Asia/Seoul`; days can be `Mon-Fri`, `Sat,Sun`, `daily`, `2nd Sat` or `2027-03-13`"

    private static let dayNames = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"]
    private static let weekNames = [
        1: ["1st", "first"], 2: ["2nd", "second"], 3: ["3rd", "third"], 4: ["4th", "fourth"], 5: ["5th", "fifth"],
        -1: ["last"],
    ]

    /// Reads a stored window. Nil if the text is invalid.
    package init?(_ text: some StringProtocol) {
        guard case .success(let window) = Result(catching: { try Self(parsing: String(text)) }) else { return nil }
        self = window
    }

    /// Refuses a window without a time zone, if it would open at other times in `localZone` than in UTC.
    package init(parsing text: String, in localZone: LocalTimeZone = .utc) throws(Problem) {
        let words = Self.words(of: text)
        guard let place = words.firstIndex(where: { $0.contains(":") }), place > 0, words.count - place <= 2 else {
            throw Problem(fix: Self.formatHint)
        }
        let times = words[place].split(separator: "-", omittingEmptySubsequences: false)
        guard times.count == 2, let start = Self.minutes(times[0]), let end = Self.minutes(times[1]), start < 1440
        else {
            throw Problem(fix: "write the times as `01:00-05:00`")
        }
        if times[1].count == 4, end <= start, start < 13 * 60 {
            throw Problem(
                fix: "`\(times[1])` could be a.m. or p.m.: use a two-digit, 24-hour time"
            )
        }
        (self.start, self.end, zone) = (start, end, words.dropFirst(place + 1).first.map(String.init) ?? "UTC")
        lacksZone = words.count - place == 1 && !localZone.isUTC
        try readDays(words[..<place].map { $0.lowercased() })
        if lacksZone, !isAlwaysOpen {
            throw Problem(fix: "add a time zone, as in `\(text) \(localZone.name)` or `\(text) UTC`")
        }
    }

    private var isAlwaysOpen: Bool { days.count == 7 && start == end % 1440 }

    private mutating func readDays(_ words: [String]) throws(Problem) {
        if words.count == 1, words[0].first?.isNumber == true, words[0].last?.isNumber == true {
            for date in words[0].split(separator: ",", omittingEmptySubsequences: false).map(String.init) {
                guard date.count == 10, TypedTime(date) != nil else {
                    throw Problem(
                        fix: "`\(date)` is not a date: use the form 2027-03-13, and separate dates with commas"
                    )
                }
                dates.insert(date)
            }
            return
        }
        let isMonthly = words.last == "month"
        var words = words.filter { !["the", "of", "each", "month", "and", "&", "on"].contains($0) }
        if words.count > 2, words.last == "every" { words.removeLast() }
        if words.first == "every" {
            if words.count > 2, !isMonthly {
                throw Problem(
                    fix:
                        "the schedule is ambiguous, as it could mean every few weeks or once a month; for the second Saturday of each month, use `2nd Sat`"
                )
            }
            words.removeFirst()
        }
        guard let last = words.last, let days = Self.days(last[...]) else { throw Problem(fix: Self.formatHint) }
        self.days = days
        for word in words.dropLast().flatMap({ $0.split(separator: ",") }) {
            guard let week = Self.weekNames.first(where: { $0.value.contains(String(word)) })?.key else {
                throw Problem(fix: Self.formatHint)
            }
            weeksOfMonth.insert(week)
        }
        if isMonthly, weeksOfMonth.isEmpty {
            throw Problem(fix: "specify which week of the month, as in `2nd Sat` or `last Sun`")
        }
        if !weeksOfMonth.isEmpty, days.count > 1 {
            throw Problem(
                fix:
                    "a monthly window can name only one day of the week; add a separate window for each day"
            )
        }
    }

    /// The window in the syntax of the settings.
    package var text: String {
        func time(_ minutes: Int) -> String {
            [minutes / 60, minutes % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }.joined(separator: ":")
        }
        let weeks = [1, 2, 3, 4, 5, -1].filter(weeksOfMonth.contains).compactMap { Self.weekNames[$0]?.first }
        let names = days.sorted().map { String(Self.dayNames[$0].prefix(3)) } + dates.sorted()
        return [weeks.joined(separator: ","), names.joined(separator: ","), "\(time(start))-\(time(end))", zone]
            .filter { !$0.isEmpty }.joined(separator: " ")
    }

    /// Splits a window at spaces, except at those beside a comma or a dash. An en dash counts as a hyphen.
    private static func words(of text: String) -> [Substring] {
        var joined = text.replacing("\u{2013}", with: "-").split(whereSeparator: \.isWhitespace).joined(separator: " ")
        for sign in [",", "-"] { joined = joined.replacing(" " + sign, with: sign).replacing(sign + " ", with: sign) }
        return joined.split(separator: " ")
    }

    private static func days(_ text: Substring) -> Set<Int>? {
        if text.lowercased() == "daily" { return Set(0...6) }
        var days: Set<Int> = []
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            let ends = part.split(separator: "-", omittingEmptySubsequences: false).map { word in
                word.count < 3 ? nil : dayNames.firstIndex { $0.hasPrefix(word.lowercased()) }
            }
            switch ends.count {
            case 1:
                guard let day = ends[0] else { return nil }
                days.insert(day)
            case 2:
                guard let first = ends[0], let last = ends[1] else { return nil }
                let count = (last - first + 7) % 7
                days.formUnion((0...count).map { (first + $0) % 7 })
            default: return nil
            }
        }
        return days
    }

    /// Parses `HH:MM` or `H:MM` into minutes after midnight. `24:00` is the end of the day.
    private static func minutes(_ text: Substring) -> Int? {
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        guard parts.count == 2, (1...2).contains(parts[0].count), parts[1].count == 2 else { return nil }
        guard let hour = Int(parts[0]), let minute = Int(parts[1]), (0...59).contains(minute) else { return nil }
        guard (0...23).contains(hour) || (hour == 24 && minute == 0) else { return nil }
        return hour * 60 + minute
    }
}
