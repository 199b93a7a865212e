// A shell on the server that is given one script after another.
import NIOCore

/// `sh` in one channel, whatever the user's own shell is. Each of its replies ends with a NUL, which no path can hold.
final class RemoteShell {
    /// What a script wrote to both streams, and its exit status.
    struct Reply {
        let text: String
        /// Nil while the script goes on.
        let status: Int?
    }

    let input: RemoteShellInput
    private let output: AsyncThrowingStream<ByteBuffer, any Error>
    private var unread = ByteBuffer()

    /// - Parameters:
    ///   - variables: known to all scripts.
    ///   - limit: how long the shell may take to answer.
    init(on connection: SSHConnection, variables: [String: String], limit: Duration) async throws {
        let (output, arrivals) = AsyncThrowingStream<ByteBuffer, any Error>.makeStream()
        self.output = output
        input = try await RemoteShellInput(on: connection, arrivals)
        let values = variables.map { "\($0)='\($1.unicodeScalars.map { $0 == "'" ? #"'\''"# : "\($0)" }.joined())'" }
        // The first reply takes along what the user's start-up files have printed.
        await input.write("\(values.joined(separator: " ")); export LC_ALL=C; umask go-w; printf '\\0'\n")
        _ = try await reply(within: limit)
    }

    deinit { input.close(CancellationError()) }

    /// Runs a script up to its first failing command.
    func run(_ script: String, within limit: Duration) async throws -> Reply {
        await input.write("(set -e; \(script)\n) 2>&1 </dev/null; printf ' %s\\0' $?\n")
        return try await reply(within: limit)
    }

    /// - Parameter start: from when the limit counts.
    func reply(within limit: Duration, of start: NIODeadline = .now()) async throws -> Reply {
        while true {
            guard let text = unread.readNullTerminatedString() else {
                unread.writeImmutableBuffer(try await receive(within: limit, of: start))
                continue
            }
            guard let blank = text.lastIndex(of: " ") else { return Reply(text: text, status: nil) }
            return Reply(text: String(text[..<blank]), status: Int(text[blank...].dropFirst()))
        }
    }

    /// The next bytes as they come, for output that is no reply.
    func receive(within limit: Duration, of start: NIODeadline = .now()) async throws -> ByteBuffer {
        let stall = SSHError.transferStalled(input.connection.endpoint, after: limit)
        let timer = input.connection.loop.scheduleTask(deadline: start + TimeAmount(limit)) { [input] in
            input.close(stall)
        }
        defer { timer.cancel() }
        for try await bytes in output { return bytes }
        throw CancellationError()
    }
}

/// The side of a shell that is written to, also while another task reads.
struct RemoteShellInput: Sendable {
    let connection: SSHConnection
    private let channel: NIOLoopBound<ShellChannel>

    fileprivate init(on connection: SSHConnection, _ arrivals: ShellChannel.OutputContinuation) async throws {
        self.connection = connection
        channel = try await connection.loop.submit {
            let (engine, channel) = (connection.engine.value, ShellChannel(connection.endpoint, arrivals))
            let stream = SSHByteStream(id: connection.nextID(), to: .command("sh -s"), on: engine, consumer: channel)
            channel.stream = stream
            engine.start(stream)
            return NIOLoopBound(channel, eventLoop: connection.loop)
        }.get()
    }

    func write(_ text: String) async { await write(ByteBuffer(string: text)) }

    /// Returns when there is room for more, or the shell has ended: whoever reads is told why.
    func write(_ bytes: ByteBuffer) async {
        let room = connection.loop.makePromise(of: Void.self)
        connection.loop.execute { channel.value.write(bytes, room) }
        await withTaskCancellationHandler {
            // This future never fails.
            await tryOrLog { try await room.futureResult.get() }
        } onCancel: {
            close(CancellationError())
        }
    }

    func close(_ error: any Error) { connection.loop.execute { channel.value.stream?.close(error) } }
}

/// Lives on its connection's event loop.
private final class ShellChannel: SSHStreamConsumer {
    typealias OutputContinuation = AsyncThrowingStream<ByteBuffer, any Error>.Continuation

    var stream: SSHByteStream?
    private let endpoint: SSHEndpoint
    private let output: OutputContinuation
    private var writablePromise: EventLoopPromise<Void>?

    init(_ endpoint: SSHEndpoint, _ output: OutputContinuation) { (self.endpoint, self.output) = (endpoint, output) }

    func write(_ bytes: ByteBuffer, _ room: EventLoopPromise<Void>) {
        stream?.write(bytes)
        if stream?.isFull == true { self.writablePromise = room } else { room.succeed() }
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
