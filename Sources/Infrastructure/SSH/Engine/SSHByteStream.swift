import CLibSSH2
import DequeModule
import NIOCore

/// Receives the events of an SSH stream, on the session's event loop. `streamEnded` is called last, and only once.
protocol SSHStreamConsumer: AnyObject {
    func streamOpened()
    func streamReceived(_ bytes: ByteBuffer)
    /// All bytes received so far have been delivered.
    func streamReadComplete()
    /// The stream accepts writes again, after ``SSHByteStream/isFull`` was true.
    func streamWritable()
    /// Called when the stream has ended.
    ///
    /// - Parameter error: the cause, or nil if the server ended the stream normally.
    func streamEnded(_ error: (any Error)?)
}

/// A two-way byte stream in an SSH channel, to a command or to a forwarded TCP port. Use it only on the session's event
/// loop.
final class SSHByteStream: SSHChannelOperation {
    enum Destination {
        /// The stream connects to the standard input and output of this remote command (RFC 4254, section 6.5).
        case command(String)
        /// The SSH server forwards the stream to this TCP address (RFC 4254, section 7.2).
        case address(host: String, port: Int)
    }

    /// When this many outgoing bytes are buffered, the writer should pause.
    private static let highWaterMark = 1_048_576

    let id: UInt64
    let isCommand: Bool
    var timeoutTask: Scheduled<Void>?
    var refusalCount = 0
    private(set) var stage = SSHChannelState.waiting
    private let destination: Destination
    private unowned let engine: SSHSessionDriver
    /// The object that receives the stream's data and events. Nil once the stream has ended.
    private var consumer: (any SSHStreamConsumer)?
    private var outgoing: Deque<ByteBuffer> = []
    private var outgoingBytes = 0
    private var endsAfterOutgoing = false
    private var wasFull = false
    /// True while the reader of this stream accepts no more data. The SSH server then has to wait before it sends more.
    var isPaused = false

    init(id: UInt64, to destination: Destination, on engine: SSHSessionDriver, consumer: any SSHStreamConsumer) {
        self.id = id
        self.destination = destination
        self.engine = engine
        self.consumer = consumer
        if case .address = destination { isCommand = false } else { isCommand = true }
    }

    var isFinished: Bool { consumer == nil }
    var isFull: Bool { outgoingBytes >= Self.highWaterMark }

    // MARK: Called by the stream's owner

    func write(_ bytes: ByteBuffer) {
        guard !isFinished, bytes.readableBytes > 0 else { return }
        outgoing.append(bytes)
        outgoingBytes += bytes.readableBytes
        if isFull { wasFull = true }
        engine.drive()
    }

    /// Sends EOF to the server after all buffered bytes.
    func endOutgoing() {
        guard !isFinished else { return }
        endsAfterOutgoing = true
        engine.drive()
    }

    func resume() {
        guard isPaused, !isFinished else { return }
        isPaused = false
        engine.drive()
    }

    /// Ends the stream from this side, and notifies the consumer.
    func close(_ error: (any Error)?) {
        guard !isFinished else { return }
        complete(error)
        engine.drive()
    }

    func fail(_ error: any Error) { complete(error) }

    private func complete(_ error: (any Error)?) {
        guard let consumer else { return }
        self.consumer = nil
        timeoutTask?.cancel()
        timeoutTask = nil
        outgoing = []
        outgoingBytes = 0
        if case .streaming(let channel) = stage { stage = .closing(channel) }
        consumer.streamEnded(error)
    }

    // MARK: Called by the SSH session

    func open(on session: any SSHChannelProvider) -> ChannelOpenResult {
        switch stage {
        case .waiting, .opening:
            stage = .opening
            return openChannel(session)
        case .requesting(let channel): return request(in: channel)
        case .streaming, .closing, .ended: return .done
        }
    }

    private func openChannel(_ session: any SSHChannelProvider) -> ChannelOpenResult {
        let step =
            switch destination {
            case .command(let line): session.openChannel(for: line)
            case .address(let host, let port): session.openConnection(host: host, port: port)
            }
        switch step {
        case .wouldBlock: return .wouldBlock
        case .done(let channel):
            stage = .requesting(channel)
            return open(on: session)
        case .failed(let failure) where failure.endsSession: return .broken(failure)
        case .failed(let failure):
            stage = .waiting
            if isCommand { return .refused(failure) }
            stage = .ended
            complete(SSHError.forwardingRefused(engine.endpoint, to: destination.text, reason: failure.message))
            return .done
        }
    }

    private func request(in channel: any SSHSessionChannel) -> ChannelOpenResult {
        if !isFinished {
            switch start(in: channel) {
            case .wouldBlock: return .wouldBlock
            case .done: break
            case .failed(let failure) where failure.endsSession: return .broken(failure)
            case .failed:
                stage = .closing(channel)
                complete(SSHError.commandRefused(engine.endpoint))
                return .done
            }
        }
        stage = isFinished ? .closing(channel) : .streaming(channel)
        timeoutTask?.cancel()
        timeoutTask = nil
        consumer?.streamOpened()
        return .done
    }

    /// If this stream is for a remote command, starts the command. A forwarded TCP port needs no such start.
    private func start(in channel: any SSHSessionChannel) -> NonBlockingResult<Void> {
        switch destination {
        case .command(let line): channel.execute(line)
        case .address: .done(())
        }
    }

    func transferData() throws(LibSSH2Error) -> Bool {
        guard case .streaming(let channel) = stage else { return false }
        let sent = try send(to: channel)
        let received = try receive(from: channel)
        guard case .streaming = stage, !isPaused, channel.isAtEnd else { return sent || received }
        complete(nil)
        return true
    }

    private func send(to channel: any SSHSessionChannel) throws(LibSSH2Error) -> Bool {
        var moved = false
        while var first = outgoing.first {
            guard !channel.isCongested else { return moved }
            let written = try first.withUnsafeReadableBytes { bytes throws(LibSSH2Error) in
                try channel.write(bytes)
            }
            guard let written else { return moved }
            moved = true
            outgoingBytes -= written
            if written == first.readableBytes {
                outgoing.removeFirst()
            } else {
                first.moveReaderIndex(forwardBy: written)
                outgoing[outgoing.startIndex] = first
            }
        }
        if wasFull, outgoingBytes < Self.highWaterMark / 2 {
            wasFull = false
            consumer?.streamWritable()
        }
        guard endsAfterOutgoing, outgoing.isEmpty, case .done = channel.sendEndOfInput() else { return moved }
        endsAfterOutgoing = false
        return true
    }

    private func receive(from channel: any SSHSessionChannel) throws(LibSSH2Error) -> Bool {
        var moved = false
        while !isPaused, !isFinished {
            guard let bytes = try channel.read(upTo: 65_536) else { break }
            moved = true
            consumer?.streamReceived(bytes)
        }
        if moved { consumer?.streamReadComplete() }
        // Read and discard the command's standard error. While it has unread bytes, the channel would not report EOF.
        if isCommand { _ = try channel.drain(.errors) { _ in } }
        return moved
    }

    func freeChannel() -> Bool { stage.freeChannel() }

    func takeClosedChannel() -> (any SSHSessionChannel)? { nil }
}

extension SSHByteStream.Destination {
    /// The destination as text for error messages.
    var text: String {
        switch self {
        case .command(let line): line
        case .address(let host, let port): host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
        }
    }
}
