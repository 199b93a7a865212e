import ClusterModel
import Foundation
import Support
import Synchronization

/// Answers the dashboard's HTTP requests: the page, its script, the status, and the event stream that updates the page.
struct DashboardRequestHandler: Sendable {
    /// Returns the current state of the run.
    typealias StateProvider = @Sendable () async throws -> DashboardState

    /// Returns the output of `evenkeel status --output json`.
    private let statusJSON: @Sendable () async throws -> String
    private let currentState: StateProvider
    /// Returns the run's HTML report. Nil until the run has ended.
    private let reportHTML: @Sendable () async throws -> String?
    private let time: any WallClock
    private let openStreams = ServerSentEventStreamTracker()
    /// A secret that is part of the dashboard's URL. Other users of the same computer can reach the port, but cannot
    /// open the dashboard without the secret.
    private let secret: String

    private static let interval = Duration.milliseconds(500)
    private static let heartbeat = Duration.seconds(10)

    init(
        secret: String,
        time: some WallClock,
        currentState: @escaping StateProvider,
        statusJSON: @escaping @Sendable () async throws -> String,
        reportHTML: @escaping @Sendable () async throws -> String?
    ) {
        (self.secret, self.time, self.currentState, self.statusJSON, self.reportHTML) = (
            secret, time, currentState, statusJSON, reportHTML
        )
    }

    /// The URL path of the page.
    var path: String { "/\(secret)/" }

    // MARK: Requests

    func respond(to request: IncomingHTTPRequest) async -> OutgoingHTTPResponse {
        guard request.path.hasPrefix(path) else {
            return .plain("404 Not Found", "open the full URL that Evenkeel printed, including the token\n")
        }
        do {
            return switch request.path.dropFirst(path.count) {
            case "": page(try await reportHTML() ?? DashboardPage.text, "text/html; charset=utf-8")
            case "board.js": page(DashboardPage.script, "text/javascript; charset=utf-8")
            case "status": page(try await statusJSON(), "application/json")
            case "events":
                OutgoingHTTPResponse(type: "text/event-stream", fields: Self.headers) { try await streamEvents($0) }
            default: .plain("404 Not Found", "not found\n")
            }
        } catch {
            return .plain("500 Internal Server Error", "\(error)\n")
        }
    }

    private func page(_ text: String, _ type: String) -> OutgoingHTTPResponse {
        OutgoingHTTPResponse(text, type: type, fields: Self.headers)
    }

    private static let headers = [
        "Content-Security-Policy: default-src 'none'; style-src 'unsafe-inline'; script-src 'self'; connect-src 'self'; "
            + "img-src data:; frame-ancestors 'none'; base-uri 'none'; form-action 'none'",
        "Cache-Control: no-store", "Referrer-Policy: no-referrer", "X-Content-Type-Options: nosniff",
    ]

    // MARK: Events

    /// Streams updates until the run ends, and then sends its report.
    private func streamEvents(_ write: OutgoingHTTPResponse.Write) async throws {
        openStreams.add(1)
        defer { openStreams.add(-1) }
        // Tell the browser to reconnect after 1000 milliseconds if the connection is lost.
        try await write("retry: 1000\n\n")
        var shown: DashboardState?
        var lastSentAt = time.now
        while true {
            // Check for shutdown before reading the run's state, so that the browser always gets the final state.
            let isEnding = openStreams.isClosing
            let state = try await currentState()
            let now = time.now
            if let update = DashboardUpdate(to: state, from: shown, now: now.milliseconds) {
                try await write("data: \(try Self.json(update))\n\n")
                (shown, lastSentAt) = (state, now)
            } else if now.since(lastSentAt) >= Self.heartbeat {
                try await write(":\n\n")
                lastSentAt = now
            }
            if let page = try await reportHTML() {
                return try await write("event: report\ndata: \(try Self.json(page))\n\n")
            }
            if isEnding { return try await write("event: end\ndata: {}\n\n") }
            try await time.sleep(until: now + Self.interval)
        }
    }

    /// Lets all open pages receive their last update. Waits three seconds at most.
    func end() async {
        openStreams.close()
        let limit = time.now + .seconds(3)
        while openStreams.count > 0, time.now < limit { try? await time.sleep(until: time.now + .milliseconds(50)) }
    }

    private static func json(_ value: some Encodable) throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.withoutEscapingSlashes]
        return String(decoding: try encoder.encode(value), as: UTF8.self)
    }
}

/// Counts the open event streams, and signals them to end.
private final class ServerSentEventStreamTracker: Sendable {
    private let state = Mutex((count: 0, areLeaving: false))

    var count: Int { state.withLock(\.count) }
    var isClosing: Bool { state.withLock(\.areLeaving) }

    func add(_ number: Int) { state.withLock { $0.count += number } }
    func close() { state.withLock { $0.areLeaving = true } }
}
