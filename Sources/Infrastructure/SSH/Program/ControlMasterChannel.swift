import NIOCore
import NIOPosix

/// A command or a forwarded port of a ControlMaster. The master gets one socket for each standard stream, and copies
/// the bytes between them and the server. Use it on one event loop only.
final class ControlMasterChannel: SSHSessionChannel {
    enum Reply {
        case none, opened, closed
        case refused(String)
    }

    private let session: ControlMasterSession
    private let control: LocalSocket
    private let input: LocalSocket
    private let output: LocalSocket
    /// Nil for a forwarded port.
    private let errors: LocalSocket?
    private var firstReply = Reply.none
    private var exitStatus: Int?
    private var aliveCheck: Int?

    init(
        _ kind: ControlMaster.Message,
        _ details: (inout ByteBuffer) -> Void,
        at path: String,
        of session: ControlMasterSession,
        on loop: any EventLoop
    ) throws(SystemCallError) {
        var request = ByteBuffer()
        request.writeHello()
        request.writeRequest(kind) { request in
            // The first field of both requests is reserved.
            request.writeSSHString("")
            details(&request)
        }
        let sockets = try POSIXCalls.passSockets(
            kind == .newSession ? 3 : 2,
            after: Array(request.readableBytesView),
            to: path
        ).map { LocalSocket($0, on: loop) { [weak session] in session?.onEvent() } }
        self.session = session
        (control, input, output, errors) = (sockets[0], sockets[1], sockets[2], sockets.dropFirst(3).first)
    }

    deinit { _ = close() }

    var reply: Reply {
        readReplies()
        if case .none = firstReply, control.hasEnded { return .closed }
        return firstReply
    }

    private func readReplies() {
        while var reply = control.received.readReply() {
            switch reply.kind {
            case .opened: firstReply = .opened
            case .failure, .permissionDenied:
                firstReply = .refused(reply.details.readSSHString().map { String(buffer: $0) } ?? "")
            case .exit: exitStatus = reply.details.readInteger(as: UInt32.self).map(Int.init)
            default: break
            }
        }
    }

    var isCongested: Bool { input.isCongested }

    /// A master that ends closes all its sockets. So without an exit status, the end counts only if the master answers
    /// afterwards. Otherwise the connection is lost.
    var isAtEnd: Bool {
        guard output.isDrained, errors.map({ $0.isDrained && control.hasEnded }) ?? true else { return false }
        readReplies()
        if exitStatus != nil { return true }
        let number = aliveCheck ?? session.sendAliveCheck()
        aliveCheck = number
        return session.hasAnswered(aliveCheck: number)
    }

    /// As in ssh(1), the status is 255 if the server has sent none.
    var exit: SSHExitStatus { .status(exitStatus ?? 255) }

    /// The command has begun when its channel was opened.
    func execute(_ command: String) -> NonBlockingResult<Void> { .done(()) }

    func drain(_ stream: CommandOutputStream, _ body: (UnsafeRawBufferPointer) -> Void) -> Int {
        guard let bytes = (stream == .output ? output : errors)?.take(upTo: .max) else { return 0 }
        bytes.withUnsafeReadableBytes(body)
        return bytes.readableBytes
    }

    func read(upTo limit: Int) -> ByteBuffer? { output.take(upTo: limit) }

    func write(_ bytes: UnsafeRawBufferPointer) -> Int? {
        let part = bytes.prefix(LocalSocket.bufferBytes)
        input.write(ByteBuffer(bytes: part))
        return part.count
    }

    func sendEndOfInput() -> NonBlockingResult<Void> {
        input.closeAfterWrites()
        return .done(())
    }

    func waitUntilClosed() -> NonBlockingResult<Void> { isAtEnd ? .done(()) : .wouldBlock }

    func close() -> NonBlockingResult<Void> {
        for socket in [control, input, output, errors] { socket?.close() }
        return .done(())
    }

    func free() -> NonBlockingResult<Void> { close() }

    func processSessionMessages() { session.receive() }
}

/// A connected socket whose bytes wait in a buffer. It stops reading while the buffer is full.
private final class LocalSocket: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    static let bufferBytes = 262_144

    var received = ByteBuffer()
    private(set) var hasEnded = false
    private var channel: (any Channel)?
    private var lastWrite: EventLoopFuture<Void>?
    private let onEvent: () -> Void

    /// Call this on `loop`, so that the channel exists when it returns.
    init(_ descriptor: CInt, on loop: any EventLoop, onEvent: @escaping () -> Void) {
        self.onEvent = onEvent
        ClientBootstrap(group: loop)
            .channelInitializer { [bound = NIOLoopBound(self, eventLoop: loop)] channel in
                channel.eventLoop.makeCompletedFuture { try channel.pipeline.syncOperations.addHandler(bound.value) }
            }
            .withConnectedSocket(descriptor)
            .assumeIsolated()
            .whenFailure { _ in self.end() }
    }

    var isDrained: Bool { hasEnded && received.readableBytes == 0 }
    var isCongested: Bool { channel?.isWritable == false }

    func take(upTo limit: Int) -> ByteBuffer? {
        guard received.readableBytes > 0 else { return nil }
        defer {
            if received.readableBytes == 0 {
                received = ByteBuffer()
                setReading(true)
            }
        }
        return received.readSlice(length: min(limit, received.readableBytes))
    }

    /// Drops the bytes if the other side has closed, as a command that reads no input does.
    func write(_ bytes: ByteBuffer) { lastWrite = channel?.writeAndFlush(bytes) }

    func closeAfterWrites() {
        guard let lastWrite else { return close() }
        lastWrite.assumeIsolated().whenComplete { _ in self.close() }
    }

    func close() { channel?.close(promise: nil) }

    private func setReading(_ isOn: Bool) { _ = channel?.setOption(.autoRead, value: isOn) }

    private func end() {
        (channel, hasEnded) = (nil, true)
        onEvent()
    }

    func handlerAdded(context: ChannelHandlerContext) { channel = context.channel }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        received.writeImmutableBuffer(unwrapInboundIn(data))
        if received.readableBytes >= Self.bufferBytes { setReading(false) }
    }

    func channelReadComplete(context: ChannelHandlerContext) { onEvent() }

    func channelWritabilityChanged(context: ChannelHandlerContext) { onEvent() }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { close() }

    func channelInactive(context: ChannelHandlerContext) { end() }
}
