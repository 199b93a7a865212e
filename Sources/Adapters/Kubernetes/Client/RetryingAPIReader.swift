import BackendAPI

/// Sends GET requests with retries, and parses their JSON responses.
struct RetryingAPIReader: Sendable {
    let transport: APITransport
    let retryPolicy: RetryPolicy

    /// Sends a GET request with retries, and parses the JSON response with `reading`.
    ///
    /// - Parameter purpose: the RBAC verb and resource, for messages.
    func get<Value>(
        _ path: String,
        to purpose: String,
        reading: (inout JSONCursor) throws -> Value
    ) async throws -> Value {
        let request = APITransport.Request(path: path, purpose: purpose)
        return try await retryPolicy.run { try await transport.read(request, reading) }
    }
}

extension APITransport {
    /// Sends one request, requires a success status, and parses the body.
    ///
    /// - Throws: `RequestFailure`.
    func read<Value>(_ request: Request, _ body: (inout JSONCursor) throws -> Value) async throws -> Value {
        let answer = try await exchange(request)
        guard answer.isSuccess else { throw APIStatus(answer).failure(request, at: serverName) }
        return try answer.read(for: request, at: serverName, body)
    }
}

extension APITransport.Response {
    func read<Value>(
        for request: APITransport.Request,
        at server: String,
        _ body: (inout JSONCursor) throws -> Value
    ) throws -> Value {
        do {
            return try bytes.withUnsafeBufferPointer { buffer in
                var cursor = JSONCursor(buffer)
                return try body(&cursor)
            }
        } catch let error as JSONError {
            let line =
                "\(server): the request \u{201C}\(request.purpose)\u{201D} returned \(error); check that this is a Kubernetes API server"
            throw RequestFailure(error: .unexpected(line), isRetryable: error.kind == .truncated)
        }
    }
}
