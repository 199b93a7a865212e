import Reporting

/// A part of a change request. Its texts are already translated, and contain no markup.
enum ChangeRequestBlock {
    /// A text, and a command after it. Either can be empty.
    struct Line {
        var text: String
        var command = ""
    }

    /// - Parameter style: the CSS class of the badge.
    case verdict(String, style: String, text: String)
    case heading(String)
    case text(String)
    /// The first line of each item is its title, and the others are listed below it.
    case list([[Line]])
    /// Terms, each with its sentences.
    case facts([(term: String, text: String)])
    /// The roles of the people who sign.
    case signatures([String])
    case table([String], [[Line]])
}

extension ChangeRequestBlock {
    var markdown: String {
        switch self {
        case .verdict(let word, _, let text): return "**\(MarkdownText.escaped(word))** \(MarkdownText.escaped(text))"
        case .heading(let text): return "## \(MarkdownText.escaped(text))"
        case .text(let text): return MarkdownText.escaped(text)
        case .list(let items):
            let lines = items.flatMap { $0.enumerated().map { ($0 == 0 ? "- " : "  - ") + Self.markdown($1) } }
            return lines.joined(separator: "\n")
        case .facts(let facts):
            return facts.map { "- **\(MarkdownText.escaped($0))**: \(MarkdownText.escaped($1))" }.joined(
                separator: "\n"
            )
        case .signatures(let roles):
            return roles.map { "\(MarkdownText.escaped($0)): \(String(repeating: "\\_", count: 24))" }.joined(
                separator: "\n\n"
            )
        case .table(let heads, let rows):
            // A bar ends a cell even inside a code span.
            let cells = rows.map { row in
                row.map { Self.markdown(Line(text: $0.text, command: $0.command.replacing("|", with: "\\|"))) }
            }
            let lines = [heads.map(MarkdownText.escaped), heads.map { _ in "---" }] + cells
            return lines.map { "| \($0.joined(separator: " | ")) |" }.joined(separator: "\n")
        }
    }

    private static func markdown(_ line: Line) -> String {
        let text = MarkdownText.escaped(line.text)
        if line.command.isEmpty { return text }
        let command = TerminalText.sanitized(line.command)
        let (quote, space) = (backticks(around: command), command.contains("`") ? " " : "")
        return "\(text)\(text.isEmpty ? "" : " ")\(quote)\(space)\(command)\(space)\(quote)"
    }

    /// Returns more backticks than any sequence of them in the text.
    private static func backticks(around text: String) -> String {
        let longest = text.matches(of: /`+/).map(\.0.count).max() ?? 0
        return String(repeating: "`", count: longest + 1)
    }
}

extension ChangeRequestBlock {
    func html(on page: HTMLPageFormatter) -> HTMLMarkup {
        switch self {
        case .verdict(let word, let style, let text):
            return "<p class=\"verdict\">\(page.badge(word, style)) \(text)</p>\n"
        case .heading(let text): return "<h2>\(text)</h2>\n"
        case .text(let text): return "<p>\(text)</p>\n"
        case .list(let items):
            let entries = items.map { lines -> HTMLMarkup in
                let below = lines.dropFirst().map { "<div class=\"soft\">\(Self.html($0))</div>" as HTMLMarkup }
                return "<li>\(lines.prefix(1).map(Self.html).joined)\(below.joined)</li>"
            }
            return "<ul style=\"display:grid;gap:.3rem;overflow-wrap:anywhere\">\(entries.joined)</ul>\n"
        case .facts(let facts): return "<dl>\(facts.map { "<dt>\($0)</dt><dd>\($1)</dd>" as HTMLMarkup }.joined)</dl>\n"
        case .signatures(let roles):
            return "<p class=\"signatures\">\(roles.map { "<span>\($0)</span>" as HTMLMarkup }.joined)</p>\n"
        case .table(let heads, let rows):
            let cells = rows.map { row -> HTMLMarkup in
                let rest = zip(heads, row).dropFirst().map {
                    "<td class=\"l wrap\" data-label=\"\($0)\"><div>\(Self.html($1))</div></td>" as HTMLMarkup
                }
                return "<th scope=\"row\" class=\"l wrap\">\(Self.html(row[0]))</th>\(rest.joined)"
            }
            return page.table(heads.joined(separator: ", "), heads, left: heads.count, cells)
        }
    }

    private static func html(_ line: Line) -> HTMLMarkup {
        if line.command.isEmpty { return "\(line.text)" }
        return "\(line.text) <code translate=\"no\">\(line.command)</code>"
    }
}
