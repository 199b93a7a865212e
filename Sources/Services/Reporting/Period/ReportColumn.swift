/// Defines a column of a report table, for both the terminal and the pages.
struct ReportColumn<Row> {
    /// The column's title and layout in the terminal.
    let terminalColumn: TextTable.Column
    /// The heading on a page, in English.
    let heading: String
    /// `path` locates the row in the report's JSON.
    let cell: (Row, _ path: String) -> ReportText
}

extension ReportColumn {
    /// Creates the first column of a table, which says what each row is about.
    static func name(_ title: String, _ heading: String, _ name: @escaping (Row) -> String) -> ReportColumn {
        ReportColumn(terminalColumn: .name(title), heading: heading) { row, _ in .name(name(row)) }
    }

    /// Creates a column with a further name, such as a zone. It is omitted if the terminal is too narrow.
    static func extraName(_ title: String, _ heading: String, _ name: @escaping (Row) -> String) -> ReportColumn {
        ReportColumn(terminalColumn: .left(title, isExtra: true), heading: heading) { row, _ in .name(name(row)) }
    }

    /// Creates a column with a fixed English text, which a page translates.
    static func word(_ title: String, _ heading: String, _ word: @escaping (Row) -> String) -> ReportColumn {
        ReportColumn(terminalColumn: .left(title), heading: heading) { row, _ in .words(word(row)) }
    }

    /// Creates a column that shows a number.
    ///
    /// - Parameters:
    ///   - key: the number's path in the report's JSON, relative to its row.
    ///   - isExtra: whether the column is omitted in a narrow terminal.
    ///   - alarm: the terminal style for values above zero.
    static func figure(
        _ title: String,
        _ heading: String,
        at key: String,
        isExtra: Bool = false,
        alarm: TextStyle = .plain,
        _ figure: @escaping (Row) -> ReportNumberWithFormat
    ) -> ReportColumn {
        ReportColumn(terminalColumn: .right(title, isExtra: isExtra), heading: heading) { row, path in
            .tinted(.number(figure(row), at: "\(path).\(key)"), figure(row).value ?? 0 > 0 ? alarm : .plain)
        }
    }
}

/// A number in a report, together with its display format. The value is nil if it is unknown.
package enum ReportNumberWithFormat: Sendable {
    case count(Int)
    case duration(Double?)
    /// A duration without parts of a second.
    case wholeDuration(Double?)
    case latency(Double?)
    /// A target, shown with the digits that it has.
    case percent(Double?)
    /// A measured availability. The value is truncated, so that it never looks better than it is.
    case availability(Double?, target: Double? = nil)
    /// The fraction of the time that was observed.
    case coverage(Double?)

    var value: Double? {
        switch self {
        case .count(let number): Double(number)
        case .duration(let value), .wholeDuration(let value), .latency(let value): value
        case .percent(let share), .availability(let share, _), .coverage(let share): share
        }
    }

    /// The value as the report's JSON has it.
    var exactText: String? {
        if case .count(let number) = self { return "\(number)" }
        return value.map { "\($0)" }
    }

    /// The English text for an unknown value.
    var missingText: String {
        if case .availability = self { "no data" } else { "—" }
    }

    var text: String? {
        switch self {
        case .count(let number): "\(number)"
        case .duration(let seconds): seconds.map { ReportNumberFormatter.duration($0) }
        case .latency(let seconds): seconds.map { ReportNumberFormatter.latency($0) }
        case .percent(let share): share.map { ReportNumberFormatter.percent($0) }
        case .coverage(let share): share.map { ReportNumberFormatter.coverage($0) }
        case .wholeDuration(let seconds): seconds.map { ReportNumberFormatter.wholeDuration($0) }
        case .availability(let share, let target): share.map { ReportNumberFormatter.availability($0, target: target) }
        }
    }
}

extension Document.Table {
    /// For a page. Each row comes with its path in the report's JSON.
    init<Row>(_ caption: String, _ columns: [ReportColumn<Row>], _ rows: [(path: String, row: Row)]) {
        self.init(
            caption: caption,
            headings: columns.map(\.heading),
            textColumns: columns.prefix { $0.terminalColumn.alignment == .left }.count,
            rows: rows.map { entry in columns.map { $0.cell(entry.row, entry.path) } }
        )
    }

    /// For a terminal.
    init<Row>(_ columns: [ReportColumn<Row>], _ rows: [Row]) {
        self.init(columns.map(\.terminalColumn), rows: rows.map { row in columns.map { $0.cell(row, "") } })
    }
}
