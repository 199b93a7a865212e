import ClusterModel

/// Writes a `ReportText` in one language and one format.
struct ReportTextWriter {
    enum Format { case plain, markdown, html }

    let format: Format
    let wording: ReportWording
    var isInTable = false
    private let page: HTMLPageFormatter

    /// A longer name may break after a slash, a dot or a hyphen, so that a table still fits the page.
    private static let maxUnbrokenName = 24

    init(_ format: Format, _ page: HTMLPageFormatter) {
        (self.format, self.page, wording) = (format, page, page.wording)
    }

    init(_ format: Format, _ report: AvailabilityReport) { self.init(format, HTMLPageFormatter(report, .en)) }

    func write(_ text: ReportText) -> String {
        switch text {
        case .words(let english, let parts): wording.text(english, parts.map(write), escape: escaped)
        case .name(let name): format == .html ? htmlName(name) : escaped(name)
        case .verbatim(let text): untranslated(text)
        case .text(let text): escaped(text)
        case .code(let command): code(command)
        case .tinted(let text, _): write(text)
        case .message(let text): untranslated(wording.language.text(text))
        case .explanation(let text): explanation(text)
        case .number(let number, let path):
            format == .html ? page.figure(number, at: path).text : escaped(wording.text(of: number))
        case .time(let timestamp, let hasSeconds): write(timestamp: timestamp, hasSeconds: hasSeconds)
        case .result(let word, let style): highlighted(write(word), style)
        case .list(let items, let separator): items.map(write).joined(separator: separator)
        case .detailed(let main, let details): write(main) + write(details: details)
        }
    }

    private func escaped(_ text: String) -> String {
        switch format {
        case .plain: text
        case .markdown: MarkdownText.escaped(text)
        case .html: HTMLMarkup.escaped(text)
        }
    }

    private func code(_ text: String) -> String {
        let command = TerminalText.sanitized(text)
        guard format == .markdown else {
            return format == .html ? "<code translate=\"no\">\(escaped(command))</code>" : command
        }
        let quote = String(repeating: "`", count: (command.matches(of: /`+/).map(\.0.count).max() ?? 0) + 1)
        let space = command.contains("`") ? " " : ""
        // In GitHub's tables, a bar ends a cell even inside a code span.
        return quote + space + (isInTable ? command.replacing("|", with: "\\|") : command) + space + quote
    }

    private func untranslated(_ text: String) -> String {
        format == .html ? "<span translate=\"no\">\(escaped(text))</span>" : escaped(text)
    }

    private func explanation(_ english: LocalizableMessage) -> String {
        let text = wording.language.text(english)
        return wording.language != .en && text == "\(english)" ? "" : " (\(untranslated(text)))"
    }

    private func htmlName(_ name: String) -> String {
        var pieces = [""]
        for character in name {
            if pieces[pieces.count - 1].count == 2 * Self.maxUnbrokenName { pieces.append("") }
            pieces[pieces.count - 1].append(character)
            if name.count > Self.maxUnbrokenName, "/.-:@ ".contains(character) { pieces.append("") }
        }
        let spans = pieces.map { "<span class=\"whole\" translate=\"no\">\(escaped($0))</span>" }
        return spans.count == 1 ? spans[0] : "<span class=\"long\">\(spans.joined(separator: "<wbr>"))</span>"
    }

    private func write(timestamp: String, hasSeconds: Bool) -> String {
        guard let instant = Instant(text: timestamp) else { return escaped(timestamp) }
        let shown = String(page.timeText(instant).dropLast(hasSeconds ? 0 : 3))
        return format == .html ? "<time datetime=\"\(escaped(timestamp))\">\(shown)</time>" : shown
    }

    private func highlighted(_ text: String, _ style: TextStyle) -> String {
        switch format {
        case .plain: text
        case .markdown: "**\(text)**"
        case .html: "<span class=\"badge \(style.cssClass)\">\(text)</span>"
        }
    }

    private func write(details: [ReportText]) -> String {
        if details.isEmpty { return "" }
        if format == .html { return details.map { "<span class=\"sub\">\(write($0))</span>" }.joined() }
        return " (\(details.map(write).joined(separator: "; ")))"
    }
}

extension TextStyle {
    var cssClass: String {
        switch self {
        case .good: "good"
        case .warning: "warn"
        case .bad: "bad"
        case .plain, .bold, .dim: "plain"
        }
    }
}
