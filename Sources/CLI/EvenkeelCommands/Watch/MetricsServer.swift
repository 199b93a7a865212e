/// Answers `GET /metrics` for a Prometheus.
struct MetricsServer: Sendable {
    let server: PageServer

    /// - Throws: ``Terminal/CommandFailure`` for what is no address.
    init(address given: String) throws {
        guard let server = PageServer(address: given), server.port > 0 else {
            throw CommandFailure("--metrics-listen \(given): is no address: write it as 127.0.0.1:9464", code: .usage)
        }
        self.server = server
    }

    /// Serves until it is cancelled.
    func run(_ page: @escaping @Sendable () async throws -> String) async throws {
        try await Self.serve(try await listen(), page)
    }

    /// Takes the address, so that one that cannot be had is known before anything begins.
    func listen() async throws -> PageServer.Listener {
        do { return try await server.listen() } catch {
            throw CommandFailure("--metrics-listen \(server.host):\(server.port): cannot listen there: \(error)")
        }
    }

    /// Serves the page until it is cancelled.
    static func serve(
        _ listener: PageServer.Listener,
        _ page: @escaping @Sendable () async throws -> String
    ) async throws {
        try await PageServer.serve(listener) { await answer(to: $0, page) }
    }

    static func answer(to request: PageRequest, _ page: @Sendable () async throws -> String) async -> PageAnswer {
        guard request.path == "/metrics" else { return .plain("404 Not Found", "there is only /metrics\n") }
        do {
            return PageAnswer(try await page(), type: "application/openmetrics-text; version=1.0.0; charset=utf-8")
        } catch {
            return .plain("500 Internal Server Error", "\(error)\n")
        }
    }
}
