import SSH
import Synchronization

/// Keeps the last part of a script's output, with both streams in arrival order, and masks secrets in it.
final class ScriptOutputTail: Sendable {
    private struct Buffer {
        var bytes: [UInt8] = []
        var isTruncated = false
    }

    /// The default maximum size of `text`, in bytes.
    static let limit = 16 * 1024

    private let limit: Int
    private let mask: SecretRedactor
    /// Finds the `evenkeel-notice: ` lines before the output is truncated. Nil for scripts that cannot send notices.
    private let notices: ScriptOutputNoticeParser?
    private let log: StepLogFile?
    private let buffer = Mutex(Buffer())

    init(
        secrets: [String],
        notices: ScriptOutputNoticeParser? = nil,
        log: StepLogFile? = nil,
        limit: Int = ScriptOutputTail.limit
    ) {
        self.limit = limit
        mask = SecretRedactor(secrets)
        (self.notices, self.log) = (notices, log)
    }

    /// Completes the last line of a script's output.
    func endScript() {
        notices?.endScript()
        log?.flush()
    }

    func append(_ output: SSHOutputChunk) {
        notices?.append(output)
        switch output {
        case .standardOutput(let bytes), .standardError(let bytes): append(bytes)
        }
    }

    /// Appends output. Keeps some extra bytes, so that a secret that crosses `limit` is still recognized and masked.
    func append(_ bytes: [UInt8]) {
        log?.append(bytes)
        let capacity = limit + mask.maxSecretBytes
        buffer.withLock { kept in
            kept.bytes.append(contentsOf: bytes)
            // Trim the buffer only when it has twice its capacity. Trimming after every append would copy the buffer
            // too often.
            guard kept.bytes.count > 2 * capacity else { return }
            kept.bytes.removeFirst(kept.bytes.count - capacity)
            kept.isTruncated = true
        }
    }

    /// Whether ``text`` might lack the beginning of the output.
    var isTruncated: Bool { buffer.withLock { $0.isTruncated || $0.bytes.count > limit } }

    /// The end of the output, with secrets masked. Invalid UTF-8 is replaced.
    var text: String {
        let kept = buffer.withLock { $0 }
        let start = kept.isTruncated ? max(mask.maxSecretBytes - 1, 0) : 0
        return truncatedToLimit(of: mask.text(of: kept.bytes, in: start..<kept.bytes.count))
    }

    /// The last `limit` bytes of a text, starting at a character boundary.
    private func truncatedToLimit(of text: String) -> String {
        if text.utf8.count <= limit { return text }
        let isContinuationByte = { (byte: UInt8) in byte & 0xC0 == 0x80 }
        return String(decoding: text.utf8.suffix(limit).drop(while: isContinuationByte), as: UTF8.self)
    }
}
