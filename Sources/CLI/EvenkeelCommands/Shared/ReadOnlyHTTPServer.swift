import NIOCore
import NIOHTTP1
import NIOPosix
import Support

/// A small read-only HTTP server. Each connection carries one GET request.
struct ReadOnlyHTTPServer: Sendable {
    let host: String
    let port: Int

    private static let writeTimeout = TimeAmount.seconds(60)

    /// Parses `HOST:PORT`, or a port alone for localhost. An IPv6 host is written in brackets, and port 0 chooses a
    /// free port. Nil if the address is invalid.
    init?(address addressText: String) {
        let address = addressText.contains(":") ? addressText : "127.0.0.1:\(addressText)"
        guard let colon = address.lastIndex(of: ":"), let port = Int(address[address.index(after: colon)...]),
            (0...65535).contains(port), colon != address.startIndex
        else { return nil }
        let host = address[..<colon]
        self.host = host.hasPrefix("[") && host.hasSuffix("]") ? String(host.dropFirst().dropLast()) : String(host)
        self.port = port
    }

    /// A bound address.
    struct Listener: Sendable {
        fileprivate let socket: NIOAsyncChannel<any Channel, Never>
        /// The host as the user has written it.
        fileprivate let host: String

        var channel: any Channel { socket.channel }

        /// On loopback, only names of this computer are answered. Otherwise a web page could read the answers in the
        /// user's browser, through a DNS name that it points to 127.0.0.1.
        fileprivate func answers(to field: String) -> Bool {
            guard let own = channel.localAddress?.ipAddress, own.hasPrefix("127.") || own == "::1" else { return true }
            let name = (field.hasPrefix("[") ? field.dropFirst().prefix { $0 != "]" } : field.prefix { $0 != ":" })
                .lowercased()
            let isAddress = name.contains(":") || name.allSatisfy { $0.isNumber || $0 == "." }
            return isAddress || name == "localhost" || name.hasSuffix(".localhost") || name == host.lowercased()
        }
    }

    /// Binds the address, so that a failure is reported before any work begins.
    func listen() async throws -> Listener {
        let socket: NIOAsyncChannel<any Channel, Never> = try await ServerBootstrap(
            group: MultiThreadedEventLoopGroup.singleton
        )
        .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
        .childChannelOption(.autoRead, value: false)
        .bind(host: host, port: port) { channel in
            channel.parent?.closeFuture.whenComplete { _ in channel.close(promise: nil) }
            return channel.eventLoop.makeSucceededFuture(channel)
        }
        return Listener(socket: socket, host: host)
    }

    /// Serves requests until the task is cancelled.
    static func serve(
        _ listener: Listener,
        limiter: HTTPConnectionLimiter = HTTPConnectionLimiter(),
        _ answer: @escaping @Sendable (IncomingHTTPRequest) async -> OutgoingHTTPResponse
    ) async throws {
        try await listener.socket.executeThenClose { connections in
            try await withThrowingDiscardingTaskGroup { group in
                for try await channel in connections where limiter.admit(channel) {
                    // Ignore errors: a client that disconnects must not stop the server.
                    group.addTask {
                        await tryOrLog {
                            try await Self.answer(try await open(channel, limiter), listener, limiter, answer)
                        }
                    }
                }
            }
        }
    }

    /// Wraps a connection in async streams. Call this only when serving begins. A shutdown can drop a connection
    /// between accepting and serving, and its streams would stay open.
    private static func open(
        _ channel: any Channel,
        _ limiter: HTTPConnectionLimiter
    ) async throws -> NIOAsyncChannel<HTTPServerRequestPart, ByteBuffer> {
        try await channel.eventLoop.submit {
            guard limiter.isWaiting(for: channel) else { throw ChannelError.ioOnClosedChannel }
            try channel.pipeline.syncOperations.addHandler(ByteToMessageHandler(HTTPRequestDecoder()))
            try channel.syncOptions?.setOption(.autoRead, value: true)
            return try NIOAsyncChannel(wrappingChannelSynchronously: channel)
        }.get()
    }

    private static func answer(
        _ connection: NIOAsyncChannel<HTTPServerRequestPart, ByteBuffer>,
        _ listener: Listener,
        _ limiter: HTTPConnectionLimiter,
        _ answer: @Sendable (IncomingHTTPRequest) async -> OutgoingHTTPResponse
    ) async throws {
        let channel = connection.channel
        try await connection.executeThenClose { inbound, _ in
            let first = await tryOrLog { try await inbound.first { _ in true } }
            guard limiter.stopWaiting(for: channel) else { return }
            let reply = await reply(to: first, listener, answer)
            try await write(reply.head, to: channel)
            try await reply.body { try await write($0, to: channel) }
        }
    }

    /// - Parameter part: nil if the client has sent no valid request.
    private static func reply(
        to part: HTTPServerRequestPart?,
        _ listener: Listener,
        _ answer: (IncomingHTTPRequest) async -> OutgoingHTTPResponse
    ) async -> OutgoingHTTPResponse {
        guard case .head(let head) = part else { return .plain("400 Bad Request", "no request\n") }
        guard head.method == .GET else { return .plain("405 Method Not Allowed", "GET only\n") }
        guard head.headers["Host"].allSatisfy(listener.answers(to:)) else {
            return .plain(
                "403 Forbidden",
                "this server only accepts requests addressed to localhost; use localhost or 127.0.0.1 in the URL\n"
            )
        }
        return await answer(IncomingHTTPRequest(path: String(head.uri.prefix { $0 != "?" })))
    }

    /// Waits until the text is sent, because closing the connection drops what is still in its buffer.
    private static func write(_ text: String, to channel: any Channel) async throws {
        let deadline = channel.eventLoop.scheduleTask(in: writeTimeout) { channel.close(promise: nil) }
        defer { deadline.cancel() }
        try await withTaskCancellationHandler {
            try await channel.writeAndFlush(ByteBuffer(string: text)).get()
        } onCancel: {
            channel.close(promise: nil)
        }
    }
}

/// A request for a page.
struct IncomingHTTPRequest: Sendable {
    /// The URL path. Begins with `/`, and has no query string.
    var path: String
}

/// An HTTP response of the `ReadOnlyHTTPServer`.
struct OutgoingHTTPResponse: Sendable {
    typealias Write = @Sendable (String) async throws -> Void

    /// The status line and the header fields, followed by an empty line.
    var head: String
    /// Writes the response body, piece by piece.
    var body: @Sendable (Write) async throws -> Void

    /// Creates a response with a complete body.
    init(_ text: String, type: String, status: String = "200 OK", fields: [String] = []) {
        let all = ["Content-Type: \(type)"] + fields + ["Content-Length: \(text.utf8.count)"]
        head = Self.head(status, all)
        body = { try await $0(text) }
    }

    /// Creates a streaming response, which lasts as long as `body` writes.
    init(type: String, fields: [String] = [], _ body: @escaping @Sendable (Write) async throws -> Void) {
        head = Self.head("200 OK", ["Content-Type: \(type)"] + fields)
        self.body = body
    }

    static func plain(_ status: String, _ text: String) -> OutgoingHTTPResponse {
        OutgoingHTTPResponse(text, type: "text/plain; charset=utf-8", status: status)
    }

    private static func head(_ status: String, _ fields: [String]) -> String {
        "HTTP/1.1 \(status)\r\n" + (fields + ["Connection: close"]).map { "\($0)\r\n" }.joined() + "\r\n"
    }
}
