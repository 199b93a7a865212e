import BackendAPI

/// An API request that got no response or an error response, and whether a retry might help.
struct RequestFailure: Error {
    var error: ClusterAPIError
    /// True if the same request might succeed later.
    var isRetryable = false
    /// True if nothing answers at the server's address.
    var isUnreachable = false
    /// True if the request was not sent, because there was no connection.
    var isUnsent = false
    /// True if the connection broke or the response timed out.
    var isUnanswered = false
    /// True for a 401 or 403 that is probably temporary, for example while the API server starts.
    var isTemporaryDenial = false
    /// True if the request was not sent, because the credential plugin gives no credential, or an SSH login is refused.
    var lacksCredential = false
    /// True if the server's own certificate has expired, so that no client can use the server.
    var isServerCertificateExpired = false
    /// The delay that the server requests before a retry.
    var retryAfter: Duration?

    /// True if another API server of the cluster might succeed.
    var shouldFailOver: Bool { isUnsent || isUnanswered }
}

extension RequestFailure {
    /// Combines several failures into one, when all routes to the cluster's API servers have failed.
    ///
    /// - Parameter all: the failure of each route; at least one.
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

/// A 409 Conflict: another client changed the object. The caller must read it again before the next write.
struct WriteConflictError: Error {
    var error: ClusterAPIError
}
