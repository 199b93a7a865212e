import Foundation
import NIOHTTP1
import TestServers
import Testing

@testable import HTTP

@Suite(.timeLimit(.minutes(1)))
struct HTTPClientTests {
    private static let limit: Duration = .seconds(30)

    private static func get(_ url: String, limit: Duration = limit) -> HTTPRequest {
        HTTPRequest(.GET, url, timeout: limit)
    }

    /// Serves the same response to every request.
    private func serve(_ steps: [TestWebServer.ResponseStep], _ body: (TestWebServer) async throws -> Void) async throws
    {
        try await TestWebServer.serve({ _ in steps }, body)
    }

    private func expectError(
        _ request: HTTPRequest,
        _ options: HTTPOptions = HTTPOptions(),
        upTo: Int = 100
    ) async -> HTTPError? {
        await #expect(throws: HTTPError.self) { try await HTTPClient(options).send(request, maxResponseBytes: upTo) }
    }

    @Test func `an error response arrives complete, with its headers in lower case`() async throws {
        try await serve(.text("gone", status: 410, ["Retry-After": "7"])) { (web) async throws in
            var request = HTTPRequest(.PATCH, web.url + "/a?b=c", body: Array("{}".utf8), timeout: Self.limit)
            request.headers = [("Authorization", "Bearer x")]
            let answer = try await HTTPClient().send(request)
            #expect(answer.status == 410 && answer.head.headers["retry-after"] == "7")
            #expect(answer.bytes == Array("gone".utf8))
            let asked = try #require(web.requests.first)
            #expect(asked.method == "PATCH" && asked.path == "/a?b=c" && asked.body == "{}")
            #expect(asked.headers["authorization"] == ["Bearer x"])
        }
    }

    @Test(arguments: [HTTPRequest.Method.GET, .POST, .PUT, .PATCH, .DELETE], [nil, "", "text"])
    func `each method can be sent with and without a body`(method: HTTPRequest.Method, body: String?) async throws {
        try await serve(.text("ok")) { (web) async throws in
            let request = HTTPRequest(method, web.url, body: body.map { Array($0.utf8) }, timeout: Self.limit)
            #expect(try await HTTPClient().send(request).status == 200)
            #expect(web.requests.map(\.method) == [method.rawValue])
            #expect(web.requests.map(\.body) == [body ?? ""])
        }
    }

    @Test func `lines are delivered as they arrive, regardless of chunking, until the reader stops`() async throws {
        let pieces = ["on", "e\n\ntwo\nth", "ree\n", "four"].map { TestWebServer.ResponseStep.bytes(Array($0.utf8)) }
        try await serve([.head(200)] + pieces) { (web) async throws in
            var lines: [String] = []
            // The response never ends.
            try await HTTPClient().stream(Self.get(web.url)) { head, body in
                #expect(head.status == 200)
                try await body.forEachLine { line in
                    lines.append(String(decoding: line, as: UTF8.self))
                    return lines.count < 3
                }
            }
            #expect(lines == ["one", "two", "three"])
        }
    }

    @Test func `the status and headers are delivered before the body arrives`() async throws {
        try await serve([.head(200, ["X-One": "1"])]) { (web) async throws in
            let value = try await HTTPClient().stream(Self.get(web.url)) { head, _ in head.headers["x-one"] }
            #expect(value == "1")
        }
    }

    @Test func `a long response is paused for a slow reader, and no byte is lost`() async throws {
        let piece = (0..<(1 << 16)).map { UInt8(truncatingIfNeeded: $0) }
        let steps = [.head(200)] + Array(repeating: TestWebServer.ResponseStep.bytes(piece), count: 400) + [.end]
        try await serve(steps) { (web) async throws in
            let rest = try await HTTPClient().stream(Self.get(web.url)) { _, body in
                let first = try await body.next() ?? []
                #expect(first.count <= 5 << 20, "so much is kept at once")
                return first + (try await body.readToEnd())
            }
            #expect(rest.count == 400 * piece.count)
            #expect(Array(rest[(100 << 16)..<(101 << 16)]) == piece)
        }
    }

    @Test func `a connection is reused, unless each request is to get a new one`() async throws {
        try await serve(.text("ok")) { (web) async throws in
            for _ in 0..<3 {
                _ = try await HTTPClient(HTTPOptions(usesFreshConnections: true)).send(Self.get(web.url))
            }
            #expect(Set(web.requests.map(\.connection)).count == 3)
            // Other tests may push an idle connection out of the cache, so try several times.
            for _ in 0..<50 {
                for _ in 0..<2 { _ = try await HTTPClient().send(Self.get(web.url)) }
                if Set(web.requests.suffix(2).map(\.connection)).count == 1 { return }
            }
            Issue.record("no connection served twice")
        }
    }

