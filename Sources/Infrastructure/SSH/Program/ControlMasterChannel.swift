// An SSH channel (RFC 4254) whose messages go through the ControlMaster of the `ssh` program.
import CLibSSH2
import NIOCore

struct ControlMasterChannel: SSHSessionChannel {
    /// The size of the SSH flow-control window: how many unread bytes the server may send to Evenkeel.
    static let windowSize = 2 * 1_024 * 1_024
    static let maxPacketBytes = 32_768

    let session: ControlMasterSession
    let state: State

    /// The protocol state of the channel.
    final class State {
        let id: UInt32
        /// The ID that the server has given to this channel.
        private(set) var remoteID: UInt32 = 0
        private(set) var isOpen = false
        /// The server's reason for refusing to open the channel. Nil if it did not refuse.
        private(set) var openFailureReason: String?
        /// The SSH flow-control window of the server: how many more bytes may be sent to the server now.
        fileprivate var remoteWindow = 0
        fileprivate var remoteMaxPacketBytes = 0
        fileprivate var received = [CommandOutputStream.output: ByteBuffer(), .errors: ByteBuffer()]
        /// The bytes that Evenkeel has read, but not yet acknowledged with an SSH window adjustment.
        fileprivate var unacknowledgedBytes = 0
        fileprivate var isRequestPending = false
        fileprivate var requestSucceeded: Bool?
        fileprivate var hasSentEnd = false
        fileprivate var hasSentClose = false
        /// True if the channel was freed, so further data is discarded.
        fileprivate var isAbandoned = false
        fileprivate var hasEnded = false
        fileprivate var isClosed = false
        fileprivate var exit: SSHExitStatus?

        init(id: UInt32) { self.id = id }
    }

    var isCongested: Bool { session.buffers.outboundIsFull }

    var isAtEnd: Bool {
        session.receive()
        return (state.hasEnded || state.isClosed) && state.received.values.allSatisfy { $0.readableBytes == 0 }
    }

    /// How the command ended. As in ssh(1), the status is 255 if the server closed the channel without an exit status.
    var exit: SSHExitStatus { state.exit ?? .status(255) }

    // MARK: Requests

    /// Starts the command without blocking. The first call sends the `exec` request, and later calls check for the
    /// reply.
    func execute(_ command: String) -> NonBlockingResult<Void> {
        session.receive()
        do throws(LibSSH2Error) { try session.throwIfFailed() } catch { return .failed(error) }
        if let answer = state.requestSucceeded {
            (state.requestSucceeded, state.isRequestPending) = (nil, false)
            return answer ? .done(()) : .failed(Self.denied)
        }
        if state.isClosed { return .failed(Self.denied) }
        guard !state.isRequestPending else { return .wouldBlock }
        state.isRequestPending = true
        session.send(.request) { message in
            message.writeInteger(state.remoteID)
            message.writeSSHString("exec")
            message.writeInteger(UInt8(1))
            message.writeSSHString(command)
        }
        return .wouldBlock
    }

    private static let denied = LibSSH2Error(
        code: LIBSSH2_ERROR_CHANNEL_REQUEST_DENIED,
        message: "the server refused the request"
    )

    // MARK: Reading

    func drain(_ stream: CommandOutputStream, _ body: (UnsafeRawBufferPointer) -> Void) throws(LibSSH2Error) -> Int {
        session.receive()
        try session.throwIfFailed()
        guard let bytes = take(stream, upTo: .max) else { return 0 }
        bytes.withUnsafeReadableBytes(body)
        return bytes.readableBytes
    }

    func read(upTo limit: Int) throws(LibSSH2Error) -> ByteBuffer? {
        session.receive()
        try session.throwIfFailed()
        return take(.output, upTo: limit)
    }

    private func take(_ stream: CommandOutputStream, upTo limit: Int) -> ByteBuffer? {
        guard let waiting = state.received[stream]?.readableBytes, waiting > 0 else { return nil }
        let bytes = state.received[stream]?.readSlice(length: min(waiting, limit))
        if waiting <= limit { state.received[stream] = ByteBuffer() }
        state.unacknowledgedBytes += min(waiting, limit)
        if state.unacknowledgedBytes >= Self.windowSize / 2, !state.hasSentClose {
            session.send(.windowAdjust) { message in
                message.writeInteger(state.remoteID)
                message.writeInteger(UInt32(state.unacknowledgedBytes))
            }
            state.unacknowledgedBytes = 0
        }
        return bytes
    }

