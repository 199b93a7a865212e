import NIOCore

/// Carries an SSH session through a channel of the jump host's session. Both sessions share one event loop.
final class JumpHostTransport: SSHStreamConsumer, SSHTransport {
    private let client: any SSHTransportDelegate
    private var stream: SSHByteStream?
    private var opening: EventLoopPromise<Void>?

    init(_ client: any SSHTransportDelegate, opening: EventLoopPromise<Void>) {
        self.client = client
        self.opening = opening
        client.transport = self
    }

    /// Opens a stream to the target server through the SSH session of the jump host.
    func start(_ stream: SSHByteStream, on jump: SSHSessionDriver, limit: Duration) {
        self.stream = stream
        let timeout = SSHError.timedOut(client.endpoint, .connect, after: limit)
        jump.start(stream, limit: limit, timeout: timeout)
    }

    // MARK: Transport

    func send(_ bytes: ByteBuffer) {
        guard let stream else { return }
        stream.write(bytes)
        if stream.isFull { client.isCongested = true }
    }

    func close() { stream?.close(nil) }

    // MARK: StreamConsumer

    func streamOpened() {
        opening?.succeed()
        opening = nil
    }

    func streamReceived(_ bytes: ByteBuffer) { client.append(bytes) }

    func streamReadComplete() { client.drive() }

    func streamWritable() { client.isCongested = false }

    func streamEnded(_ error: (any Error)?) {
        stream = nil
        opening?.fail(error ?? SSHError.connectionClosed(client.endpoint))
        opening = nil
        client.transportClosed(reason: error.map { "\($0)" })
    }
}

extension SSHConnection {
    /// Connects to `endpoint`, using this connection's server as the jump host. Returns the client that `makeClient`
    /// creates.
    func dial<User: SSHTransportDelegate>(
        _ endpoint: SSHEndpoint,
        timeouts: SSHTimeouts,
        _ makeClient: @escaping @Sendable (any EventLoop) throws -> User
    ) async throws -> NIOLoopBound<User> {
        let id = nextID()
        let made = loop.makePromise(of: NIOLoopBound<User>.self)
        try await perform { (jump, opening: EventLoopPromise<Void>) in
            let user: User
            do { user = try makeClient(jump.loop) } catch {
                made.fail(error)
                return opening.fail(error)
            }
            made.succeed(NIOLoopBound(user, eventLoop: jump.loop))
            let transport = JumpHostTransport(user, opening: opening)
            let address = SSHByteStream.Destination.address(host: endpoint.host, port: endpoint.port)
            let stream = SSHByteStream(id: id, to: address, on: jump, consumer: transport)
            transport.start(stream, on: jump, limit: timeouts.connect)
        } onCancel: { jump in
            jump.stop(id, CancellationError())
        }
        return try await made.futureResult.get()
    }
}
