import NIOCore
import NIOPosix

/// An SSH agent inside Evenkeel that offers the keys for one login to the `ssh` program (draft-miller-ssh-agent).
///
/// So `ssh` needs no key file or passphrase, and tries the same keys in the same order as libssh2.
final class EmbeddedSSHAgent {
    private var candidates: [SSHAuthenticator.CandidateKey] = []
    private let notes: [String]
    private var connections: [ObjectIdentifier: SSHAgentRequestHandler] = [:]
    /// Answers the requests of ``SSHAskpass``. It returns nil if the login has ended.
    var ask: ((SSHAskpass.Question) -> EventLoopFuture<String?>?)?

    private enum Message {
        static let failure: UInt8 = 5
        static let identitiesRequest: UInt8 = 11
        static let identitiesAnswer: UInt8 = 12
        static let signRequest: UInt8 = 13
        static let signResponse: UInt8 = 14
    }

    init(_ keys: SSHLoginKeys) {
        notes = keys.notes
        candidates = keys.candidates(withSecurityKeys: true) { [weak self] in self?.answerPendingRequests() }
    }

    /// Descriptions of all credentials, including unusable ones, for error messages.
    var triedCredentials: [String] { candidates.map(\.text) + notes }

    /// The unencrypted key files that this agent cannot sign with. `ssh` must read them itself.
    var keyFiles: [String] {
        candidates.compactMap { candidate in
            if case .file(let key) = candidate, !key.isEncrypted { key.path } else { nil }
        }
    }

    private var signers: [(signer: any LibSSH2Signer, comment: String)] {
        candidates.compactMap { candidate in candidate.signer.map { ($0, candidate.text) } }
    }

    /// Answers the waiting requests of the `ssh` program whose signatures are now ready.
    private func answerPendingRequests() { for connection in connections.values { connection.answerAll() } }

    /// Makes the agent listen on a Unix socket at `path`.
    ///
    /// - Returns: the listening socket.
    static func listen(
        _ agent: NIOLoopBound<EmbeddedSSHAgent>,
        at path: String,
        on loop: any EventLoop
    ) async throws -> any Channel {
        try await ServerBootstrap(group: loop)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let requests = SSHAgentRequestHandler(agent.value)
                    agent.value.connections[ObjectIdentifier(requests)] = requests
                    try channel.pipeline.syncOperations.addHandler(requests)
                }
            }
            .bind(unixDomainSocketPath: path).get()
    }

    fileprivate func forget(_ connection: SSHAgentRequestHandler) { connections[ObjectIdentifier(connection)] = nil }

    /// Returns the agent's answer to one request of the `ssh` program.
    ///
    /// - Returns: nil if the requested signature is not ready yet.
    fileprivate func answer(_ request: ByteBuffer) -> ByteBuffer? {
        var request = request
        var answer = ByteBuffer()
        switch request.readInteger(as: UInt8.self) {
        case Message.identitiesRequest:
            answer.writeInteger(Message.identitiesAnswer)
            answer.writeInteger(UInt32(signers.count))
            for (signer, comment) in signers {
                answer.writeSSHString(ByteBuffer(bytes: signer.offeredKey.blob))
                answer.writeSSHString(comment)
            }
        case Message.signRequest:
            guard let key = request.readSSHString(), let data = request.readSSHString() else { fallthrough }
            switch signature(of: data, by: Array(key.readableBytesView)) {
            case .wouldBlock: return nil
            case .failed: answer.writeInteger(Message.failure)
            case .done(let signature):
                answer.writeInteger(Message.signResponse)
                answer.writeSSHString(signature)
            }
        default: answer.writeInteger(Message.failure)
        }
        return answer
    }

    /// Signs `data`, and returns the algorithm name followed by the signature. A certificate uses the algorithm name of
    /// the key inside it.
    private func signature(of data: ByteBuffer, by key: [UInt8]) -> NonBlockingResult<ByteBuffer> {
        guard let signer = signers.first(where: { $0.signer.offeredKey.blob == key })?.signer else {
            return .failed(.noKey)
        }
        return data.withUnsafeReadableBytes { bytes in
            guard let name = SSHUserAuthPacketParser.algorithm(in: bytes) else { return .failed(.noKey) }
            let isCertificate = name.hasSuffix(SSHUserCertificate.suffix)
            return signer.sign(bytes).map { signature in
                if signer.offeredKey.isSecurityKey { return ByteBuffer(bytes: signature) }
                var answer = ByteBuffer()
                answer.writeSSHString(
                    String(isCertificate ? name.dropLast(SSHUserCertificate.suffix.count) : name[...])
                )
                answer.writeSSHString(ByteBuffer(bytes: signature))
                return answer
            }
        }
    }
}

extension LibSSH2Error {
    fileprivate static let noKey = LibSSH2Error(code: -1, message: "no such key")
}

/// Answers the requests on one connection to the agent, in order.
private final class SSHAgentRequestHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private static let maxMessageBytes = 262_144
    private let agent: EmbeddedSSHAgent
    private var context: ChannelHandlerContext?
    private var inbound = ByteBuffer()

    init(_ agent: EmbeddedSSHAgent) { self.agent = agent }

    func handlerAdded(context: ChannelHandlerContext) { self.context = context }

    func handlerRemoved(context: ChannelHandlerContext) {
        self.context = nil
        agent.forget(self)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        inbound.writeImmutableBuffer(unwrapInboundIn(data))
        answerAll()
    }

    func answerAll() {
        while let context, let length = inbound.getInteger(at: inbound.readerIndex, as: UInt32.self) {
            guard length <= Self.maxMessageBytes else { return context.close(promise: nil) }
            guard let request = inbound.getSlice(at: inbound.readerIndex + 4, length: Int(length)) else { return }
            if let question = SSHAskpass.Question(request) {
                inbound.clear()
                guard let answer = agent.ask?(question) else { return context.close(promise: nil) }
                return answer.assumeIsolated().whenSuccess { self.send(ByteBuffer(string: "\($0 ?? "")\n")) }
            }
            guard let answer = agent.answer(request) else { return }
            inbound.moveReaderIndex(forwardBy: Int(length) + 4)
            send(answer)
        }
    }

    private func send(_ answer: ByteBuffer) {
        var message = ByteBuffer()
        message.writeSSHString(answer)
        context?.writeAndFlush(wrapOutboundOut(message), promise: nil)
    }
}
