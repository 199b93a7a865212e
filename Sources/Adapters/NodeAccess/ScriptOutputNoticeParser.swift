import SSH
import Synchronization

/// Finds the lines of a step's output that begin with `evenkeel-notice: `. Reports each distinct notice once, with
/// secrets masked.
final class ScriptOutputNoticeParser: Sendable {
    private struct PartialLinesAndSeenNotices {
        /// The incomplete current line of standard output (index 0) and of standard error (index 1).
        var lines: [[UInt8]] = [[], []]
        var seen: Set<String> = []
    }

    private static let prefix = Array("evenkeel-notice: ".utf8)
    /// The maximum number of notices for one step on one node, over all attempts.
    static let maxCount = 20
    /// An `evenkeel-notice:` message is cut after this many bytes. The prefix is not included in this length.
    static let maxLength = 500

    private let mask: SecretRedactor
    private let notify: @Sendable (String) -> Void
    private let onLine: (@Sendable (String) -> Void)?
    private let state = Mutex(PartialLinesAndSeenNotices())

    /// - Parameter onLine: receives all output lines except notices and empty lines. Secrets are masked.
    init(secrets: [String], onLine: (@Sendable (String) -> Void)? = nil, notify: @escaping @Sendable (String) -> Void) {
        mask = SecretRedactor(linesOf: secrets)
        (self.notify, self.onLine) = (notify, onLine)
    }

    func append(_ output: SSHOutputChunk) {
        switch output {
        case .standardOutput(let bytes): append(bytes, to: 0)
        case .standardError(let bytes): append(bytes, to: 1)
        }
    }

    /// Processes the last line of a script's output, even if the line has no newline. Call this when the script has
    /// ended.
    func endScript() { for stream in 0...1 { append([UInt8(ascii: "\n")], to: stream) } }

    private func append(_ bytes: [UInt8], to stream: Int) {
        // Keep some extra bytes, so that a secret that crosses `maxLength` is still recognized and masked.
        let capacity = Self.prefix.count + Self.maxLength + mask.maxSecretBytes + 1
        var otherLines: [[UInt8]] = []
        let notices = state.withLock { state in
            var notices: [String] = []
            for (index, piece) in bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
                .enumerated()
            {
                if index > 0 {
                    if let notice = notice(in: state.lines[stream], seen: &state.seen) { notices.append(notice) }
                    if onLine != nil, !state.lines[stream].starts(with: Self.prefix) {
                        otherLines.append(state.lines[stream])
                    }
                    state.lines[stream] = []
                }
                let remaining = capacity - state.lines[stream].count
                state.lines[stream].append(contentsOf: piece.prefix(remaining))
            }
            return notices
        }
        for text in otherLines.compactMap({ text(of: $0, from: 0) }) { onLine?(text) }
        for notice in notices { notify(notice) }
    }

    private func notice(in line: [UInt8], seen: inout Set<String>) -> String? {
        guard line.starts(with: Self.prefix), seen.count <= Self.maxCount else { return nil }
        guard let text = text(of: line, from: Self.prefix.count), seen.insert(text).inserted else { return nil }
        return seen.count > Self.maxCount
            ? "the script printed more than \(Self.maxCount) notices; the rest were dropped" : text
    }

    /// Returns up to `maxLength` bytes of the line, without secrets and control characters. Nil if the result is blank.
    private func text(of line: [UInt8], from start: Int) -> String? {
        var end = min(line.count, start + Self.maxLength)
        // Move the end of the shortened line back to the start of a UTF-8 character, so that no character is cut in
        // two.
        while end > start, end < line.count, line[end] & 0xC0 == 0x80 { end -= 1 }
        let parts = mask.text(of: line, in: start..<end).unicodeScalars
            .split { $0.properties.generalCategory == .control }.map { String(Substring($0)) }
        let text = parts.joined(separator: " ") + (end < line.count ? "…" : "")
        return text.allSatisfy(\.isWhitespace) ? nil : text
    }
}
