import Foundation

/// Shortens a command's help. More than twenty commands share the cluster options, so only `evenkeel init --help`
/// explains them in full.
enum HelpTextShortener {
    private static let reference = "evenkeel init"
    /// The column at which descriptions begin, and their line width on an 80-column terminal.
    private static let (column, width) = (26, 54)

    /// Replaces the cluster options in a help text with a reference to `evenkeel init --help`.
    static func shortened(_ help: String) -> String {
        guard help.contains("\nUSAGE: "), !help.contains("USAGE: \(reference) "),
            let start = help.firstRange(of: "\n  --kubeconfig ")?.lowerBound
        else { return help }
        let end = help[start...].firstRange(of: "\n\n")?.lowerBound ?? help.endIndex
        let names = help[start..<end].matches(of: /\n  (--[a-z-]+)/).map { String($0.1) }
        let text =
            "How to reach the cluster and its nodes, as \(names.dropFirst().joined(separator: ", ")). See `\(reference) --help`."
        var lines = [""]
        for word in text.split(separator: " ") {
            if lines[lines.count - 1].count + word.count >= width { lines.append("") }
            lines[lines.count - 1] += (lines[lines.count - 1].isEmpty ? "" : " ") + word
        }
        let indent = String(repeating: " ", count: column)
        let entry = "  \(names[0])".padding(toLength: column, withPad: " ", startingAt: 0)
        return help[..<start] + "\n" + entry + lines.joined(separator: "\n" + indent) + help[end...]
    }
}
