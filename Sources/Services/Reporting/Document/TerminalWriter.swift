extension Document {
    /// For a terminal of `width` columns and `height` rows. If `height` is nil, no rows are omitted.
    package func text(width: Int, height: Int? = nil, color: Bool) -> String {
        TerminalWriter(writer: ReportTextWriter(.plain, page), width: width, color: color).text(
            of: self,
            height: height
        )
    }
}

private struct TerminalWriter {
    let writer: ReportTextWriter
    let width: Int
    let color: Bool

    /// The lines below the tables: an empty one, two of text and the shell prompt.
    private static let reservedLines = 4

    func text(of document: Document, height: Int?) -> String {
        let head =
            [Document.Block.heading(document.title)] + (document.subtitles + document.summary).map { .paragraph($0) }
        let tables = document.sections.flatMap(\.blocks).compactMap {
            if case .table(let table) = $0 { table } else { nil }
        }
        let firstTable = document.sections.firstIndex {
            $0.blocks.contains { if case .table = $0 { true } else { false } }
        }
        let parts = document.sections.map { lines(of: $0.blocks) }
        let (above, below) = (
            [lines(of: head)] + parts.prefix(firstTable ?? parts.count), parts.dropFirst(firstTable ?? parts.count)
        )
        let used = above.joined().split(separator: "\n").count + Self.reservedLines + tables.count { $0.remark != nil }
        let counts = rowCounts(of: tables, in: height.map { $0 - used })
        let shown = zip(tables, counts).map(text)
        let isCut = counts != tables.map(\.rows.count)
        let rest =
            lines(of: tables.dropFirst(counts.count).compactMap(\.summary).map { .paragraph($0) }) + below.joined()
            + (isCut ? writer.write(document.footer) + "\n" : "")
        return (above + shown + [rest]).filter { !$0.isEmpty }.joined(separator: "\n")
    }

    private func lines(of blocks: [Document.Block]) -> String {
        func wrapped(_ text: ReportText, _ style: TextStyle) -> String {
            let line = writer.write(text)
            return line.isEmpty ? "" : TextWrapper.text([(line, style)], width: width, color: color)
        }
        return blocks.map { block in
            switch block {
            case .paragraph(let text, let style): wrapped(text, style)
            case .note(let text): wrapped(text, .plain)
            case .heading(let text): wrapped(text, .bold)
            case .definitions(let entries):
                entries.map { wrapped(.list([$0.term, $0.meaning], separator: ": "), .plain) }.joined()
            // An item may hold a command or a line of a log, so it is not wrapped.
            case .list(let items): items.joined().map { TerminalText.sanitized(writer.write($0)) + "\n" }.joined()
            case .table, .calendar, .signatures, .chart: ""
            }
        }.joined()
    }

    private func text(of table: Document.Table, rows count: Int) -> String {
        var shown = TextTable(
            table.columns.map { original in
                var column = original
                column.title = writer.wording.inOwnWords(original.title)
                return column
            }
        )
        for row in table.rows.prefix(count) { shown.add(row.map(cell)) }
        let text = shown.render(width: width, color: color)
        let remark = table.remark.flatMap { text.contains($0.column) ? writer.write($0.text) + "\n" : nil }
        return text + (count < table.rows.count ? "and \(table.rows.count - count) more\n" : "") + (remark ?? "")
    }

    /// A cell has no room for details.
    private func cell(_ text: ReportText) -> TextTable.Cell {
        switch text {
        case .tinted(let text, let style), .result(let text, let style): TextTable.Cell(cell(text).text, style)
        case .detailed(let main, _): cell(main)
        default: TextTable.Cell(writer.write(text))
        }
    }

    /// Removes rows, from the longest table first, until the tables fit. The last tables are dropped if that is not enough.
    private func rowCounts(of tables: [Document.Table], in maxLines: Int?) -> [Int] {
        let (all, essential) = (tables.map(\.rows.count), tables.prefix(while: \.isEssential).count)
        guard let maxLines else { return all }
        var counts = all
        // Each table also needs an empty line and a header, and one more line if rows are omitted.
        while zip(counts, all).reduce(0, { $0 + $1.0 + ($1.0 < $1.1 ? 3 : 2) }) > maxLines {
            let candidates = counts.dropFirst(counts.count > essential ? essential : 0)
            guard let maxCount = candidates.max(), let index = candidates.lastIndex(of: maxCount) else { break }
            if maxCount > 2 {
                counts[index] -= 1
            } else if counts.count > max(1, essential) {
                counts = Array(all.prefix(counts.count - 1))
            } else {
                break
            }
        }
        return counts
    }
}
