import Foundation
import NIOCore
import NIOPosix
import Synchronization

/// A TCP proxy to the API server whose connections a test can cut or freeze.
final class InterruptibleTCPRelay: Sendable {
    private let pairs = Mutex<[ConnectionPair]>([])
    private let listener: any Channel
    private let group: MultiThreadedEventLoopGroup

    private struct ConnectionPair {
        let client: any Channel
        let server: any Channel
    }

    /// Relays to a port of 127.0.0.1 while `body` runs.
    static func with<Value>(to port: Int, _ body: (InterruptibleTCPRelay) async throws -> Value) async throws -> Value {
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let born = Mutex<InterruptibleTCPRelay?>(nil)
        let listener = try await ServerBootstrap(group: group)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelOption(.autoRead, value: false)
            .childChannelInitializer { client in
                ClientBootstrap(group: client.eventLoop)
                    .channelOption(.autoRead, value: false)
                    .connect(host: "127.0.0.1", port: port)
                    .flatMapThrowing { server in
                        try client.pipeline.syncOperations.addHandler(ForwardingHandler(to: server))
                        try server.pipeline.syncOperations.addHandler(ForwardingHandler(to: client))
                        born.withLock { $0 }?.keep(ConnectionPair(client: client, server: server))
                        Self.set(reading: true, [client, server])
                    }
            }
            .bind(host: "127.0.0.1", port: 0).get()
        let relay = InterruptibleTCPRelay(listener, group)
        born.withLock { $0 = relay }
        let outcome: Result<Value, any Error>
        do { outcome = .success(try await body(relay)) } catch { outcome = .failure(error) }
        born.withLock { $0 = nil }
        try? await group.shutdownGracefully()
        return try outcome.get()
    }

    private init(_ listener: any Channel, _ group: MultiThreadedEventLoopGroup) {
        self.listener = listener
        self.group = group
    }

    var port: Int { listener.localAddress?.port ?? 0 }

    /// Closes all open connections, including frozen ones. New connections still work.
    func cut() {
        for pair in pairs.withLock({ pairs in
            defer { pairs = [] }; return pairs
        }) {
            pair.client.close(promise: nil)
            pair.server.close(promise: nil)
        }
    }

    /// Stops forwarding on all open connections, so that watches become stale. New connections still work.
    func freeze() {
        for pair in pairs.withLock({ $0 }) { Self.set(reading: false, [pair.client, pair.server]) }
    }

    private func keep(_ pair: ConnectionPair) { pairs.withLock { $0.append(pair) } }

    private static func set(reading: Bool, _ channels: [any Channel]) {
        for channel in channels { channel.setOption(.autoRead, value: reading).whenComplete { _ in } }
    }
}

/// Forwards data to the peer channel, and closes the peer when this channel closes.
private final class ForwardingHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let peer: any Channel

    init(to peer: any Channel) { self.peer = peer }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        peer.writeAndFlush(unwrapInboundIn(data), promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) { peer.close(promise: nil) }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
}

extension LabCluster {
    /// Writes a kubeconfig that connects through the relay, and returns its path.
    func kubeconfig(_ name: String, through relay: InterruptibleTCPRelay, in scratch: TestTempFolder) throws -> String {
        let text = try String(contentsOfFile: kubeconfig(name), encoding: .utf8)
        return try scratch.write("relayed", text.replacing(server, with: "https://127.0.0.1:\(relay.port)"))
    }

    var port: Int { Int(server.split(separator: ":").last ?? "") ?? 6443 }
}
