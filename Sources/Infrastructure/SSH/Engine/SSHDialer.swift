import NIOCore
import NIOPosix

#if canImport(Darwin)
import Darwin
#elseif canImport(Musl)
import Musl
#else
import Glibc
#endif

/// Opens the connection that carries an SSH session: a TCP socket, or the pipes of a `ProxyCommand`.
struct SSHDialer<User: SSHTransportDelegate>: Sendable {
    let endpoint: SSHEndpoint
    let timeouts: SSHTimeouts
    /// Creates the client: the object that exchanges bytes over the new connection. Called on the connection's event
    /// loop.
    let makeClient: @Sendable (any EventLoop) throws -> User

    /// Connects to the server, and returns the object that exchanges bytes over the new connection.
    func connect(on loop: any EventLoop) async throws -> NIOLoopBound<User> {
        do {
            let clients = ClientBox.makeEmptyBox(valueType: [ObjectIdentifier: User].self, eventLoop: loop)
            let opening = endpoint.proxyCommand.map { open(by: $0, on: loop, clients: clients) }
            let client = (opening ?? open(on: loop, clients: clients)).flatMapThrowing { channel in
                guard let client = clients.value?[ObjectIdentifier(channel)] else {
                    throw SSHError.connectionClosed(endpoint)
                }
                return NIOLoopBound(client, eventLoop: loop)
            }
            return try await Self.awaitCancellable(client, on: loop)
        } catch {
            throw mapError(error)
        }
    }

    /// The client of each connection attempt. A host with several addresses needs several attempts.
    ///
    /// The SwiftNIO pipeline is no safe place to look up the client. SwiftNIO empties it if the server disconnects at
    /// once.
    private typealias ClientBox = NIOLoopBoundBox<[ObjectIdentifier: User]?>

