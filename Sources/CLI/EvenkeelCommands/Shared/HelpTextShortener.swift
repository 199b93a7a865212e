/// Shortens a command's help. More than twenty commands share the options for Swarm and SSH, so only
/// `evenkeel init --help` explains them in full.
enum HelpTextShortener {
    private static let reference = "evenkeel init"
    private static let (indent, width) = ("    ", 74)

    /// Replaces these options in a help text with their names, and a reference to `evenkeel init --help`.
    static func shortened(_ help: String) -> String {
        guard help.contains("\nUSAGE: "), !help.contains("USAGE: \(reference) "),
            let start = help.firstRange(of: "\n  --swarm-via ")?.lowerBound
        else { return help }
        let end = help[start...].firstRange(of: "\n\n")?.lowerBound ?? help.endIndex
        let names = help[start..<end].matches(of: /\n  (--[a-z-]+)/).map { String($0.1) }
        let text = "Other options: \(names.joined(separator: ", ")). For details, see `\(reference) --help`."
        var lines = [""]
        for word in text.split(separator: " ") {
            if lines[lines.count - 1].count + word.count >= width { lines.append("") }
            lines[lines.count - 1] += (lines[lines.count - 1].isEmpty ? "" : " ") + word
        }
        return help[..<start] + "\n  " + lines.joined(separator: "\n" + indent) + help[end...]
    }
}