    // MARK: Writing

    func write(_ bytes: UnsafeRawBufferPointer) throws(LibSSH2Error) -> Int? {
        session.receive()
        try session.throwIfFailed()
        let count = min(bytes.count, state.remoteWindow, state.remoteMaxPacketBytes)
        guard count > 0, !state.hasSentClose else { return nil }
        state.remoteWindow -= count
        session.send(.data) { message in
            message.writeInteger(state.remoteID)
            message.writeInteger(UInt32(count))
            message.writeBytes(bytes[..<count])
        }
        return count
    }

    func sendEndOfInput() -> NonBlockingResult<Void> {
        if !state.hasSentEnd, !state.hasSentClose {
            state.hasSentEnd = true
            session.send(.endOfFile) { $0.writeInteger(state.remoteID) }
        }
        return .done(())
    }

    // MARK: Finishing

    func waitUntilClosed() -> NonBlockingResult<Void> {
        session.receive()
        return state.isClosed ? .done(()) : .wouldBlock
    }

    func close() -> NonBlockingResult<Void> {
        if !state.hasSentClose {
            state.hasSentClose = true
            session.send(.close) { $0.writeInteger(state.remoteID) }
        }
        guard case .done = waitUntilClosed() else { return .wouldBlock }
        session.forget(state)
        return .done(())
    }

    func free() -> NonBlockingResult<Void> {
        state.isAbandoned = true
        for stream in state.received.keys { state.received[stream] = ByteBuffer() }
        return close()
    }

    func processSessionMessages() { session.receive() }
}

extension ControlMasterChannel.State {
    /// Handles a message from the server for this channel.
    ///
    /// - Returns: false if the message is malformed.
    func handle(
        _ kind: ControlMasterSession.Message,
        _ message: inout ByteBuffer,
        on session: ControlMasterSession
    ) -> Bool {
        switch kind {
        case .openConfirmation:
            guard let id = message.readInteger(as: UInt32.self), let window = message.readInteger(as: UInt32.self),
                let limit = message.readInteger(as: UInt32.self)
            else { return false }
            (remoteID, remoteWindow, isOpen) = (id, Int(window), true)
            remoteMaxPacketBytes = min(Int(limit), ControlMasterChannel.maxPacketBytes)
        case .openFailure:
            guard let code = message.readInteger(as: UInt32.self), let reason = message.readSSHString() else {
                return false
            }
            openFailureReason = code == 1 ? SSHError.prohibitedReason : String(buffer: reason)
        case .windowAdjust:
            guard let count = message.readInteger(as: UInt32.self) else { return false }
            remoteWindow += Int(count)
        case .data:
            guard let bytes = message.readSSHString() else { return false }
            buffer(bytes, of: .output)
        case .extendedData:
            guard message.readInteger(as: UInt32.self) != nil, let bytes = message.readSSHString() else { return false }
            buffer(bytes, of: .errors)
        case .endOfFile: hasEnded = true
        case .close: isClosed = true
        case .request: return handleRequest(&message, on: session)
        case .success: requestSucceeded = true
        case .failure: requestSucceeded = false
        case .open: return false
        }
        return true
    }

    private func buffer(_ bytes: ByteBuffer, of stream: CommandOutputStream) {
        if !isAbandoned { received[stream]?.writeImmutableBuffer(bytes) }
    }

    /// Handles a channel request from the server: the command's exit status, or a keepalive, which accepts any reply.
    private func handleRequest(_ message: inout ByteBuffer, on session: ControlMasterSession) -> Bool {
        guard let kind = message.readSSHString().map({ String(buffer: $0) }),
            let wantsAnswer = message.readInteger(as: UInt8.self)
        else { return false }
        switch kind {
        case "exit-status": exit = message.readInteger(as: UInt32.self).map { .status(Int($0)) }
        case "exit-signal": exit = message.readSSHString().map { .signal(String(buffer: $0)) }
        default: break
        }
        if wantsAnswer != 0, !hasSentClose { session.send(.failure) { $0.writeInteger(remoteID) } }
        return true
    }
}
