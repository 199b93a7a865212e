import Operations

/// Serves `GET /metrics` for Prometheus.
struct PrometheusMetricsEndpoint: Sendable {
    let server: ReadOnlyHTTPServer

    /// Creates the server for a listen address such as `127.0.0.1:9464`, without binding the address yet.
    ///
    /// - Throws: `CommandError` if the address is invalid.
    init(address text: String) throws {
        guard let server = ReadOnlyHTTPServer(address: text), server.port > 0 else {
            throw CommandError(
                "invalid --metrics-listen address \"\(text)\"; use the form 127.0.0.1:9464",
                code: .usage
            )
        }
        self.server = server
    }

    /// Serves requests until the task is cancelled.
    func run(_ page: @escaping @Sendable () async throws -> String) async throws {
        try await Self.serve(try await listen(), page)
    }

    /// Binds the address, so that a failure is reported before any work begins.
    func listen() async throws -> ReadOnlyHTTPServer.Listener {
        do { return try await server.listen() } catch {
            throw CommandError("cannot listen on \(server.host):\(server.port) (--metrics-listen): \(error)")
        }
    }

    /// Serves the metrics page until the task is cancelled.
    static func serve(
        _ listener: ReadOnlyHTTPServer.Listener,
        _ page: @escaping @Sendable () async throws -> String
    ) async throws {
        try await ReadOnlyHTTPServer.serve(listener) { await respond(to: $0, page) }
    }

    static func respond(
        to request: IncomingHTTPRequest,
        _ page: @Sendable () async throws -> String
    ) async -> OutgoingHTTPResponse {
        guard request.path == "/metrics" else { return .plain("404 Not Found", "only /metrics is served\n") }
        do {
            return OutgoingHTTPResponse(
                try await page(),
                type: "application/openmetrics-text; version=1.0.0; charset=utf-8"
            )
        } catch {
            return .plain("500 Internal Server Error", "\(error)\n")
        }
    }
}