    private func open(on loop: any EventLoop, clients: ClientBox) -> EventLoopFuture<any Channel> {
        // `ClientBootstrap` sets `TCP_NODELAY` by itself.
        var bootstrap = ClientBootstrap(group: loop)
            .connectTimeout(TimeAmount(timeouts.connect))
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try configure(channel)
                    try prepare(channel, clients)
                }
            }
        if let bindAddress = endpoint.bindAddress {
            guard let address = tryOrLog({ try SocketAddress(ipAddress: bindAddress, port: 0) }) else {
                return loop.makeFailedFuture(
                    SSHError.localSetupFailed(endpoint, reason: "BindAddress \(bindAddress) is not an IP address")
                )
            }
            bootstrap = bootstrap.bind(to: address)
        }
        // Skip the DNS resolver for an IP address, because the resolver would occupy a thread.
        if let address = try? SocketAddress(ipAddress: endpoint.host, port: endpoint.port) {
            return bootstrap.connect(to: address)
        }
        return bootstrap.connect(host: endpoint.host, port: endpoint.port)
    }

    private static var waterMark: ChannelOptions.Types.WriteBufferWaterMark { .init(low: 131_072, high: 524_288) }

    private func prepare(_ channel: any Channel, _ clients: ClientBox, _ proxy: ProxyCommandProcess? = nil) throws {
        let client = try makeClient(channel.eventLoop)
        if let proxy {
            client.noBannerError = { [endpoint] in
                .localSetupFailed(endpoint, reason: "ProxyCommand exited\(proxy.lastErrorLine)")
            }
        }
        clients.value = (clients.value ?? [:]).merging([ObjectIdentifier(channel): client]) { $1 }
        try channel.pipeline.syncOperations.addHandler(TCPTransport(client))
    }

    private func open(by command: String, on loop: any EventLoop, clients: ClientBox) -> EventLoopFuture<any Channel> {
        let proxy: ProxyCommandProcess
        do {
            proxy = try ProxyCommandProcess(command)
        } catch {
            let reason = "ProxyCommand failed to start: \(error.reason)"
            return loop.makeFailedFuture(SSHError.localSetupFailed(endpoint, reason: reason))
        }
        let channel = NIOPipeBootstrap(group: loop)
            .channelOption(.writeBufferWaterMark, value: Self.waterMark)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try prepare(channel, clients, proxy) }
            }
            .takingOwnershipOfDescriptors(input: proxy.output, output: proxy.input)
        channel.whenFailure { _ in
            proxy.closePipes()
            proxy.terminate(on: loop)
        }
        channel.whenSuccess { $0.closeFuture.whenComplete { _ in proxy.terminate(on: loop) } }
        return channel
    }

    /// Sets the options on the socket itself. `ClientBootstrap` would create several futures for each option.
    private func configure(_ socket: any Channel) throws {
        guard let options = socket.syncOptions else { throw ChannelError.operationUnsupported }
        let seconds = Int(clamping: max(timeouts.keepalive.components.seconds, 1))
        try options.setOption(.writeBufferWaterMark, value: Self.waterMark)
        try options.setOption(.socketOption(.so_keepalive), value: 1)
        #if canImport(Darwin)
        try options.setOption(.tcpOption(.init(rawValue: TCP_KEEPALIVE)), value: seconds)
        #else
        // TCP keepalive detects a dead server only on an idle connection. So also set `TCP_USER_TIMEOUT`, which ends
        // the connection if sent bytes are never acknowledged.
        let probes = 3
        try options.setOption(.tcpOption(.init(rawValue: TCP_KEEPIDLE)), value: seconds)
        try options.setOption(.tcpOption(.init(rawValue: TCP_KEEPINTVL)), value: seconds)
        try options.setOption(.tcpOption(.init(rawValue: TCP_KEEPCNT)), value: probes)
        try options.setOption(.tcpOption(.init(rawValue: TCP_USER_TIMEOUT)), value: seconds * 1_000 * (probes + 1))
        #endif
    }

    /// Waits for a connection. If the task is cancelled first, closes the connection as soon as it is established.
    private static func awaitCancellable(
        _ opening: EventLoopFuture<NIOLoopBound<User>>,
        on loop: any EventLoop
    ) async throws -> NIOLoopBound<User> {
        let promise = loop.makePromise(of: NIOLoopBound<User>.self)
        let isAbandoned = NIOLoopBoundBox.makeEmptyBox(valueType: Bool.self, eventLoop: loop)
        opening.hop(to: loop).whenComplete { outcome in
            if isAbandoned.value == true {
                if case .success(let client) = outcome { client.value.disconnect() }
            } else {
                isAbandoned.value = false
                promise.completeWith(outcome)
            }
        }
        return try await withTaskCancellationHandler {
            try await promise.futureResult.get()
        } onCancel: {
            loop.execute {
                guard isAbandoned.value == nil else { return }
                isAbandoned.value = true
                promise.fail(CancellationError())
            }
        }
    }

    private func mapError(_ error: any Error) -> any Error {
        switch error {
        case let error as SSHError: error
        case is CancellationError: error
        case let error as IOError: mapError(error)
        case let error as ChannelError:
            if case .connectTimeout = error {
                SSHError.timedOut(endpoint, .connect, after: timeouts.connect)
            } else {
                SSHError.unreachable(endpoint, reason: String(describing: error))
            }
        case let error as NIOConnectionError: mapError(error)
        default: SSHError.unreachable(endpoint, reason: String(describing: error))
        }
    }

    private func mapError(_ error: IOError) -> SSHError {
        if let bindAddress = endpoint.bindAddress, error.errnoCode == POSIXCalls.addressNotAvailable {
            return .localSetupFailed(endpoint, reason: "BindAddress \(bindAddress) is not a local address")
        }
        return error.errnoCode == POSIXCalls.connectionRefused
            ? .connectionRefused(endpoint)
            : .unreachable(endpoint, reason: POSIXCalls.message(ofErrno: error.errnoCode))
    }

    /// Converts SwiftNIO's connection error to an SSH error. Reports the last address's failure, or the DNS failure if
    /// no address was tried.
    private func mapError(_ error: NIOConnectionError) -> any Error {
        if let last = error.connectionErrors.last { return mapError(last.error) }
        let resolver = error.dnsAError ?? error.dnsAAAAError
        return SSHError.unreachable(
            endpoint,
            reason: resolver.map { _ in "the name does not resolve" } ?? "no address found for the host"
        )
    }
}
