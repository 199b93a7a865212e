import CLibSSH2
import NIOCore

/// Runs one remote command in an SSH channel. Use it only on the SSH session's event loop.
final class RemoteCommandOperation: SSHChannelOperation {
    let id: UInt64
    let isCommand = true
    private let endpoint: SSHEndpoint
    private let line: String
    private var input: ByteBuffer
    private var inputEnded = false
    private var output: OutputCollector
    private var errors: OutputCollector
    private var receivedBytes = 0
    private let onOutput: (@Sendable (SSHOutputChunk) -> Void)?
    private var promise: EventLoopPromise<SSHCommandResult>?
    var timeoutTask: Scheduled<Void>?
    var refusalCount = 0
    private(set) var stage = SSHChannelState.waiting

    init(id: UInt64, endpoint: SSHEndpoint, request: SSHCommandRequest, promise: EventLoopPromise<SSHCommandResult>) {
        self.id = id
        self.endpoint = endpoint
        self.line = request.line
        self.input = request.input
        self.output = OutputCollector(limit: request.outputLimit)
        self.errors = OutputCollector(limit: request.outputLimit)
        self.onOutput = request.onOutput
        self.promise = promise
    }

    var isFinished: Bool { promise == nil }
    func fail(_ error: any Error) { complete(.failure(error)) }

    /// Passes the command's result to the caller. Only the first call has an effect. The SSH channel might still be
    /// open afterwards.
    private func complete(_ outcome: Result<SSHCommandResult, any Error>) {
        promise?.completeWith(outcome)
        promise = nil
        timeoutTask?.cancel()
        timeoutTask = nil
        input = ByteBuffer()
        if case .streaming(let channel) = stage { stage = .closing(channel) }
    }

    /// Opens the channel and sends the `exec` request.
    func open(on session: any SSHChannelProvider) -> ChannelOpenResult {
        switch stage {
        case .waiting, .opening:
            stage = .opening
            switch session.openChannel(for: line) {
            case .wouldBlock: return .wouldBlock
            case .failed(let failure):
                stage = .waiting
                return failure.endsSession ? .broken(failure) : .refused(failure)
            case .done(let channel):
                stage = .requesting(channel)
                return open(on: session)
            }
        case .requesting(let channel): return request(in: channel)
        case .streaming, .closing, .ended: return .done
        }
    }

    private func request(in channel: any SSHSessionChannel) -> ChannelOpenResult {
        if isFinished {
            stage = .closing(channel)
            return .done
        }
        switch channel.execute(line) {
        case .wouldBlock:
            // A command without input gets EOF now, without waiting for the reply to `exec`. The server can then handle
            // both at once.
            //
            // EOF cannot overtake `exec`: a key exchange delays both.
            if input.readableBytes == 0 { endInput(of: channel) }
            return .wouldBlock
        case .done:
            stage = isFinished ? .closing(channel) : .streaming(channel)
            return .done
        case .failed(let failure):
            if failure.endsSession { return .broken(failure) }
            stage = .closing(channel)
            complete(.failure(SSHError.commandRefused(endpoint)))
            return .done
        }
    }

    func transferData() throws(LibSSH2Error) -> Bool {
        guard case .streaming(let channel) = stage else { return false }
        let sent = try sendInput(channel)
        let read = try readOutput(channel)
        receivedBytes += read
        guard channel.isAtEnd else { return sent || read > 0 }
        switch channel.waitUntilClosed() {
        case .wouldBlock: return sent || read > 0
        case .failed(let failure): throw failure
        case .done:
            let result = SSHCommandResult(
                exit: channel.exit,
                standardOutput: output.captured,
                standardError: errors.captured
            )
            complete(.success(result))
            return true
        }
    }

    private func sendInput(_ channel: any SSHSessionChannel) throws(LibSSH2Error) -> Bool {
        if inputEnded { return false }
        var moved = false
        while input.readableBytes > 0 {
            if channel.isCongested { return moved }
            let written = try input.withUnsafeReadableBytes { bytes throws(LibSSH2Error) in
                try channel.write(bytes)
            }
            guard let written else { return moved }
            input.moveReaderIndex(forwardBy: written)
            moved = true
        }
        endInput(of: channel)
        return inputEnded || moved
    }

    private func endInput(of channel: any SSHSessionChannel) {
        if inputEnded { return }
        if case .wouldBlock = channel.sendEndOfInput() { return }
        inputEnded = true
    }

    private func readOutput(_ channel: any SSHSessionChannel) throws(LibSSH2Error) -> Int {
        let first = try channel.drain(.output) { bytes in
            output.append(bytes)
            onOutput?(.standardOutput(Array(bytes)))
        }
        let second = try channel.drain(.errors) { bytes in
            errors.append(bytes)
            onOutput?(.standardError(Array(bytes)))
        }
        return first + second
    }

    func freeChannel() -> Bool { stage.freeChannel() }

    /// Hands the closed channel to the SSH session, which needs one to answer keepalive requests.
    ///
    /// Returns nil if the channel has received 256 KiB or more. Reusing it is then unsafe: libssh2 might send a
    /// flow-control message on it.
    func takeClosedChannel() -> (any SSHSessionChannel)? {
        guard receivedBytes < 262_144, case .closing(let channel) = stage, channel.isAtEnd,
            case .done = channel.waitUntilClosed(), case .done = channel.close()
        else { return nil }
        stage = .ended
        return channel
    }
}

/// A command line to run, with its input and its output limit.
struct SSHCommandRequest: Sendable {
    let line: String
    let input: ByteBuffer
    let outputLimit: Int
    let onOutput: (@Sendable (SSHOutputChunk) -> Void)?
}
