package import NIOCore
import Synchronization

/// An authenticated connection to one SSH server. Can run several commands at once.
///
/// All work runs on the connection's event loop, without a thread of its own. Releasing the last reference does not
/// close the connection: call ``close()``.
package final class SSHConnection: Sendable {
    package let endpoint: SSHEndpoint
    let engine: NIOLoopBound<SSHSessionDriver>
    let loop: any EventLoop
    private let closed: EventLoopFuture<Void>
    private let isClosed = Atomic<Bool>(false)
    private let lastID = Atomic<UInt64>(0)
    /// The name of the node in the debug log. Nil if the server is not a node.
    let node = Mutex<String?>(nil)

    /// Call this on the event loop of `engine`.
    ///
    /// - Parameter closed: fulfilled when the connection is completely closed. Pass it if more than `engine` must end,
    ///   such as an `ssh` process. The default is the end of `engine`.
    init(_ engine: SSHSessionDriver, closed: EventLoopFuture<Void>? = nil) {
        self.endpoint = engine.endpoint
        self.loop = engine.loop
        self.engine = NIOLoopBound(engine, eventLoop: engine.loop)
        self.closed = closed ?? engine.closed.futureResult
        // A busy server may already have closed the connection.
        if engine.endError != nil { isClosed.store(true, ordering: .releasing) }
        engine.onEnd = { self.isClosed.store(true, ordering: .releasing) }
    }

    /// True until this side learns that the connection is closed.
    package var isOpen: Bool { !isClosed.load(ordering: .acquiring) }

    var log: SSHLog { SSHLog(endpoint: endpoint, node: node.withLock { $0 }) }

    /// Runs a command and waits for its end.
    ///
    /// - Parameters:
    ///   - command: handed to the user's shell on the server as it is.
    ///   - purpose: What the debug log shows in place of the command, which can contain secrets.
    ///   - standardInput: what the command reads; its input then ends.
    ///   - timeout: counted from this call. When it passes, the channel is closed; what the command does then is up to it.
    ///   - outputLimit: bytes kept of each output stream, half from its head and half from its tail.
    ///   - onOutput: called on the event loop with all output as it comes, so it must return soon.
    /// - Returns: exit and output; a non-zero exit is no error.
    /// - Throws: ``SSHError``, or `CancellationError` when the task is cancelled.
    package func execute(
        _ command: String,
        purpose: String? = nil,
        standardInput: ByteBuffer = ByteBuffer(),
        timeout: Duration? = nil,
        outputLimit: Int = 1_048_576,
        onOutput: (@Sendable (SSHOutput) -> Void)? = nil
    ) async throws -> SSHCommandResult {
        let request = SSHCommandRequest(
            line: command,
            input: standardInput,
            outputLimit: outputLimit,
            onOutput: onOutput
        )
        return try await log.measure("command", ["purpose": purpose], outcome: { ["exit": $0.exit.logText] }) {
            try await send(request, timeout: timeout)
        }
    }

    private func send(_ request: SSHCommandRequest, timeout: Duration?) async throws -> SSHCommandResult {
        let id = nextID()
        return try await perform { [endpoint] engine, promise in
            engine.start(
                RemoteCommandOperation(id: id, endpoint: endpoint, request: request, promise: promise),
                limit: timeout,
                timeout: timeout.map { SSHError.commandTimedOut(endpoint, after: $0) }
            )
        } onCancel: { engine in
            engine.stop(id, CancellationError())
        }
    }

    /// Runs a command with text as its standard input.
    package func execute(
        _ command: String,
        purpose: String? = nil,
        standardInput: String,
        timeout: Duration? = nil,
        outputLimit: Int = 1_048_576,
        onOutput: (@Sendable (SSHOutput) -> Void)? = nil
    ) async throws -> SSHCommandResult {
        try await execute(
            command,
            purpose: purpose,
            standardInput: ByteBuffer(string: standardInput),
            timeout: timeout,
            outputLimit: outputLimit,
            onOutput: onOutput
        )
    }

    /// Fails all running commands and disconnects from the server. Safe to call twice.
    package func close() async {
        if isOpen { log.record("disconnect") }
        let engine = engine
        loop.execute { engine.value.disconnect() }
        // This future never fails.
        try? await closed.get()
    }

    /// Fulfilled when the connection is closed, by either side.
    var closeFuture: EventLoopFuture<Void> { closed }

    func nextID() -> UInt64 { lastID.add(1, ordering: .relaxed).newValue }

    /// Starts work on the event loop and waits for its result. `onCancel` also runs on the event loop, always after
    /// `start`.
    func perform<Value: Sendable>(
        _ start: @escaping @Sendable (SSHSessionDriver, EventLoopPromise<Value>) -> Void,
        onCancel: @escaping @Sendable (SSHSessionDriver) -> Void
    ) async throws -> Value {
        let promise = loop.makePromise(of: Value.self)
        let engine = engine
        loop.execute { start(engine.value, promise) }
        return try await withTaskCancellationHandler {
            try await promise.futureResult.get()
        } onCancel: { [loop] in
            loop.execute { onCancel(engine.value) }
        }
    }
}
