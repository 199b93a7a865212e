import ClusterModel
import Reporting

/// Renders the advice on how to resolve a finding. If the advice ends with a shell command, that command is never
/// wrapped, so that it can be copied.
struct FixAdviceRenderer {
    private let fullText: String
    let command: String?

    init(_ fix: LocalizableMessage, _ style: TextLayoutOptions) {
        let text = style.localize(fix)
        fullText = text
        command = fix.command.flatMap { text.hasSuffix($0) ? $0 : nil }
    }

    /// Returns the advice on one line if possible, and otherwise wraps it. Tries the `prefixes` in order until the line
    /// fits.
    ///
    /// - Parameter mayOmitExplanation: true if it is safe to show only the advice's shell command.
    func summary(_ prefixes: [String], _ style: TextLayoutOptions, mayOmitExplanation: Bool) -> [String] {
        if let line = prefixes.map({ $0 + fullText }).first(where: { TerminalText.width($0) <= style.width }) {
            return [line]
        }
        if let command, mayOmitExplanation { return ["Fix: \(command)"] }
        return lines(style, first: "Fix: ", rest: "     ")
    }

    func lines(_ style: TextLayoutOptions, indent: String) -> [String] {
        lines(style, first: "\(indent)\(style.localize("fix")): ", rest: "\(indent)     ")
    }

    private func lines(_ style: TextLayoutOptions, first: String, rest: String) -> [String] {
        let explanation = String(fullText.dropLast(command.map { $0.count + 1 } ?? 0))
        let text = TextWrapper.lines(explanation, width: style.textWidth, first: first, rest: rest)
        guard let command else { return text }
        if text.count == 1, TerminalText.width("\(text[0]) \(command)") <= style.textWidth {
            return ["\(text[0]) \(command)"]
        }
        return text + [rest + command]
    }
}
