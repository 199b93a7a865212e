/// The days of a period in weeks from Monday to Sunday, each with its downtime.
package struct ReportCalendar {
    struct Day {
        var date: String
        /// The day of the month. The month is added where it changes.
        var label: String
        var style: TextStyle
        var marks: [ReportText]
    }

    /// Nil stands for a day outside the period.
    let weeks: [[Day?]]

    static let weekdays = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"]
    static let legend: [ReportText] = [
        "✓ no outage", "✗ downtime", "○ planned or excluded downtime", "? no data", "◆ maintenance",
    ]

    /// Nil for a period of one day, or of more than a quarter.
    init?(_ days: [AvailabilityReport.Day], at daysPath: String) {
        guard let first = days.first, let last = days.last, (3...93).contains(days.count) else { return nil }
        let isOneMonth = first.date.prefix(7) == last.date.prefix(7)
        var cells = [Day?](repeating: nil, count: first.weekday - 1)
        for (path, day) in days.withPaths(daysPath) {
            let hasMonth = !isOneMonth && (day.date == first.date || day.date.hasSuffix("-01"))
            let label = hasMonth ? String(day.date.suffix(5)) : String(day.date.suffix(2).drop { $0 == "0" })
            cells.append(Day(date: day.date, label: label, style: day.style, marks: day.marks(at: path)))
        }
        cells += [Day?](repeating: nil, count: (7 - cells.count % 7) % 7)
        weeks = stride(from: 0, to: cells.count, by: 7).map { Array(cells[$0..<$0 + 7]) }
    }
}

extension AvailabilityReport.Day {
    fileprivate var style: TextStyle {
        if secondsDown == 0 { return known ? .good : .plain }
        return max(secondsDownPlanned, secondsExcluded) < secondsDown ? .bad : .warning
    }

    fileprivate func marks(at path: String) -> [ReportText] {
        func mark(_ label: ReportText, _ seconds: Double, _ key: String) -> ReportText {
            .list([label, .duration(seconds, at: "\(path).\(key)")], separator: " ")
        }
        var marks: [ReportText] = []
        if secondsDown > 0 {
            marks.append(mark(.verbatim(style == .bad ? "✗" : "○"), secondsDown, "secondsDown"))
        } else if known {
            marks.append(.verbatim("✓"))
        }
        if secondsObserved == 0 {
            marks.append(.verbatim("?"))
        } else if !known || secondsUnobserved >= 60 {
            marks.append(mark("? no data", secondsUnobserved, "secondsUnobserved"))
        }
        if maintenances > 0 { marks.append(.verbatim("◆")) }
        return marks
    }
}
