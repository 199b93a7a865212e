import NIOCore

extension SSHConnection {
    /// Checks that the server can connect to `host` and `port`, then closes that connection.
    ///
    /// - Throws: ``SSHError/forwardingRefused(_:to:reason:)`` if it cannot, `.timedOut` after `limit`, or the error of
    ///   the SSH connection.
    package func checkForwarding(to host: String, port: Int, limit: Duration) async throws {
        try await log.measure("tcp-check", ["to": "\(host):\(port)"]) {
            try await openStream(to: host, port: port, limit: limit)
        }
    }

    private func openStream(to host: String, port: Int, limit: Duration) async throws {
        let id = nextID()
        try await perform { (engine: SSHSessionDriver, promise: EventLoopPromise<Void>) in
            let observer = SSHForwardingProbe(promise)
            let stream = SSHByteStream(id: id, to: .address(host: host, port: port), on: engine, consumer: observer)
            observer.stream = stream
            engine.start(stream, limit: limit, timeout: SSHError.timedOut(engine.endpoint, .forwarding, after: limit))
        } onCancel: { engine in
            engine.stop(id, CancellationError())
        }
    }
}

/// Reports whether a stream opens, then closes it. Use it only on the session's event loop.
private final class SSHForwardingProbe: SSHStreamConsumer {
    weak var stream: SSHByteStream?
    private var promise: EventLoopPromise<Void>?

    init(_ promise: EventLoopPromise<Void>) { self.promise = promise }

    func streamOpened() {
        promise?.succeed()
        promise = nil
        stream?.close(nil)
    }

    func streamReceived(_ bytes: ByteBuffer) {}
    func streamReadComplete() {}
    func streamWritable() {}

    func streamEnded(_ error: (any Error)?) {
        promise?.fail(error ?? ChannelError.eof)
        promise = nil
    }
}
