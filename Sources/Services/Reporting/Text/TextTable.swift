/// Rows of text in aligned columns, for a terminal or a file.
///
/// If the table is too wide, columns with `mayShrink` are truncated first. Then columns with `isExtra` are omitted.
/// A column with `isName` is truncated last. Widths are in terminal columns, so that wide Korean characters line up.
///
///     var table = TextTable([.left("NODE", mayShrink: true), .right("WAVE")])
///     table.add([.init("worker-1"), .init("1")])
///     print(table.render(width: 80, color: false), terminator: "")
package struct TextTable: Hashable, Sendable {
    package struct Column: Hashable, Sendable {
        package enum Alignment: Hashable, Sendable { case left, right }

        package var title: String
        package var alignment: Alignment
        package var mayShrink: Bool
        /// True if the column is omitted when the table is wider than the terminal.
        package var isExtra: Bool
        /// True if the column says what each row is about. A row is of little use without its whole name.
        package var isName = false

        package static func name(_ title: String) -> Column {
            Column(title: title, alignment: .left, mayShrink: false, isExtra: false, isName: true)
        }

        package static func left(_ title: String, mayShrink: Bool = false, isExtra: Bool = false) -> Column {
            Column(title: title, alignment: .left, mayShrink: mayShrink, isExtra: isExtra)
        }

        package static func right(_ title: String, mayShrink: Bool = false, isExtra: Bool = false) -> Column {
            Column(title: title, alignment: .right, mayShrink: mayShrink, isExtra: isExtra)
        }
    }

    package struct Cell: Hashable, Sendable {
        package var text: String
        package var style: TextStyle

        package init(_ text: String, _ style: TextStyle = .plain) {
            self.text = TerminalText.sanitized(text)
            self.style = style
        }
    }

    package private(set) var columns: [Column]
    package private(set) var rows: [[Cell]] = []

    package init(_ columns: [Column]) {
        self.columns = columns
    }

    /// Adds a row. Missing cells stay empty, and cells beyond the last column are dropped.
    package mutating func add(_ cells: [Cell]) {
        let missing = max(0, columns.count - cells.count)
        rows.append(cells.prefix(columns.count) + Array(repeating: Cell(""), count: missing))
    }

    /// Renders the titles and the rows, each ending with a newline. Empty if there are no rows.
    ///
    /// - Parameter width: the terminal's width in columns. With nil, nothing is truncated.
    package func render(width: Int? = nil, color: Bool) -> String {
        if rows.isEmpty { return "" }
        if let width, minWidth > width, let extra = columns.lastIndex(where: \.isExtra) {
            return without(extra).render(width: width, color: color)
        }
        let widths = fitted(naturalWidths, to: width)
        return lines.map { line($0, widths, color: color) + "\n" }.joined()
    }

    /// Renders every column. Those that do not fit continue in a further table, which repeats the first column.
    package func renderInParts(width: Int, color: Bool) -> String {
        var first = self
        while first.columns.count > 2, first.naturalWidths.reduce(-Self.gap.count, { $0 + $1 + Self.gap.count }) > width
        {
            first = first.without(first.columns.count - 1)
        }
        let text = first.render(color: color)
        if rows.isEmpty || first.columns.count == columns.count { return text }
        let rest = first.columns.dropFirst().reduce(self) { table, _ in table.without(1) }
        return text + "\n" + rest.renderInParts(width: width, color: color)
    }

    private var lines: [[Cell]] { [columns.map { Cell($0.title, .dim) }] + rows }

    private func without(_ column: Int) -> TextTable {
        var other = self
        other.columns.remove(at: column)
        for row in rows.indices { other.rows[row].remove(at: column) }
        return other
    }

    // MARK: Widths

    private static let gap = "  "
    private static let minColumnWidth = 8

    private var naturalWidths: [Int] {
        let lines = lines
        return columns.indices.map { column in lines.map { TerminalText.width($0[column].text) }.max() ?? 0 }
    }

    /// The table's width if every column with `mayShrink` is fully truncated.
    private var minWidth: Int {
        zip(columns, naturalWidths).reduce(Self.gap.count * max(0, columns.count - 1)) { sum, column in
            sum + (column.0.mayShrink ? min(column.1, Self.minColumnWidth) : column.1)
        }
    }

    private func fitted(_ natural: [Int], to width: Int?) -> [Int] {
        guard let width else { return natural }
        var widths = natural
        var excess = natural.reduce(0, +) + Self.gap.count * max(0, columns.count - 1) - width
        while excess > 0 {
            let wide = columns.indices.filter { widths[$0] > Self.minColumnWidth }
            let others = wide.filter { columns[$0].mayShrink }
            let shrinking = others.isEmpty ? wide.filter { columns[$0].isName } : others
            guard let widest = shrinking.max(by: { widths[$0] < widths[$1] }) else { break }
            widths[widest] -= 1
            excess -= 1
        }
        return widths
    }

    // MARK: Lines

    private func line(_ cells: [Cell], _ widths: [Int], color: Bool) -> String {
        var line = columns.indices.map { padded(cells[$0], column: $0, widths[$0], color: color) }
            .joined(separator: Self.gap)
        while line.last == " " { line.removeLast() }
        return line
    }

    private func padded(_ cell: Cell, column: Int, _ width: Int, color: Bool) -> String {
        let text = TerminalText.truncated(cell.text, to: width)
        let padding = String(repeating: " ", count: max(0, width - TerminalText.width(text)))
        let styled = cell.style.apply(to: text, color: color)
        return columns[column].alignment == .left ? styled + padding : padding + styled
    }
}
