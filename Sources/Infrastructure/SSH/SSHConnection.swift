// An authenticated connection to one server.
package import NIOCore
import Synchronization

/// A logged-in connection that runs commands, several at once if asked.
///
/// libssh2 speaks with the server, and stays on the connection's event loop; no thread belongs to a connection. Dropping the last reference
/// does not close it: call ``close()``.
package final class SSHConnection: Sendable {
    package let endpoint: SSHEndpoint
    let engine: NIOLoopBound<SSHSessionDriver>
    let loop: any EventLoop
    private let closed: EventLoopFuture<Void>
    private let isClosed = Atomic<Bool>(false)
    private let lastID = Atomic<UInt64>(0)
    /// The name of the node in the debug log. Nil if the server is not a node.
    let node = Mutex<String?>(nil)

    /// To be made on the engine's event loop.
    ///
    /// - Parameter closed: fulfilled when nothing is left of the connection, where that is more than the engine.
    init(_ engine: SSHSessionDriver, closed: EventLoopFuture<Void>? = nil) {
        self.endpoint = engine.endpoint
        self.loop = engine.loop
        self.engine = NIOLoopBound(engine, eventLoop: engine.loop)
        self.closed = closed ?? engine.closed.futureResult
        // A busy server may have ended it by now.
        if engine.endError != nil { isClosed.store(true, ordering: .releasing) }
        engine.onEnd = { self.isClosed.store(true, ordering: .releasing) }
    }

    /// Whether the connection still stands, as far as this side knows.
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
        let request = CommandRequest(line: command, input: standardInput, outputLimit: outputLimit, onOutput: onOutput)
        return try await log.measure("command", ["purpose": purpose], outcome: { ["exit": $0.exit.logText] }) {
            try await send(request, timeout: timeout)
        }
    }

    private func send(_ request: CommandRequest, timeout: Duration?) async throws -> SSHCommandResult {
        let id = nextID()
        return try await perform { [endpoint] engine, promise in
            engine.start(
                RemoteCommandJob(id: id, endpoint: endpoint, request: request, promise: promise),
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

    /// Ends all that runs here, tells the server, and closes the connection. Closing twice is fine.
    package func close() async {
        if isOpen { log.record("disconnect") }
        let engine = engine
        loop.execute { engine.value.disconnect() }
        // This future never fails.
        try? await closed.get()
    }

    /// Fulfilled when the connection is closed, whoever closed it.
    var closeFuture: EventLoopFuture<Void> { closed }

    func nextID() -> UInt64 { lastID.add(1, ordering: .relaxed).newValue }

    /// Starts work on the event loop and waits for its value. `onCancel` runs there, and always after the start.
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
