import NIOCore
import NIOPosix

/// Local port forwarding, like `ssh -L`: connections to a loopback port are forwarded through the SSH server.
package final class SSHPortForwarding: Sendable {
    /// The port on 127.0.0.1.
    package let port: Int
    private let listener: any Channel
    private let children: NIOLoopBound<ForwardedConnections>

    init(_ listener: any Channel, port: Int, children: NIOLoopBound<ForwardedConnections>) {
        self.listener = listener
        self.port = port
        self.children = children
    }

    /// True while the port accepts connections. False after the SSH connection has closed.
    package var isOpen: Bool { listener.isActive }

    /// Stops listening and closes all connections. Safe to call twice.
    package func close() async {
        let children = children
        await tryOrLog { try await listener.close().get() }
        await tryOrLog {
            try await listener.eventLoop.flatSubmit { children.value.closeAll(on: self.listener.eventLoop) }.get()
        }
    }
}

extension SSHConnection {
    /// Listens on a free loopback port, and forwards each connection through the server to `host` and `port`.
    ///
    /// - Parameters:
    ///   - connectLimit: how long the server may take to connect.
    ///   - onFailure: called on the event loop if the server could not connect.
    /// - Throws: ``SSHError/portUnusable(reason:)``.
    package func forward(
        to host: String,
        port: Int,
        connectLimit: Duration = .seconds(10),
        onFailure: (@Sendable (any Error) -> Void)? = nil
    ) async throws -> SSHPortForwarding {
        log.record("forward", ["to": "\(host):\(port)"])
        let children = try await makeConnectionSet()
        let destination = SSHByteStream.Destination.address(host: host, port: port)
        let bootstrap = listener(to: destination, children, connectLimit: connectLimit, onFailure: onFailure)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
        do {
            let listener = try await bootstrap.bind(host: "127.0.0.1", port: 0).get()
            closeFuture.whenComplete { _ in listener.close(promise: nil) }
            return SSHPortForwarding(listener, port: listener.localAddress?.port ?? 0, children: children)
        } catch {
            let reason = (error as? IOError).map { POSIXCalls.message(ofErrno: $0.errnoCode) } ?? "\(error)"
            throw SSHError.portUnusable(reason: reason)
        }
    }

    /// Creates an empty set for the open local connections of a forwarded port or socket.
    func makeConnectionSet() async throws -> NIOLoopBound<ForwardedConnections> {
        try await loop.submit { [loop] in NIOLoopBound(ForwardedConnections(), eventLoop: loop) }.get()
    }

    /// Creates a listener that opens one SSH stream for each accepted connection.
    func listener(
        to destination: SSHByteStream.Destination,
        _ children: NIOLoopBound<ForwardedConnections>,
        connectLimit: Duration,
        onFailure: (@Sendable (any Error) -> Void)?
    ) -> ServerBootstrap {
        let engine = driver
        return ServerBootstrap(group: loop)
            .childChannelOption(.allowRemoteHalfClosure, value: true)
            .childChannelInitializer { [self] channel in
                let id = nextID()
                return channel.eventLoop.makeCompletedFuture {
                    children.value.add(channel)
                    let socket = ForwardedSocket(channel, onFailure: onFailure)
                    let stream = SSHByteStream(id: id, to: destination, on: engine.value, consumer: socket)
                    try channel.pipeline.syncOperations.addHandler(socket)
                    socket.start(stream, on: engine.value, limit: connectLimit)
                }
            }
    }
}

/// The open connections of one forwarded port or socket. Use this class only on the event loop.
final class ForwardedConnections {
    private var channels: [ObjectIdentifier: any Channel] = [:]

    func add(_ channel: any Channel) {
        let id = ObjectIdentifier(channel)
        channels[id] = channel
        channel.closeFuture.assumeIsolated().whenComplete { _ in self.channels[id] = nil }
    }

    func closeAll(on loop: any EventLoop) -> EventLoopFuture<Void> {
        let open = Array(channels.values)
        for channel in open { channel.close(promise: nil) }
        return EventLoopFuture.andAllComplete(open.map(\.closeFuture), on: loop)
    }
}

/// Copies bytes between one accepted local connection and its SSH stream.
final class ForwardedSocket: ChannelInboundHandler, SSHStreamConsumer {
    typealias InboundIn = ByteBuffer

    private let channel: any Channel
    private let onFailure: (@Sendable (any Error) -> Void)?
    private var stream: SSHByteStream?
    private var isOpen = false

    init(_ channel: any Channel, onFailure: (@Sendable (any Error) -> Void)?) {
        self.channel = channel
        self.onFailure = onFailure
    }

    func start(_ stream: SSHByteStream, on engine: SSHSessionDriver, limit: Duration) {
        self.stream = stream
        engine.start(stream, limit: limit, timeout: SSHError.timedOut(engine.endpoint, .forwarding, after: limit))
    }

    // MARK: From the socket

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        stream?.write(unwrapInboundIn(data))
        if stream?.isFull == true { setReading(false) }
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        if context.channel.isWritable { stream?.resume() }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case ChannelEvent.inputClosed = event { stream?.endOutgoing() }
        context.fireUserInboundEventTriggered(event)
    }

    func channelInactive(context: ChannelHandlerContext) { stream?.close(nil) }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

    private func setReading(_ isReading: Bool) {
        // Ignore the error: the `autoRead` option does not matter if the channel is already closed.
        channel.setOption(.autoRead, value: isReading).whenFailure { logDropped($0) }
    }

    // MARK: From the stream

    func streamOpened() { isOpen = true }

    func streamReceived(_ bytes: ByteBuffer) {
        channel.write(bytes, promise: nil)
        if !channel.isWritable { stream?.isPaused = true }
    }

    func streamReadComplete() { channel.flush() }

    func streamWritable() { setReading(true) }

    func streamEnded(_ error: (any Error)?) {
        stream = nil
        if let error, !isOpen { onFailure?(error) }
        // Close only after all data is sent, or a slow reader would lose data. An empty write completes after all
        // earlier writes.
        let channel = channel
        channel.writeAndFlush(ByteBuffer()).whenComplete { _ in channel.close(promise: nil) }
    }
}
