// Small test servers whose behavior the test defines.
import NIOCore
import NIOPosix
import SSH
import Synchronization

/// A test server that listens on a free loopback port, or on a Unix socket.
struct ScriptedServer: Sendable {
    typealias ChannelAction = @Sendable (any Channel) -> Void

    /// The server's actions when a client connects, sends bytes, or closes its output.
    struct Script: Sendable {
        var onConnect: ChannelAction = { _ in }
        var onBytes: @Sendable (any Channel, ByteBuffer) -> Void = { _, _ in }
        /// By default, flushes pending writes and then closes.
        var onEnd: ChannelAction = { $0.sendAndClose("") }

        static let silent = Script()
        static let dropsAtOnce = Script(onConnect: { $0.close(promise: nil) })
        static let echoes = Script(onBytes: { $0.writeAndFlush($1, promise: nil) })

        static func sends(_ text: String) -> Script { Script(onConnect: { $0.sendAndClose(text) }) }

        /// Sends the text endlessly, as fast as the client reads it.
        static func repeats(_ text: String) -> Script {
            Script(onConnect: { $0.sendForever(ByteBuffer(string: text)) })
        }
    }

    let port: Int
    private let accepted: AsyncStream<any Channel>

    var endpoint: SSHEndpoint { SSHEndpoint(host: "127.0.0.1", port: port, user: "nobody") }

    static func run(_ script: Script, socket: String? = nil, _ body: (Self) async throws -> Void) async throws {
        let (accepted, accepting) = AsyncStream.makeStream(of: (any Channel).self)
        let address =
            try socket.map(SocketAddress.init(unixDomainSocketPath:)) ?? .init(ipAddress: "127.0.0.1", port: 0)
        let listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelOption(.allowRemoteHalfClosure, value: true)
            .childChannelInitializer { channel in
                accepting.yield(channel)
                return channel.pipeline.addHandler(ScriptChannelHandler(script))
            }
            .bind(to: address).get()
        let server = ScriptedServer(port: listener.localAddress?.port ?? 0, accepted: accepted)
        let outcome = await Result { try await body(server) }
        try await listener.close()
        accepting.finish()
        for await channel in accepted { try? await channel.close() }
        try outcome.get()
    }

    func nextConnection() async -> (any Channel)? { await accepted.first { _ in true } }
}

private final class ScriptChannelHandler: ChannelInboundHandler, Sendable {
    typealias InboundIn = ByteBuffer
    private let script: ScriptedServer.Script

    init(_ script: ScriptedServer.Script) { self.script = script }

    func channelActive(context: ChannelHandlerContext) { script.onConnect(context.channel) }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        script.onBytes(context.channel, unwrapInboundIn(data))
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case ChannelEvent.inputClosed = event { script.onEnd(context.channel) }
    }
}

extension Channel {
    fileprivate func sendAndClose(_ text: String) {
        writeAndFlush(ByteBuffer(string: text)).whenComplete { _ in self.close(promise: nil) }
    }

    fileprivate func sendForever(_ bytes: ByteBuffer) {
        // Schedules the next write on the event loop. A write that completes at once would otherwise recurse forever.
        writeAndFlush(bytes).whenSuccess { self.eventLoop.execute { self.sendForever(bytes) } }
    }
}

/// A TCP proxy for one connection at a time. A test can make it drop all bytes or reset the connection.
final class StallingProxy: Sendable {
    enum ConnectionFault {
        case stall
        /// Resets the connection, as a host does after a power loss.
        case reset
    }

    private let state = Mutex<(passed: Int, plan: (mishap: ConnectionFault, at: Int)?)>((0, nil))
    private let ends = Mutex<(client: any Channel, server: EventLoopFuture<any Channel>)?>(nil)

    /// The number of bytes that have passed, in both directions together.
    var passed: Int { state.withLock { $0.passed } }

    /// - Parameter body: Receives the proxy and its port.
    static func run(to port: Int, _ body: (StallingProxy, Int) async throws -> Void) async throws {
        let proxy = StallingProxy()
        let script = ScriptedServer.Script(
            onConnect: { proxy.join($0, to: port) },
            onBytes: { _, bytes in proxy.ends.withLock { $0?.server }?.whenSuccess { proxy.pass(bytes, to: $0) } }
        )
        try await ScriptedServer.run(script) { try await body(proxy, $0.port) }
    }

    /// - Parameter bytes: The number of bytes that still pass before the fault.
    func inject(_ mishap: ConnectionFault, after bytes: Int = 0) {
        state.withLock { $0.plan = (mishap, $0.passed + bytes) }
        if mishap == .reset, bytes == 0 { reset() }
    }

    private func join(_ client: any Channel, to port: Int) {
        let back = ScriptedServer.Script(onBytes: { self.pass($1, to: client) })
        let server = ClientBootstrap(group: client.eventLoop)
            .channelInitializer { $0.pipeline.addHandler(ScriptChannelHandler(back)) }
            .connect(host: "127.0.0.1", port: port)
        ends.withLock { $0 = (client, server) }
        server.whenSuccess { server in client.closeFuture.whenComplete { _ in server.close(promise: nil) } }
    }

    private func pass(_ bytes: ByteBuffer, to channel: any Channel) {
        let due: ConnectionFault? = state.withLock { state in
            state.passed += bytes.readableBytes
            guard let plan = state.plan, state.passed >= plan.at else { return nil }
            return plan.mishap
        }
        if due == nil { channel.writeAndFlush(bytes, promise: nil) }
        if due == .reset { reset() }
    }

    private func reset() {
        guard let client = ends.withLock({ $0?.client }), let options = client as? any SocketOptionProvider else {
            return
        }
        options.setSoLinger(linger(l_onoff: 1, l_linger: 0)).whenComplete { _ in client.close(promise: nil) }
    }
}
