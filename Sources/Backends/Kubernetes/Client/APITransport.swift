import BackendAPI
import ClusterModel
import HTTP
import Support
import Synchronization

/// Carries requests to the API by one of the ways to it; by the next one where that leads nowhere.
final class APITransport: Sendable {
    private let failover: APIFailover
    private let time: any WallClock
    /// How far the server's clock was ahead of this machine's, as of the last answer.
    private let clockOffset = Mutex(Duration.zero)
    private let rateLimiter: RequestRateLimiter
    private let access = TransientAuthErrorDetector()
    private let onFailover: @Sendable (String) -> Void
    /// Nil unless the command continues a run.
    let serverWait: APIServerWait?

    /// - Parameters:
    ///   - routes: in the order in which they are tried; at least one.
    ///   - passedOver: told why a way was left for another one.
    init(
        _ routes: [any APIRoute],
        userAgent: String,
        time: any WallClock,
        rate: RequestRateLimit,
        serverWait: APIServerWait? = nil,
        onFailover: @escaping @Sendable (String) -> Void
    ) {
        self.time = time
        rateLimiter = RequestRateLimiter(rate, time: time)
        failover = APIFailover(routes, userAgent: userAgent, time: time)
        self.onFailover = onFailover
        self.serverWait = serverWait
    }

    /// The server that was asked last, for messages.
    var server: String { failover.server }

    func shutdown() async { await failover.close() }

    /// The server's time, by which all that share the cluster can judge alike; this machine's clock may be wrong.
    var serverTime: Instant { time.now + clockOffset.withLock(\.self) }

    /// An answer says the time in whole seconds, and takes a while to arrive.
    private func compareClocks(_ response: Response) {
        guard let date = response.headers["date"].flatMap({ KubernetesClient.instant(httpDate: $0) }) else { return }
        let difference = date.since(time.now)
        clockOffset.withLock { $0 = abs(difference.seconds) < Self.minClockOffsetSeconds ? .zero : difference }
    }

    private static let minClockOffsetSeconds = 5.0

    /// The way that requests take now.
    func currentClient() async throws -> APIServerClient {
        do { return try await failover.currentClient() } catch let error as RequestFailure { throw error.error }
    }

    /// Has the way looked at before the next request, and another one taken where there is one.
    func markFailed(_ client: APIServerClient) async { await failover.markFailed(client) }

    struct Request {
        var method: HTTPRequest.Method = .GET
        var path: String
        /// For messages: the verb and the resource, as roles have them.
        var purpose: String
        var json: String?
        var contentType = "application/json"
        var timeout: Duration = .seconds(20)
        /// Whether the answer may come compressed with gzip, which a server does for big ones only.
        var acceptsGzip = false
        /// Must not wait for others.
        var isUrgent = false
    }

    /// An answer that was read to its end.
    struct Response: Sendable {
        var status: Int
        /// By name in lower case.
        var headers: [String: String]
        var bytes: [UInt8]

        var isSuccess: Bool { (200..<300).contains(status) }
    }

    /// Sends a request and reads the whole answer, a refusal too.
    ///
    /// - Throws: `Setback` where there is none.
    func exchange(_ request: Request) async throws -> Response {
        try await rateLimiter.waitForToken(isUrgent: request.isUrgent)
        return try await withFailover { client in
            var response = try await client.exchange(request)
            if serverWait?.isActive == true, response.isAllowed == false,
                !access.hasVerdict(on: response.permission(for: request))
            {
                response = try await confirm(response, to: request, over: client)
            }
            compareClocks(response)
            try response.recordAccess(request, in: access, at: server, time.now)
            // It answers, but something behind it does not: the next request may do better elsewhere.
            if response.status >= 500, failover.count > 1 { await failover.markFailed(client) }
            return response
        }
    }

    /// A new process cannot know whether it had a right before, so the server's readiness tells whether a refusal is final.
    private func confirm(
        _ errorResponse: Response,
        to request: Request,
        over client: APIServerClient
    ) async throws -> Response {
        guard try await Self.isReady(client) else {
            access.recordUnavailable(at: time.now)
            return errorResponse
        }
        // The server may have become ready after the refusal.
        let response = try await client.exchange(request)
        if response.isAllowed == false { access.recordDenied(response.permission(for: request)) }
        return response
    }

    /// Waits a moment if the command continues a run and the server is down or starting.
    ///
    /// - Returns: false if the server is ready: then the error is about this request, and the usual timeout applies.
    /// - Throws: `ControlError` when the wait gives up.
    func pausesForServer(after failure: RequestFailure) async throws -> Bool {
        guard let serverWait, serverWait.isActive else { return false }
        if !failure.shouldFailOver, await tryOrLog({ try await withFailover { try await Self.isReady($0) } }) == true {
            return false
        }
        try await serverWait.pause(after: failure.error)
        return true
    }

    /// A proxy in front of the API may not pass `/readyz` on, and answers 404.
    private static func isReady(_ client: APIServerClient) async throws -> Bool {
        let response = try await client.exchange(Request(path: "/readyz", purpose: "get /readyz", timeout: .seconds(5)))
        return response.isSuccess || response.status == 404
    }

    /// Sends a request and hands over the lines of its answer as they come, until `take` answers false.
    ///
    /// - Returns: nil after the last line, or the answer where it is a refusal.
    func stream(
        _ request: Request,
        opened: () -> Void,
        _ take: ([UInt8]) async throws -> Bool
    ) async throws -> Response? {
        try await rateLimiter.waitForToken(isUrgent: request.isUrgent)
        return try await withFailover { client in
            let errorResponse = try await client.stream(
                request,
                opened: {
                    access.recordAllowed(request.purpose)
                    opened()
                },
                take
            )
            try errorResponse?.recordAccess(request, in: access, at: server, time.now)
            return errorResponse
        }
    }

    /// As long as nothing was sent, each way is tried once; else whoever asks must decide whether it may be repeated.
    private func withFailover<Value>(_ body: (APIServerClient) async throws -> Value) async throws -> Value {
        var failures: [RequestFailure] = []
        while true {
            do {
                let client = try await failover.currentClient()
                do {
                    let value = try await body(client)
                    for failure in failures { onFailover("\(failure.error)") }
                    return value
                } catch let failure as RequestFailure where failure.shouldFailOver {
                    await failover.markFailed(client)
                    throw failure
                }
            } catch let failure as RequestFailure where failure.shouldFailOver {
                access.recordUnavailable(at: time.now)
                failures.append(failure)
                if failure.isUnsent, failures.count < failover.count {
                    DebugLog.retry("kubernetes-failover", attempt: failures.count, error: failure.error)
                    continue
                }
                throw RequestFailure(failures)
            }
        }
    }
}
