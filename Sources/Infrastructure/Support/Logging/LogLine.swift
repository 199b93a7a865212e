import Foundation

/// One entry of the debug log: `TIME [PROCESS] COMPONENT EVENT KEY=VALUE …`.
package struct LogLine {
    var time: Date
    var process: Int32
    var component: String
    var event: String
    var fields: [String: String]

    /// The order of the `KEY=VALUE` fields in a log line. Keys that are not in this list come first, in alphabetical
    /// order.
    private static let keyOrder = [
        "node", "step", "purpose", "method", "server", "path", "status", "exit", "attempt", "delay", "duration",
        "reason", "at", "error",
    ]

    var text: String {
        let keys = fields.keys.filter { !Self.keyOrder.contains($0) }.sorted() + Self.keyOrder
        let pairs = keys.compactMap { key in fields[key].map { "\(key)=\(Self.quoted($0))" } }
        let timestamp = Date.ISO8601FormatStyle(includingFractionalSeconds: true).format(time)
        return ([timestamp, "[\(process)]", component, event] + pairs).joined(separator: " ")
    }

    /// True if `line` is an entry of the debug log, for example in the standard error of a child process.
    package static func matches(_ line: String) -> Bool {
        line.prefixMatch(of: #/[0-9-]{10}T[0-9:.]{12}Z \[[0-9]+\] /#) != nil
    }

    /// The duration in whole milliseconds.
    static func text(of duration: Duration) -> String { "\(Int((duration / .milliseconds(1)).rounded()))ms" }

    /// Escapes control characters, so that a value cannot start a new line or send commands to a terminal.
    private static func quoted(_ value: String) -> String {
        let escaped = value.unicodeScalars.map { scalar in
            switch scalar {
            case "\"", "\\": "\\\(scalar)"
            case "\n": "\\n"
            case _ where TerminalSafeText.isControl(scalar): "\\u{\(String(scalar.value, radix: 16))}"
            default: String(scalar)
            }
        }.joined()
        return escaped == value && !value.isEmpty && !value.unicodeScalars.contains(" ") ? value : "\"\(escaped)\""
    }
}
