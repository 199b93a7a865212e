import BackendAPI
import ClusterModel
import HTTP
import Support
import Synchronization

/// Carries requests to the API by one of the ways to it; by the next one where that leads nowhere.
final class APITransport: Sendable {
    private let ways: APIFailover
    private let time: any WallClock
    /// How far the server's clock was ahead of this machine's, as of the last answer.
    private let lead = Mutex(Duration.zero)
    private let pacer: RequestRateLimiter
    private let access = TransientAuthErrorDetector()
    private let passedOver: @Sendable (String) -> Void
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
        passedOver: @escaping @Sendable (String) -> Void
    ) {
        self.time = time
        pacer = RequestRateLimiter(rate, time: time)
        ways = APIFailover(routes, userAgent: userAgent, time: time)
        self.passedOver = passedOver
        self.serverWait = serverWait
    }

    /// The server that was asked last, for messages.
    var server: String { ways.server }

    func shutdown() async { await ways.close() }

    /// The server's time, by which all that share the cluster can judge alike; this machine's clock may be wrong.
    var serverTime: Instant { time.now + lead.withLock(\.self) }

    /// An answer says the time in whole seconds, and takes a while to arrive.
    private func compareClocks(_ answer: Response) {
        guard let date = answer.headers["date"].flatMap({ KubernetesClient.instant(httpDate: $0) }) else { return }
        let difference = date.since(time.now)
        lead.withLock { $0 = abs(difference.seconds) < Self.noticeable ? .zero : difference }
    }

    private static let noticeable = 5.0

    /// The way that requests take now.
    func link() async throws -> APIServerClient {
        do { return try await ways.link() } catch let error as RequestFailure { throw error.error }
    }

    /// Has the way looked at before the next request, and another one taken where there is one.
    func doubt(_ link: APIServerClient) async { await ways.doubt(link) }

    struct Request {
        var method: HTTPRequest.Method = .GET
        var path: String
        /// For messages: the verb and the resource, as roles have them.
        var purpose: String
        var json: String?
        var contentType = "application/json"
        var timeout: Duration = .seconds(20)
        /// Whether the answer may come compressed with gzip, which a server does for big ones only.
        var takesGzip = false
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
        try await pacer.awaitTurn(isUrgent: request.isUrgent)
        return try await onSomeWay { link in
            var answer = try await link.exchange(request)
            if serverWait?.isActive == true, answer.isAllowed == false,
                !access.hasVerdict(on: answer.right(for: request))
            {
                answer = try await confirm(answer, to: request, over: link)
            }
            compareClocks(answer)
            try answer.note(request, in: access, at: server, time.now)
            // It answers, but something behind it does not: the next request may do better elsewhere.
            if answer.status >= 500, ways.count > 1 { await ways.doubt(link) }
            return answer
        }
    }

    /// A new process cannot know whether it had a right before, so the server's readiness tells whether a refusal is final.
    private func confirm(_ refusal: Response, to request: Request, over link: APIServerClient) async throws -> Response
    {
        guard try await Self.isReady(link) else {
            access.serverWasAway(at: time.now)
            return refusal
        }
        // The server may have become ready after the refusal.
        let answer = try await link.exchange(request)
        if answer.isAllowed == false { access.refused(answer.right(for: request)) }
        return answer
    }

    /// Waits a moment if the command continues a run and the server is down or starting.
    ///
    /// - Returns: false if the server is ready: then the error is about this request, and the usual timeout applies.
    /// - Throws: `ControlError` when the wait gives up.
    func pausesForServer(after setback: RequestFailure) async throws -> Bool {
        guard let serverWait, serverWait.isActive else { return false }
        if !setback.isServersFault, await tryOrLog({ try await onSomeWay { try await Self.isReady($0) } }) == true {
            return false
        }
        try await serverWait.pause(after: setback.error)
        return true
    }

    /// A proxy in front of the API may not pass `/readyz` on, and answers 404.
    private static func isReady(_ link: APIServerClient) async throws -> Bool {
        let answer = try await link.exchange(Request(path: "/readyz", purpose: "get /readyz", timeout: .seconds(5)))
        return answer.isSuccess || answer.status == 404
    }

    /// Sends a request and hands over the lines of its answer as they come, until `take` answers false.
    ///
    /// - Returns: nil after the last line, or the answer where it is a refusal.
    func stream(
        _ request: Request,
        opened: () -> Void,
        _ take: ([UInt8]) async throws -> Bool
    ) async throws -> Response? {
        try await pacer.awaitTurn(isUrgent: request.isUrgent)
        return try await onSomeWay { link in
            let refusal = try await link.stream(
                request,
                opened: {
                    access.allowed(request.purpose)
                    opened()
                },
                take
            )
            try refusal?.note(request, in: access, at: server, time.now)
            return refusal
        }
    }

    /// As long as nothing was sent, each way is tried once; else whoever asks must decide whether it may be repeated.
    private func onSomeWay<Value>(_ body: (APIServerClient) async throws -> Value) async throws -> Value {
        var setbacks: [RequestFailure] = []
        while true {
            do {
                let link = try await ways.link()
                do {
                    let value = try await body(link)
                    for setback in setbacks { passedOver("\(setback.error)") }
                    return value
                } catch let setback as RequestFailure where setback.isServersFault {
                    await ways.doubt(link)
                    throw setback
                }
            } catch let setback as RequestFailure where setback.isServersFault {
                access.serverWasAway(at: time.now)
                setbacks.append(setback)
                if setback.isUnsent, setbacks.count < ways.count {
                    DebugLog.retry("kubernetes-failover", attempt: setbacks.count, error: setback.error)
                    continue
                }
                throw RequestFailure(setbacks)
            }
        }
    }
}
