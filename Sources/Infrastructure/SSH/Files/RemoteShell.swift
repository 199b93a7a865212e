import ClusterModel
import NIOCore

/// Runs scripts one after another in one remote `sh`, whatever the login shell is. A NUL byte ends each reply, because
/// no path can contain NUL.
final class RemoteShell {
    /// The standard output and standard error of a script, and its exit status.
    struct Reply {
        let text: String
        /// The script's exit status. Nil for a progress message from a script that is still running.
        let status: Int?
    }

    let input: RemoteShellStdinWriter
    private let output: AsyncThrowingStream<ByteBuffer, any Error>
    private var unread = ByteBuffer()

    /// Starts `sh` on the server, and waits until the shell is ready.
    ///
    /// - Parameters:
    ///   - variables: shell variables for all scripts.
    ///   - limit: the timeout for the shell's first reply.
    init(on connection: SSHConnection, variables: [String: String], limit: Duration) async throws {
        let (output, arrivals) = AsyncThrowingStream<ByteBuffer, any Error>.makeStream()
        self.output = output
        input = try await RemoteShellStdinWriter(on: connection, arrivals)
        let values = variables.map { "\($0)=\(ShellQuoting.singleQuoted($1))" }
        // Ask the shell for a first reply (`printf '\0'`). Reading that reply also discards any output of the user's
        // shell startup files.
        await input.write("\(values.joined(separator: " ")); export LC_ALL=C; umask go-w; printf '\\0'\n")
        _ = try await reply(within: limit)
    }

    deinit { input.close(CancellationError()) }

    /// Runs a script in the remote shell. The script stops at its first failing command.
    func run(_ script: String, within limit: Duration) async throws -> Reply {
        await input.write("(set -e; \(script)\n) 2>&1 </dev/null; printf ' %s\\0' $?\n")
        return try await reply(within: limit)
    }

    /// Waits for the shell's next reply. The timeout `limit` counts from `start`.
    func reply(within limit: Duration, since start: NIODeadline = .now()) async throws -> Reply {
        while true {
            guard let text = unread.readNullTerminatedString() else {
                unread.writeImmutableBuffer(try await receiveRawBytes(within: limit, since: start))
                continue
            }
            guard let blank = text.lastIndex(of: " ") else { return Reply(text: text, status: nil) }
            return Reply(text: String(text[..<blank]), status: Int(text[blank...].dropFirst()))
        }
    }

    /// Returns the next bytes of the shell's output, unparsed. Use this method for raw data, which has no NUL byte to
    /// mark its end.
    func receiveRawBytes(within limit: Duration, since start: NIODeadline = .now()) async throws -> ByteBuffer {
        let stall = SSHError.transferStalled(input.connection.endpoint, after: limit)
        let timer = input.connection.loop.scheduleTask(deadline: start + TimeAmount(limit)) { [input] in
            input.close(stall)
        }
        defer { timer.cancel() }
        for try await bytes in output { return bytes }
        throw CancellationError()
    }
}

/// Writes to a remote shell. Can be used while another task reads the shell's output.
struct RemoteShellStdinWriter: Sendable {
    let connection: SSHConnection
    private let channel: NIOLoopBound<RemoteShellAsyncIOBridge>

    fileprivate init(on connection: SSHConnection, _ arrivals: RemoteShellAsyncIOBridge.OutputContinuation) async throws
    {
        self.connection = connection
        channel = try await connection.loop.submit {
            let (engine, channel) = (connection.driver.value, RemoteShellAsyncIOBridge(connection.endpoint, arrivals))
            let stream = SSHByteStream(id: connection.nextID(), to: .command("sh -s"), on: engine, consumer: channel)
            channel.stream = stream
            engine.start(stream)
            return NIOLoopBound(channel, eventLoop: connection.loop)
        }.get()
    }

    func write(_ text: String) async { await write(ByteBuffer(string: text)) }

    /// Writes the bytes. Returns when the stream accepts more data, or when the shell has ended. A failure is reported
    /// only to the task that reads the shell's output.
    func write(_ bytes: ByteBuffer) async {
        let writable = connection.loop.makePromise(of: Void.self)
        connection.loop.execute { channel.value.write(bytes, writable) }
        await withTaskCancellationHandler {
            // The future always succeeds, so no error is lost here.
            await tryOrLog { try await writable.futureResult.get() }
        } onCancel: {
            close(CancellationError())
        }
    }

    func close(_ error: any Error) { connection.loop.execute { channel.value.stream?.close(error) } }
}

/// Connects the shell's SSH stream to async code. Use it only on the connection's event loop.
private final class RemoteShellAsyncIOBridge: SSHStreamConsumer {
    typealias OutputContinuation = AsyncThrowingStream<ByteBuffer, any Error>.Continuation

    var stream: SSHByteStream?
    private let endpoint: SSHEndpoint
    private let output: OutputContinuation
    private var writablePromise: EventLoopPromise<Void>?

    init(_ endpoint: SSHEndpoint, _ output: OutputContinuation) { (self.endpoint, self.output) = (endpoint, output) }

    func write(_ bytes: ByteBuffer, _ writable: EventLoopPromise<Void>) {
        stream?.write(bytes)
        if stream?.isFull == true { self.writablePromise = writable } else { writable.succeed() }
    }

    func streamOpened() {}

    func streamReceived(_ bytes: ByteBuffer) { output.yield(bytes) }

    func streamReadComplete() {}

    func streamWritable() {
        writablePromise?.succeed()
        writablePromise = nil
    }

    func streamEnded(_ error: (any Error)?) {
        stream = nil
        let end = error ?? SSHError.connectionLost(endpoint, reason: "the server ended the file transfer")
        output.finish(throwing: end)
        streamWritable()
    }
}
