import NIOCore
import NIOHTTP1
import NIOPosix

#if canImport(Glibc)
import Glibc
#else
import Darwin
#endif

/// The HTTP layer of the fake API server. It only passes requests and responses between sockets and the server.
struct FakeAPIHTTPTransport: Sendable {
    private typealias Connection = NIOAsyncChannel<HTTPServerRequestPart, HTTPServerResponsePart>
    private typealias Outbound = NIOAsyncChannelOutboundWriter<HTTPServerResponsePart>

    private static let maxBodyBytes = 8 << 20

    let port: Int

    /// Serves until the task is cancelled.
    func run(
        _ server: FakeAPIServer,
        onBound: @escaping @Sendable (FakeAPIServer.Address) -> Void
    ) async throws {
        let listener = try await listen()
        try await listener.executeThenClose { connections in
            onBound(FakeAPIServer.Address(host: "127.0.0.1", port: listener.channel.localAddress?.port ?? port))
            try await withThrowingDiscardingTaskGroup { group in
                for try await channel in connections {
                    // Ignore errors: a client that disconnects during a response must not stop the server.
                    group.addTask { try? await serve(try await Self.open(channel), server) }
                }
            }
        }
    }

    /// Wraps an accepted connection in async streams.
    ///
    /// Only the code that serves a connection closes these streams. So call this just before serving, or a connection
    /// could stay open after shutdown.
    private static func open(_ channel: any Channel) async throws -> Connection {
        try await channel.eventLoop.submit {
            try channel.syncOptions?.setOption(.autoRead, value: true)
            return try Connection(wrappingChannelSynchronously: channel)
        }.get()
    }

    private func listen() async throws -> NIOAsyncChannel<any Channel, Never> {
        do {
            return try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                .serverChannelOption(.backlog, value: 256)
                .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
                .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
                .childChannelOption(.autoRead, value: false)
                .bind(host: "127.0.0.1", port: port) { channel in
                    channel.eventLoop.makeCompletedFuture {
                        try channel.pipeline.syncOperations.configureHTTPServerPipeline()
                        channel.parent?.closeFuture.whenComplete { _ in channel.close(promise: nil) }
                        return channel
                    }
                }
        } catch let error as IOError where error.errnoCode == EADDRINUSE {
            throw FakeAPIServerError.portTaken(port)
        }
    }

    private func serve(_ connection: Connection, _ server: FakeAPIServer) async throws {
        try await connection.executeThenClose { inbound, outbound in
            var parts = inbound.makeAsyncIterator()
            while case .head(let head)? = try await parts.next() {
                var body = ByteBuffer()
                while case .body(var part)? = try await parts.next() {
                    body.writeBuffer(&part)
                    if body.readableBytes > Self.maxBodyBytes { return }
                }
                try await answer(head, body, server, outbound)
                if !head.isKeepAlive { return }
            }
        }
    }

    private func answer(
        _ request: HTTPRequestHead,
        _ body: ByteBuffer,
        _ server: FakeAPIServer,
        _ outbound: Outbound
    ) async throws {
        let response = await server.answer(
            FakeAPIRequest(
                method: request.method.rawValue,
                target: request.uri,
                headers: request.headers.map { ($0.name, $0.value) },
                body: Array(body.readableBytesView)
            )
        )
        var head = HTTPResponseHead(version: .http1_1, status: HTTPResponseStatus(statusCode: response.status))
        for (name, value) in response.headers { head.headers.add(name: name, value: value) }
        switch response.content {
        case .bytes(let bytes):
            head.headers.replaceOrAdd(name: "Content-Length", value: "\(bytes.count)")
            try await outbound.write(contentsOf: [.head(head), .body(.byteBuffer(ByteBuffer(bytes: bytes))), .end(nil)])
        case .watch(let subscription):
            try await outbound.write(.head(head))
            try await stream(subscription, server, outbound)
            try await outbound.write(.end(nil))
        }
    }

    private func stream(
        _ subscription: WatchSubscription,
        _ server: FakeAPIServer,
        _ outbound: Outbound
    ) async throws {
        let watch = await server.open(subscription)
        do {
            while true {
                let poll = await server.nextEvents(watch)
                // Write only if there are events: in chunked HTTP encoding, an empty chunk would end the response.
                if !poll.bytes.isEmpty { try await outbound.write(.body(.byteBuffer(ByteBuffer(bytes: poll.bytes)))) }
                if poll.isEnded { break }
            }
        } catch {
            await server.close(watch)
            throw error
        }
        await server.close(watch)
    }
}
