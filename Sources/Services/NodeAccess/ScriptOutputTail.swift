import SSH
import Synchronization

/// Keeps the end of what scripts write, both streams in the order of their arrival, and shows it without secrets.
final class ScriptOutputTail: Sendable {
    private struct Buffer {
        var bytes: [UInt8] = []
        var isTruncated = false
    }

    /// The longest text of a report, in bytes.
    static let limit = 16 * 1024

    private let limit: Int
    private let mask: SecretMask
    /// Gets all output, also what is cut here; nil for scripts that cannot write notices.
    let notices: ScriptReportMessageScanner?
    private let buffer = Mutex(Buffer())

    init(secrets: [String], notices: ScriptReportMessageScanner? = nil, limit: Int = ScriptOutputTail.limit) {
        self.limit = limit
        mask = SecretMask(secrets)
        self.notices = notices
    }

    func append(_ output: SSHOutput) {
        notices?.append(output)
        switch output {
        case .standardOutput(let bytes), .standardError(let bytes): append(bytes)
        }
    }

    /// Keeps so much more than the limit that a secret which is cut in two lies before what is shown.
    func append(_ bytes: [UInt8]) {
        let capacity = limit + mask.maxSecretBytes
        buffer.withLock { kept in
            kept.bytes.append(contentsOf: bytes)
            // Trimming only at twice the capacity keeps appending linear.
            guard kept.bytes.count > 2 * capacity else { return }
            kept.bytes.removeFirst(kept.bytes.count - capacity)
            kept.isTruncated = true
        }
    }

    /// Whether ``text`` may lack the beginning of the output.
    var isTruncated: Bool { buffer.withLock { $0.isTruncated || $0.bytes.count > limit } }

    /// The end of the output; bytes that are no UTF-8 are replaced.
    var text: String {
        let kept = buffer.withLock { $0 }
        let start = kept.isTruncated ? max(mask.maxSecretBytes - 1, 0) : 0
        return truncatedToLimit(of: mask.text(of: kept.bytes, in: start..<kept.bytes.count))
    }

    /// The last bytes of a text, from the start of a character.
    private func truncatedToLimit(of text: String) -> String {
        if text.utf8.count <= limit { return text }
        let isContinuationByte = { (byte: UInt8) in byte & 0xC0 == 0x80 }
        return String(decoding: text.utf8.suffix(limit).drop(while: isContinuationByte), as: UTF8.self)
    }
}
