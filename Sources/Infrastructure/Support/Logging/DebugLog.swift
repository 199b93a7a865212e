import Logging

/// Writes entries to the debug log, which `--debug` or `--log-file` turns on. If the log is off, the entries are not
/// even built.
///
/// The fields of an entry must not contain secrets. Pass names and numbers, but no URLs, scripts or output.
package enum DebugLog {
    private static let logger = Logger(label: "evenkeel")

    /// Logs an event of `component`, with an optional error.
    package static func record(
        _ component: String,
        _ event: String,
        _ fields: @autoclosure () -> [String: String] = [:],
        duration: Duration? = nil,
        error: (any Error)? = nil
    ) {
        guard logger.logLevel <= .debug else { return }
        var metadata = fields().mapValues(Logger.MetadataValue.string)
        metadata["duration"] = duration.map { .stringConvertible($0) }
        logger.debug("\(event)", error: error, metadata: metadata, source: component)
    }

    /// Writes an error to the debug log. Use it for errors that are not shown to the user. A cancellation is not
    /// logged, because it is not a failure.
    package static func dropped(_ error: any Error, file: String = #fileID, line: UInt = #line) {
        guard logger.logLevel <= .debug, !(error is CancellationError) else { return }
        record("error", "dropped", ["at": "\(file):\(line)"], error: error)
    }

    /// Logs that an operation has failed and will be repeated after `delay`.
    ///
    /// - Parameters:
    ///   - attempt: The number of the failed attempt, from 1. Nil if the caller does not count attempts.
    ///   - reason: The cause, if there is no `error`.
    package static func retry(
        _ operation: String,
        attempt: Int? = nil,
        delay: Duration = .zero,
        reason: StaticString? = nil,
        error: (any Error)? = nil,
        _ fields: @autoclosure () -> [String: String] = [:]
    ) {
        guard logger.logLevel <= .debug else { return }
        var metadata = fields().mapValues(Logger.MetadataValue.string)
        metadata["attempt"] = attempt.map { "\($0)" }
        metadata["delay"] = .stringConvertible(delay)
        metadata["reason"] = reason.map { "\($0)" }
        logger.debug("\(operation)", error: error, metadata: metadata, source: "retry")
    }
}
