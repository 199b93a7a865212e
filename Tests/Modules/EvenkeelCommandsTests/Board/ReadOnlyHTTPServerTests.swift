import NIOCore
import NIOPosix
import Testing

@testable import EvenkeelCommands

@Suite(.timeLimit(.minutes(1))) struct ReadOnlyHTTPServerTests {
    private typealias Connection = NIOAsyncChannel<ByteBuffer, ByteBuffer>

    private func withServer(
        _ limiter: HTTPConnectionLimiter = HTTPConnectionLimiter(),
        page: String = "ok",
        _ body: (Int) async throws -> Void
    ) async throws {
        let listener = try await #require(ReadOnlyHTTPServer(address: "0")).listen()
        let port = try #require(listener.channel.localAddress?.port)
        try await withThrowingTaskGroup(of: Void.self) { group in
            defer { group.cancelAll() }
            group.addTask {
                try await ReadOnlyHTTPServer.serve(listener, limiter: limiter) {
                    .plain("200 OK", $0.path == "/" ? page : "")
                }
            }
            try await body(port)
        }
    }

    private func connect(_ port: Int) async throws -> Connection {
        try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton).connect(host: "127.0.0.1", port: port) {
            channel in
            channel.eventLoop.makeCompletedFuture { try Connection(wrappingChannelSynchronously: channel) }
        }
    }

    /// Returns all that the server sends until it closes the connection.
    private func answer(on connection: Connection, host: String? = nil) async throws -> String {
        try await answer(to: host.map { "GET / HTTP/1.1\r\nHost: \($0)\r\n\r\n" }, on: connection)
    }

    private func answer(to request: String?, on connection: Connection) async throws -> String {
        try await connection.executeThenClose { inbound, outbound in
            if let request { try await outbound.write(ByteBuffer(string: request)) }
            var text = ""
            for try await part in inbound { text += String(buffer: part) }
            return text
        }
    }

    @Test(arguments: [
        ("localhost:9464", 200), ("LOCALHOST", 200), ("127.0.0.1:9464", 200), ("[::1]:9464", 200),
        ("example.test:9464", 403), ("localhost.example.test", 403), ("127.0.0.1.example.test", 403),
    ])
    func `on loopback only local names are answered`(host: String, status: Int) async throws {
        try await withServer { port in
            let text = try await answer(on: try await connect(port), host: host)
            #expect(text.hasPrefix("HTTP/1.1 \(status) "))
        }
    }

    @Test(arguments: [
        ("GET /?a=1 HTTP/1.0\r\n\r\n", 200), ("POST / HTTP/1.1\r\n\r\n", 405), ("hello\r\n\r\n", 400),
        ("GET / HTTP/1.1\r\nno field\r\n\r\n", 400),
        ("GET / HTTP/1.1\r\nHost: localhost\r\nHost: example.test\r\n\r\n", 403),
    ])
    func `only a valid GET request gets the page`(request: String, status: Int) async throws {
        try await withServer { port in
            let text = try await answer(to: request, on: try await connect(port))
            #expect(text.hasPrefix("HTTP/1.1 \(status) "))
            #expect(text.hasSuffix("ok") == (status == 200))
        }
    }

    @Test func `a silent connection is closed after the timeout`() async throws {
        try await withServer(HTTPConnectionLimiter(requestTimeout: .milliseconds(20))) { port in
            let text = try await answer(on: try await connect(port))
            #expect(text.isEmpty)
        }
    }

    @Test func `at the limit the oldest silent connection makes room for a new one`() async throws {
        try await withServer(HTTPConnectionLimiter(maxConnections: 1, requestTimeout: .hours(1))) { port in
            try await withThrowingTaskGroup(of: String.self) { silent in
                // The server admits two quick connections in either order. When it closes one, it has admitted both.
                for _ in 1...2 { silent.addTask { try await answer(on: try await connect(port)) } }
                let firstClosed = try await silent.next()
                let served = try await answer(on: try await connect(port), host: "localhost")
                let secondClosed = try await silent.next()
                #expect(served.hasSuffix("ok") && firstClosed == "" && secondClosed == "")
            }
        }
    }

    @Test func `a page that is larger than the buffers of the socket arrives whole`() async throws {
        try await withServer(page: String(repeating: "x", count: 6 << 20) + "end") { port in
            let isWhole = try await answer(on: try await connect(port), host: "localhost").hasSuffix("end")
            #expect(isWhole)
        }
    }
}