    @Test func `a write request is sent only once, even if the connection breaks before the response`() async throws {
        try await TestWebServer.serve({ $0.method == "GET" ? .text("ok") : [.hangUp] }) { (web) async throws in
            _ = try await HTTPClient().send(Self.get(web.url))
            let eviction = HTTPRequest(.POST, web.url, body: Array("{}".utf8), timeout: Self.limit)
            if case .connectionLost = await expectError(eviction) {} else { Issue.record("no loss") }
            #expect(web.requests.filter { $0.method == "POST" }.count == 1)
        }
    }

    @Test func `a truncated response is an error`() async throws {
        try await serve([.head(200, ["Content-Length": "10"]), .bytes([1, 2]), .hangUp]) { (web) async throws in
            if case .connectionLost = await expectError(Self.get(web.url)) {} else { Issue.record("no loss") }
        }
    }

    @Test func `both the request timeout and the idle timeout throw an error`() async throws {
        try await serve([]) { (web) async throws in
            let brief = Self.get(web.url, limit: .milliseconds(50))
            if case .timeout = await expectError(brief) {} else { Issue.record("no silence") }
            #expect(
                await expectError(Self.get(web.url), HTTPOptions(idleTimeout: .seconds(1))) == .timeout(isSent: true)
            )
        }
    }

    @Test func `a closed port, an unknown host and an invalid URL give different errors`() async throws {
        let closed = try await TestWebServer.serve { $0.url }
        #expect(await expectError(Self.get(closed)) == .notConnected(code: ECONNREFUSED))
        // A DNS label of 64 letters is too long for a query, so no name server is contacted.
        #expect(await expectError(Self.get("http://\(String(repeating: "a", count: 64)).invalid/")) == .unknownHost)
        for text in ["", "host:80", "ftp://host/", "http://"] {
            #expect(await expectError(Self.get(text)) == .badURL(text))
        }
    }

    @Test func `a response that is too long is rejected`() async throws {
        try await serve(.text("0123456789")) { (web) async throws in
            #expect(try await HTTPClient().send(Self.get(web.url), maxResponseBytes: 10).bytes.count == 10)
            #expect(await expectError(Self.get(web.url), upTo: 9) == .responseTooLarge)
        }
    }

    @Test func `a redirect is followed only on request`() async throws {
        let moved: [TestWebServer.ResponseStep] = .text("there", status: 302, ["Location": "/new"])
        try await TestWebServer.serve({ $0.path == "/" ? moved : .text("here") }) { (web) async throws in
            #expect(try await HTTPClient().send(Self.get(web.url + "/")).status == 302)
            let answer = try await HTTPClient(HTTPOptions(followsRedirects: true)).send(Self.get(web.url + "/"))
            #expect(answer.status == 200 && answer.bytes == Array("here".utf8))
        }
    }

    @Test func `a request can connect to another address and keep its Host header`() async throws {
        try await serve(.text("ok")) { (web) async throws in
            var options = HTTPOptions()
            options.connectTo = ("127.0.0.1", web.port)
            #expect(try await HTTPClient(options).send(Self.get("http://api.invalid:6443/x")).status == 200)
            #expect(web.requests.first?.headers["host"] == ["api.invalid:6443"])
        }
    }

    @Test func `the number of concurrent requests on a Unix socket is limited`() async throws {
        let path = "/tmp/evenkeel-\(UUID().uuidString.prefix(8))"
        try await TestWebServer.serve(on: path, { _ in [] }) { (web) async throws in
            let client = HTTPClient(HTTPOptions(socket: path, maxConcurrentRequests: 2))
            let paths = (1...5).map { "/\($0)" }
            let tasks = paths.map { path in Task { try await client.send(Self.get("http://docker\(path)")) } }
            for turn in 1...5 {
                while web.requests.count < min(turn + 1, 5) { await Task.yield() }
                // After another exchange has ended, the curl thread has seen all waiting requests.
                _ = await expectError(Self.get("http://docker/"), HTTPOptions(socket: path + "-none"))
                #expect(web.requests.count == min(turn + 1, 5))
                // Tasks start in any order. Cancel one that was served, because a waiting task frees no slot.
                let served = web.requests[turn - 1].path
                tasks[try #require(paths.firstIndex(of: served))].cancel()
            }
        }
    }

    @Test func `a cancelled request returns at once, and the next waiting request starts`() async throws {
        let path = "/tmp/evenkeel-\(UUID().uuidString.prefix(8))"
        let script: @Sendable (TestWebServer.ReceivedRequest) -> [TestWebServer.ResponseStep] = {
            $0.path == "/slow" ? [] : .text("ok")
        }
        try await TestWebServer.serve(on: path, script) { (web) async throws in
            let client = HTTPClient(HTTPOptions(socket: path, maxConcurrentRequests: 1))
            let slow = Task { try await client.send(Self.get("http://docker/slow")) }
            let next = Task { try await client.send(Self.get("http://docker/next")).status }
            while web.requests.isEmpty { await Task.yield() }
            slow.cancel()
            await #expect(throws: CancellationError.self) { try await slow.value }
            #expect(try await next.value == 200)
        }
    }
}
