/// A column of a table in a report: one description for the terminal and for the page.
struct ReportColumn<Row> {
    /// On a terminal.
    let title: TextTable.Column
    let cell: (Row) -> TextTable.Cell
    /// On the page, in English.
    let heading: String
    /// The whole element, of a row that stands at `path` in the JSON; nil for a column that the page does not have.
    let markup: ((Row, HTMLPageContext, _ path: String) -> HTMLMarkup)?
}

extension ReportColumn {
    /// The first column: what the row speaks of.
    static func name(_ title: String, _ heading: String, _ name: @escaping (Row) -> String) -> ReportColumn {
        ReportColumn(
            title: .left(title, mayShrink: true),
            cell: { .init(name($0)) },
            heading: heading,
            markup: { row, _, _ in "<th scope=\"row\" class=\"l\" translate=\"no\">\(name(row))</th>" }
        )
    }

    /// A word on the thing, for which a narrow terminal has no room.
    static func word(
        _ title: String,
        _ heading: String,
        isExtra: Bool = true,
        _ word: @escaping (Row) -> String
    ) -> ReportColumn {
        ReportColumn(
            title: .left(title, isExtra: isExtra),
            cell: { .init(word($0)) },
            heading: heading,
            markup: { row, page, _ in "<td class=\"l\">\(page.translate(word(row)))</td>" }
        )
    }

    /// - Parameters:
    ///   - key: where the figure stands in the JSON, seen from its row; nil where the page has no such column.
    ///   - isExtra: a narrow terminal leaves it out.
    ///   - alarm: how a terminal shows what is more than zero.
    static func figure(
        _ title: String,
        _ heading: String,
        at key: String?,
        isExtra: Bool = false,
        alarm: TextStyle = .plain,
        _ figure: @escaping (Row) -> ReportNumber
    ) -> ReportColumn {
        ReportColumn(
            title: .right(title, isExtra: isExtra),
            cell: { row in
                let figure = figure(row)
                return .init(figure.text ?? "—", figure.value ?? 0 > 0 ? alarm : .plain)
            },
            heading: heading,
            markup: key.map { key in { "<td>\($1.figure(figure($0), at: "\($2).\(key)"))</td>" } }
        )
    }
}

/// A figure, and the way in which people read it; nil where nobody can tell.
enum ReportNumber {
    case count(Int)
    case duration(Double?)
    case latency(Double?)
    /// An availability, cut and not rounded.
    case percent(Double?)
    /// How much of the time somebody looked.
    case coverage(Double?)
    /// What is spent or failed, rounded up.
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
    /// The rows as a terminal shows them.
    init<Row>(_ columns: [ReportColumn<Row>], _ rows: some Sequence<Row>) {
        self.init(columns.map(\.title))
        for row in rows { add(columns.map { $0.cell(row) }) }
    }
}

extension HTMLPageContext {
    /// The rows as a page shows them.
    ///
    /// - Parameters:
    ///   - rows: each with its place in the JSON's list.
    ///   - list: what the JSON calls that list; one that stands alone has no place.
    func table<Row>(
        _ caption: String,
        _ columns: [ReportColumn<Row>],
        _ rows: [(offset: Int, element: Row)],
        of list: String,
        isList: Bool = true
    ) -> HTMLMarkup {
        let shown = columns.filter { $0.markup != nil }
        let lines = rows.map { index, row in
            shown.compactMap { $0.markup?(row, self, isList ? "\(list).\(index)" : list) }.joined
        }
        let left = shown.prefix { $0.title.alignment == .left }.count
        return table(caption, shown.map(\.heading), left: left, lines)
    }
}
