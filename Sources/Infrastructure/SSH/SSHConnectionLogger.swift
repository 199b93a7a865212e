// The entries of this module in the debug log. Command lines, input and output are never logged.
import Logging

private let logger = Logger(label: "evenkeel")

/// Names the server in the debug log.
struct SSHConnectionLogger: Sendable {
    let endpoint: SSHEndpoint
    /// The name of the node. Nil if the server is not a node, for example a jump host.
    let node: String?

    /// Runs `operation`, and logs its duration with its error or with the fields that `outcome` returns.
    func measure<Value>(
        _ event: String,
        _ fields: [String: String?] = [:],
        outcome: (Value) -> [String: String?] = { _ in [:] },
        _ operation: () async throws -> Value
    ) async throws -> Value {
        guard logger.logLevel <= .debug else { return try await operation() }
        let start = ContinuousClock.now
        do {
            let value = try await operation()
            record(event, fields.merging(outcome(value)) { $1 }, duration: start.duration(to: .now))
            return value
        } catch {
            record(event, fields, duration: start.duration(to: .now), error: error)
            throw error
        }
    }

    func record(
        _ event: String,
        _ fields: [String: String?] = [:],
        duration: Duration? = nil,
        error: (any Error)? = nil
    ) {
        guard logger.logLevel <= .debug else { return }
        var metadata = metadata(fields)
        metadata["duration"] = duration.map { .stringConvertible($0) }
        logger.debug("\(event)", error: error, metadata: metadata, source: "ssh")
    }

    /// Logs that the connection has failed and will be tried again after `delay`.
    func retry(attempt: Int, delay: Duration, error: SSHError) {
        var metadata = metadata(["attempt": "\(attempt)"])
        metadata["delay"] = .stringConvertible(delay)
        logger.debug("ssh-connect", error: error, metadata: metadata, source: "retry")
    }

    private func metadata(_ fields: [String: String?]) -> Logger.Metadata {
        fields.merging(["node": node, "server": "\(endpoint)"]) { $1 }
            .compactMapValues { $0.map(Logger.MetadataValue.string) }
    }
}

extension SSHExitStatus {
    /// For the debug log: the exit status, or the name of the signal that ended the command, such as `SIGKILL`.
    var logText: String {
        switch self {
        case .status(let status): "\(status)"
        case .signal(let name): "SIG\(name)"
        }
    }
}
