/// How a command ended.
package enum SSHExitStatus: Sendable, Equatable {
    /// The exit status, 0 for success.
    case status(Int)
    /// The name of the signal that killed the command, without `SIG`.
    case signal(String)
}

/// A piece of a command's standard output or standard error, as it arrives.
package enum SSHOutputChunk: Sendable, Equatable {
    case standardOutput([UInt8])
    case standardError([UInt8])
}

/// The output of a stream, cut to a size limit: its first and its last bytes.
package struct SSHCapturedOutput: Sendable, Equatable {
    /// The first bytes. Holds the whole output if nothing was dropped.
    package let head: [UInt8]
    /// The last bytes. Empty if nothing was dropped.
    package let tail: [UInt8]
    /// How many bytes between head and tail were not kept.
    package let droppedBytes: Int

    /// All bytes that were kept: the start of the output, followed by its end.
    package var bytes: [UInt8] { head + tail }

    /// The output as text, with a note where bytes were dropped; invalid UTF-8 is replaced.
    package var text: String {
        let first = String(decoding: head, as: UTF8.self)
        if droppedBytes == 0 { return first + String(decoding: tail, as: UTF8.self) }
        return "\(first)\n[\(droppedBytes) bytes dropped]\n\(String(decoding: tail, as: UTF8.self))"
    }
}

/// The exit status and the output of a command. A non-zero status is a result, not an error.
package struct SSHCommandResult: Sendable, Equatable {
    package let exit: SSHExitStatus
    package let standardOutput: SSHCapturedOutput
    package let standardError: SSHCapturedOutput

    /// Whether the command ended with status 0.
    package var succeeded: Bool { exit == .status(0) }
}

/// Collects a command's output, and keeps at most `limit` bytes of it: half from the start, and half from the end.
struct OutputCollector {
    private let headLimit: Int
    private let tailLimit: Int
    private var head: [UInt8] = []
    private var tail: [UInt8] = []
    private var total = 0

    init(limit: Int) {
        headLimit = max(limit, 0) / 2
        tailLimit = max(limit, 0) - headLimit
    }

    mutating func append(_ bytes: UnsafeRawBufferPointer) {
        total += bytes.count
        let forHead = min(headLimit - head.count, bytes.count)
        head.append(contentsOf: bytes.prefix(forHead))
        tail.append(contentsOf: bytes.dropFirst(forHead).suffix(tailLimit))
        // Trim `tail` only at twice its limit, because trimming on every append would copy the same bytes many times.
        if tail.count > 2 * tailLimit { tail.removeFirst(tail.count - tailLimit) }
    }

    var captured: SSHCapturedOutput {
        let kept = Array(tail.suffix(tailLimit))
        let dropped = total - head.count - kept.count
        return dropped == 0
            ? SSHCapturedOutput(head: head + kept, tail: [], droppedBytes: 0)
            : SSHCapturedOutput(head: head, tail: kept, droppedBytes: dropped)
    }
}
