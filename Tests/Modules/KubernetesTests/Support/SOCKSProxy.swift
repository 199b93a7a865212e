import NIOCore
import NIOPosix

/// A SOCKS5 proxy (RFC 1928) without authentication. It connects every request to one local port.
enum SOCKSProxy {
    static func serve(to port: Int, _ body: (Int) async throws -> Void) async throws {
        let server = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { $0.pipeline.addHandler(SOCKSHandshakeHandler(port: port)) }
            .bind(host: "127.0.0.1", port: 0).get()
        defer { server.close(promise: nil) }
        try await body(server.localAddress?.port ?? 0)
    }

    /// Answers the SOCKS greeting and request, then relays all data.
    private final class SOCKSHandshakeHandler: ChannelInboundHandler, RemovableChannelHandler, Sendable {
        typealias InboundIn = ByteBuffer
        typealias OutboundOut = ByteBuffer

        private let port: Int

        init(port: Int) { self.port = port }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            let bytes = unwrapInboundIn(data)
            // A greeting only lists authentication methods. A request is longer: it has a command and an address.
            if bytes.readableBytes == 2 + Int(bytes.getInteger(at: bytes.readerIndex + 1, as: UInt8.self) ?? 0) {
                context.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: [5, 0])), promise: nil)
                return
            }
            let client = context.channel
            let connection = ClientBootstrap(group: client.eventLoop)
                .channelInitializer { $0.pipeline.addHandler(RelayHandler(to: client)) }
                .connect(host: "127.0.0.1", port: port)
            let name = context.name
            connection.whenSuccess { server in
                client.pipeline.addHandler(RelayHandler(to: server)).flatMap {
                    client.pipeline.removeHandler(name: name)
                }
                .whenSuccess {
                    client.writeAndFlush(ByteBuffer(bytes: [5, 0, 0, 1, 127, 0, 0, 1, 0, 0]), promise: nil)
                }
            }
        }
    }

    private final class RelayHandler: ChannelInboundHandler, Sendable {
        typealias InboundIn = ByteBuffer

        private let other: any Channel

        init(to other: any Channel) { self.other = other }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            other.writeAndFlush(unwrapInboundIn(data), promise: nil)
        }

        func channelInactive(context: ChannelHandlerContext) { other.close(promise: nil) }
    }
}
