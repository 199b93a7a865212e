import BackendAPI

/// A request that was not answered, or answered with a refusal, and whether asking again may bring more.
struct RequestFailure: Error {
    var error: ClusterAPIError
    /// The same request may do better a little later.
    var isRetryable = false
    /// Nobody answers at the address at all.
    var isUnreachable = false
    /// There was no connection that the request could have been sent over.
    var isUnsent = false
    /// The connection broke, or no answer came in time.
    var isUnanswered = false
    /// The server refuses what it is going to allow again.
    var isTemporaryDenial = false
    /// What the server asks to wait.
    var retryAfter: Duration?

    /// Another server of the cluster may do better.
    var shouldFailOver: Bool { isUnsent || isUnanswered }
}

extension RequestFailure {
    /// What came of all ways to a cluster.
    ///
    /// - Parameter all: at least one.
    init(_ all: [RequestFailure]) {
        self = all[all.count - 1]
        let lines = all.reduce(into: [String]()) { if !$0.contains("\($1.error)") { $0.append("\($1.error)") } }
        guard lines.count > 1 else { return }
        let line = lines.joined(separator: "; and ")
        isRetryable = all.contains { $0.isRetryable }
        isUnreachable = all.allSatisfy { $0.isUnreachable || !$0.isRetryable }
        error = isRetryable ? .unreachable(line) : .refused(line)
    }
}

/// Somebody wrote in between: read again, then write again.
struct WriteConflictError: Error {
    var error: ClusterAPIError
}
