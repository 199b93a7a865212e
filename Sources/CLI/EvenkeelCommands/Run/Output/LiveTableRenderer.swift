import Reporting

/// Draws log lines on a terminal, and below them a table. The log lines stay, and the table is replaced at each redraw.
///
/// After each redraw, the cursor is at the start of the line below the table, and no special terminal mode is active.
/// So the terminal stays usable if the program dies.
struct LiveTableRenderer: Hashable, Sendable {
    private var drawn: [String] = []

    init() {}

    /// Returns the text and escape sequences for one redraw. They erase the old table, and print the new log lines and
    /// the new table.
    mutating func frame(history: [String], table: [String], in size: TerminalSize) -> String {
        let rows = drawn.reduce(0) { $0 + Self.rows(of: $1, columns: size.columns) }
        let erase = rows > 0 ? "\r\u{1B}[\(rows)A\u{1B}[J" : ""
        if history.isEmpty, table == drawn { return "" }
        drawn = table
        return erase + (history + table).map { $0 + "\n" }.joined()
    }

    /// Returns how many terminal rows a line takes. This can be more than one: a terminal that has become narrower
    /// wraps the lines that were already drawn.
    private static func rows(of line: String, columns: Int) -> Int {
        max(1, (TerminalText.width(line) + columns - 1) / max(1, columns))
    }
}
