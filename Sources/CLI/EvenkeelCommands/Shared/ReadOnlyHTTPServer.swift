import NIOCore
import NIOPosix
import Support

/// A small HTTP server for pages that people and programs only read: one request to a connection.
struct ReadOnlyHTTPServer: Sendable {
    let host: String
    let port: Int

    private static let maxRequestBytes = 8192

    /// Reads `HOST:PORT`, or a port alone for one that only this machine reaches; the host of an IPv6 address stands in
    /// brackets. Nil where it is no address. Port 0 takes any free one.
    init?(address addressText: String) {
        let address = addressText.contains(":") ? addressText : "127.0.0.1:\(addressText)"
        guard let colon = address.lastIndex(of: ":"), let port = Int(address[address.index(after: colon)...]),
            (0...65535).contains(port), colon != address.startIndex
        else { return nil }
        let host = address[..<colon]
        self.host = host.hasPrefix("[") && host.hasSuffix("]") ? String(host.dropFirst().dropLast()) : String(host)
        self.port = port
    }

    typealias Listener = NIOAsyncChannel<any Channel, Never>

    /// Takes the address, so that one that cannot be had is known before anything begins.
    func listen() async throws -> Listener {
        try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelOption(.autoRead, value: false)
            .bind(host: host, port: port) { channel in
                channel.parent?.closeFuture.whenComplete { _ in channel.close(promise: nil) }
                return channel.eventLoop.makeSucceededFuture(channel)
            }
    }

    /// Serves until it is cancelled.
    static func serve(
        _ server: Listener,
        _ answer: @escaping @Sendable (PageRequest) async -> PageResponse
    ) async throws {
        try await server.executeThenClose { connections in
            try await withThrowingDiscardingTaskGroup { group in
                for try await channel in connections {
                    // A client that goes away harms nobody.
                    group.addTask { await tryOrLog { try await Self.answer(try await open(channel), answer) } }
                }
            }
        }
    }

    /// Creates the streams only when the connection is served: one that arrives while the server stops never needs closing.
    private static func open(_ channel: any Channel) async throws -> NIOAsyncChannel<ByteBuffer, ByteBuffer> {
        try await channel.eventLoop.submit {
            try channel.syncOptions?.setOption(.autoRead, value: true)
            return try NIOAsyncChannel(wrappingChannelSynchronously: channel)
        }.get()
    }

    private static func answer(
        _ connection: NIOAsyncChannel<ByteBuffer, ByteBuffer>,
        _ answer: @Sendable (PageRequest) async -> PageResponse
    ) async throws {
        try await connection.executeThenClose { inbound, outbound in
            var text = ""
            for try await part in inbound {
                text += String(buffer: part)
                if text.contains("\r\n\r\n") || text.utf8.count > maxRequestBytes { break }
            }
            let reply = await PageRequest.answer(to: text, answer)
            try await outbound.write(ByteBuffer(string: reply.head))
            try await reply.body { try await outbound.write(ByteBuffer(string: $0)) }
            outbound.finish()
        }
    }
}

/// A request for a page.
struct PageRequest: Sendable {
    /// Begins with `/`; without what follows a question mark.
    var path: String

    /// Nil where the text is no whole request.
    private init?(_ text: String) {
        let words = text.prefix { !$0.isNewline }.split(separator: " ")
        guard words.count == 3, text.contains("\r\n\r\n") else { return nil }
        path = String(words[1].prefix { $0 != "?" })
    }

    /// The answer to what a client has sent.
    static func answer(
        to text: String,
        _ answer: (PageRequest) async -> PageResponse
    ) async -> PageResponse {
        guard let request = PageRequest(text) else { return .plain("400 Bad Request", "no request\n") }
        guard text.hasPrefix("GET ") else { return .plain("405 Method Not Allowed", "GET only\n") }
        return await answer(request)
    }
}

/// What a client gets.
struct PageResponse: Sendable {
    typealias Write = @Sendable (String) async throws -> Void

    /// The status line and the fields, with the empty line after them.
    var head: String
    /// Writes what follows, piece by piece.
    var body: @Sendable (Write) async throws -> Void

    /// A whole page.
    init(_ text: String, type: String, status: String = "200 OK", fields: [String] = []) {
        let all = ["Content-Type: \(type)"] + fields + ["Content-Length: \(text.utf8.count)"]
        head = Self.head(status, all)
        body = { try await $0(text) }
    }

    /// One that goes on for as long as `body` writes.
    init(type: String, fields: [String] = [], _ body: @escaping @Sendable (Write) async throws -> Void) {
        head = Self.head("200 OK", ["Content-Type: \(type)"] + fields)
        self.body = body
    }

    static func plain(_ status: String, _ text: String) -> PageResponse {
        PageResponse(text, type: "text/plain; charset=utf-8", status: status)
    }

    private static func head(_ status: String, _ fields: [String]) -> String {
        "HTTP/1.1 \(status)\r\n" + (fields + ["Connection: close"]).map { "\($0)\r\n" }.joined() + "\r\n"
    }
}
