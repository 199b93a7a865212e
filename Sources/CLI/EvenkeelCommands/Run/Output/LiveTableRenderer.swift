import Reporting

/// Draws log lines on a terminal, with a table below them that is redrawn in place.
///
/// No special terminal mode stays active between redraws, so the terminal is still usable if the program dies.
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

    /// Returns how many terminal rows a line takes. A line that was already drawn wraps if the window gets narrower.
    private static func rows(of line: String, columns: Int) -> Int {
        max(1, (TerminalText.width(line) + columns - 1) / max(1, columns))
    }
}
