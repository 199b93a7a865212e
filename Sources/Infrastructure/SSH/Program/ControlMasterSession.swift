import CLibSSH2
import NIOCore

/// Opens SSH channels (RFC 4254) through a ControlMaster: an `ssh` process that shares its connection. Uses the "proxy
/// mode" of OpenSSH's PROTOCOL.mux.
final class ControlMasterSession: SSHChannelProvider {
    let buffers = SSHSessionBuffers()
    let hasBanner = true
    let hasReadBanner = true
    private var channels: [UInt32: ControlMasterChannel.State] = [:]
    private var lastID: UInt32 = 0
    private var opening: ControlMasterChannel.State?
    private var rest = ByteBuffer()
    /// The replies that the ControlMaster must send before the first message from the server.
    private var expectedReplies = [MuxProtocol.hello, MuxProtocol.proxyReply]
    /// The protocol error that broke the session. Nil while it works.
    private var failure: LibSSH2Error?

    private enum MuxProtocol {
        static let hello: UInt32 = 0x0000_0001
        static let version: UInt32 = 4
        static let proxy: UInt32 = 0x1000_000f
        static let proxyReply: UInt32 = 0x8000_000f
        static let maxMessageBytes = 1_048_576
    }

    /// Sends the request for "proxy mode" (PROTOCOL.mux) to the ControlMaster, without waiting for its hello message.
    /// This is safe, because the ControlMaster answers requests in order.
    init() {
        buffers.write { bytes in
            for message in [[MuxProtocol.hello, MuxProtocol.version], [MuxProtocol.proxy, 0]] {
                bytes.writeInteger(UInt32(8))
                for number in message { bytes.writeInteger(number) }
            }
        }
    }

    // MARK: Opening

    func openChannel() -> NonBlockingResult<any SSHSessionChannel> { open("session") { _ in } }

    func openConnection(host: String, port: Int) -> NonBlockingResult<any SSHSessionChannel> {
        open("direct-tcpip") { message in
            message.writeSSHString(host)
            message.writeInteger(UInt32(port))
            message.writeSSHString("127.0.0.1")
            message.writeInteger(UInt32(0))
        }
    }

    /// Opens a channel without blocking. The first call sends the request, and later calls check for the reply.
    private func open(_ kind: String, _ details: (inout ByteBuffer) -> Void) -> NonBlockingResult<any SSHSessionChannel>
    {
        receive()
        if let failure { return .failed(failure) }
        guard let opening else {
            lastID += 1
            let channel = ControlMasterChannel.State(id: lastID)
            channels[lastID] = channel
            self.opening = channel
            send(.open) { message in
                message.writeSSHString(kind)
                message.writeInteger(channel.id)
                message.writeInteger(UInt32(ControlMasterChannel.windowSize))
                message.writeInteger(UInt32(ControlMasterChannel.maxPacketBytes))
                details(&message)
            }
            return .wouldBlock
        }
        if let failureReason = opening.openFailureReason {
            self.opening = nil
            forget(opening)
            return .failed(LibSSH2Error(code: LIBSSH2_ERROR_CHANNEL_FAILURE, message: failureReason))
        }
        guard opening.isOpen else { return .wouldBlock }
        self.opening = nil
        return .done(ControlMasterChannel(session: self, state: opening))
    }

    func forget(_ channel: ControlMasterChannel.State) { channels[channel.id] = nil }

    /// Does nothing. No disconnect message is needed, because the ControlMaster notices when its socket is closed.
    func disconnect() {}

    // MARK: Messages

    /// The message numbers of RFC 4254, section 9.
    enum Message: UInt8 {
        case open = 90
        case openConfirmation
        case openFailure
        case windowAdjust
        case data
        case extendedData
        case endOfFile
        case close
        case request
        case success
        case failure
    }

    /// Sends a message to the ControlMaster, without encryption and padding.
    func send(_ message: Message, _ body: (inout ByteBuffer) -> Void) {
        buffers.write { bytes in
            let start = bytes.writerIndex
            bytes.writeInteger(UInt32(0))
            bytes.writeInteger(UInt8(0))
            bytes.writeInteger(message.rawValue)
            body(&bytes)
            bytes.setInteger(UInt32(bytes.writerIndex - start - 4), at: start)
        }
    }

    /// Processes all complete messages that have arrived.
    func receive() {
        guard failure == nil, buffers.inbound.readableBytes > 0 else { return }
        let bytes = buffers.takeInbound()
        if rest.readableBytes == 0 { rest = bytes } else { rest.writeImmutableBuffer(bytes) }
        while let length = rest.getInteger(at: rest.readerIndex, as: UInt32.self), failure == nil {
            guard length <= MuxProtocol.maxMessageBytes else { return fail("a message of \(length) bytes") }
            guard rest.readableBytes >= Int(length) + 4 else { return }
            rest.moveReaderIndex(forwardBy: 4)
            guard let message = rest.readSlice(length: Int(length)) else { return }
            if expectedReplies.isEmpty { handle(message) } else { handleMuxReply(message) }
        }
    }

    private func handleMuxReply(_ answer: ByteBuffer) {
        let expected = expectedReplies.removeFirst()
        let kind = answer.getInteger(at: answer.readerIndex, as: UInt32.self)
        if kind != expected { fail("no proxy mode") }
    }

    private func handle(_ message: ByteBuffer) {
        var message = message
        guard message.readInteger(as: UInt8.self) != nil, let number = message.readInteger(as: UInt8.self),
            let id = message.readInteger(as: UInt32.self)
        else { return fail("a damaged message") }
        // Ignore messages for a channel that is no longer in `channels`. Both ends have already closed that channel.
        guard let kind = Message(rawValue: number), let channel = channels[id] else { return }
        if !channel.handle(kind, &message, on: self) { fail("a damaged message") }
    }

    private func fail(_ reason: String) {
        failure = LibSSH2Error(code: LIBSSH2_ERROR_PROTO, message: "the program ssh sent \(reason)")
    }

    /// Throws the protocol error that broke the session, if there was one.
    func throwIfFailed() throws(LibSSH2Error) { if let failure { throw failure } }
}
