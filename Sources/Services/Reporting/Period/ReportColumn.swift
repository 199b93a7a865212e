/// Defines a column of a report table, for both the terminal and the HTML page.
struct ReportColumn<Row> {
    /// The column's title and layout in the terminal.
    let terminalColumn: TextTable.Column
    let cell: (Row) -> TextTable.Cell
    /// The heading in English, before translation.
    let htmlHeading: String
    /// Renders the cell of one row. Nil if the HTML page omits this column. `path` locates the row in the report's
    /// JSON.
    let htmlCell: ((Row, HTMLPageFormatter, _ path: String) -> HTMLMarkup)?
}

extension ReportColumn {
    /// Creates the first column of a table, which shows the name of each row, such as a workload or node name.
    static func name(_ title: String, _ heading: String, _ name: @escaping (Row) -> String) -> ReportColumn {
        ReportColumn(
            terminalColumn: .left(title, mayShrink: true),
            cell: { .init(name($0)) },
            htmlHeading: heading,
            htmlCell: { row, _, _ in "<th scope=\"row\" class=\"l\" translate=\"no\">\(name(row))</th>" }
        )
    }

    /// Creates a column with a short text. By default, the column is omitted if the terminal is too narrow.
    static func word(
        _ title: String,
        _ heading: String,
        isExtra: Bool = true,
        _ word: @escaping (Row) -> String
    ) -> ReportColumn {
        ReportColumn(
            terminalColumn: .left(title, isExtra: isExtra),
            cell: { .init(word($0)) },
            htmlHeading: heading,
            htmlCell: { row, page, _ in "<td class=\"l\">\(page.translate(word(row)))</td>" }
        )
    }

    /// Creates a column that shows a number.
    ///
    /// - Parameters:
    ///   - key: the number's path in the report's JSON, relative to its row. Nil if the HTML page omits the column.
    ///   - isExtra: whether the column is omitted in a narrow terminal.
    ///   - alarm: the terminal style for values above zero.
    static func figure(
        _ title: String,
        _ heading: String,
        at key: String?,
        isExtra: Bool = false,
        alarm: TextStyle = .plain,
        _ figure: @escaping (Row) -> ReportNumberWithFormat
    ) -> ReportColumn {
        ReportColumn(
            terminalColumn: .right(title, isExtra: isExtra),
            cell: { row in
                let figure = figure(row)
                return .init(figure.text ?? "—", figure.value ?? 0 > 0 ? alarm : .plain)
            },
            htmlHeading: heading,
            htmlCell: key.map { key in { "<td>\($1.figure(figure($0), at: "\($2).\(key)"))</td>" } }
        )
    }
}

/// A number in a report, together with its display format. The value is nil if it is unknown.
enum ReportNumberWithFormat {
    case count(Int)
    case duration(Double?)
    case latency(Double?)
    /// An availability, shown as a percentage. The value is truncated, so that it never looks better than it is.
    case percent(Double?)
    /// The fraction of the time that was observed.
    case coverage(Double?)
    /// A fraction where a higher value is worse, such as the used part of an error budget. It is rounded up for
    /// display.
    case fraction(Double?)

    var value: Double? {
        switch self {
        case .count(let number): Double(number)
        case .duration(let value), .latency(let value), .percent(let value), .coverage(let value), .fraction(let value):
            value
        }
    }

    var text: String? {
        switch self {
        case .count(let number): "\(number)"
        case .duration(let seconds): seconds.map { ReportNumberFormatter.duration($0) }
        case .latency(let seconds): seconds.map { ReportNumberFormatter.latency($0) }
        case .percent(let share): share.map { ReportNumberFormatter.percent($0) }
        case .coverage(let share): share.map { ReportNumberFormatter.coverage($0) }
        case .fraction(let share): share.map { ReportNumberFormatter.fraction($0) }
        }
    }
}

extension TextTable {
    /// Creates a terminal table from column definitions and rows.
    init<Row>(_ columns: [ReportColumn<Row>], _ rows: some Sequence<Row>) {
        self.init(columns.map(\.terminalColumn))
        for row in rows { add(columns.map { $0.cell(row) }) }
    }
}

extension HTMLPageFormatter {
    /// Renders the rows as an HTML table, and marks each number with its path in the report's JSON.
    ///
    /// - Parameter list: the JSON key of the array of rows, or of a single object if `isList` is false.
    func table<Row>(
        _ caption: String,
        _ columns: [ReportColumn<Row>],
        _ rows: [(offset: Int, element: Row)],
        of list: String,
        isList: Bool = true
    ) -> HTMLMarkup {
        let shown = columns.filter { $0.htmlCell != nil }
        let lines = rows.map { index, row in
            shown.compactMap { $0.htmlCell?(row, self, isList ? "\(list).\(index)" : list) }.joined
        }
        let left = shown.prefix { $0.terminalColumn.alignment == .left }.count
        return table(caption, shown.map(\.htmlHeading), left: left, lines)
    }
}
