import Foundation
import Logging
import Synchronization

/// Where the debug log goes: to standard error, to a file, or to both.
package struct LogDestination: Sendable {
    private static let active = Mutex<LogDestination?>(nil)

    private var descriptors: [Int32] = []
    private var arguments: [String] = []

    /// The active destination of the debug log. Nil if the debug log is off.
    package static var current: LogDestination? { active.withLock { $0 } }

    /// The options that make a child process log to the same destination. Empty if the debug log is off.
    package static var childArguments: [String] { current?.arguments ?? [] }

    /// Creates the destination of the debug log, and opens `file` for appending. A new file gets mode 0600.
    ///
    /// - Throws: `UserError` if the file cannot be opened.
    package init(standardError: Bool, file: String?) throws {
        if standardError {
            descriptors.append(STDERR_FILENO)
            arguments.append("--debug")
        }
        guard let file else { return }
        let descriptor = open(file, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NOCTTY, 0o600)
        guard descriptor >= 0 else {
            let reason = String(cString: strerror(errno))
            throw UserError(
                "cannot write to the log file \(file) (\(reason)): set --log-file to a path in a writable directory",
                isUsageError: true
            )
        }
        descriptors.append(descriptor)
        // Pass an absolute path, because a child process can have another working directory.
        arguments.append("--log-file=\(URL(fileURLWithPath: file).path)")
    }

    /// True if log lines appear on a terminal.
    package var isTerminal: Bool { descriptors.contains { isatty($0) == 1 } }

    /// Turns the debug log on. Call this method only once per process, before the first log entry, as swift-log
    /// requires.
    package func activate() {
        Self.active.withLock { $0 = self }
        LoggingSystem.bootstrap { _ in LineLogHandler(destination: self) }
    }

    /// Writes the line with one system call, so that lines of other threads and processes do not mix with it.
    ///
    /// Write errors are ignored: a full disk must not stop a run.
    func append(_ line: String) {
        let bytes = Array("\(line)\n".utf8)
        for descriptor in descriptors { _ = write(descriptor, bytes, bytes.count) }
    }
}

/// Connects swift-log to a `LogDestination`.
private struct LineLogHandler: LogHandler {
    let destination: LogDestination
    var metadata: Logger.Metadata = [:]
    var logLevel = Logger.Level.debug

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    func log(event: LogEvent) {
        var fields = metadata.merging(event.metadata ?? [:]) { $1 }.mapValues { value in
            guard case .stringConvertible(let duration as Duration) = value else { return "\(value)" }
            return LogLine.text(of: duration)
        }
        fields["error"] = event.error.map(RedactedErrorFormatter.text)
        let line = LogLine(
            time: Date(),
            process: getpid(),
            component: event.source.lowercased(),
            event: "\(event.message)",
            fields: fields
        )
        destination.append(line.text)
    }
}
