// A signature that an agent makes while libssh2 waits for it without blocking.
import CLibSSH2
import NIOCore

/// Answers libssh2's request for a signature by asking an agent.
///
/// libssh2 asks through a callback that has to answer at once, but takes "later" for an answer. So the first call sends
/// the bytes to the agent, and the login goes on when the signature is there.
final class SSHAgentSigner: LibSSH2AuthCallbackSigner {
    private enum State {
        case idle
        case requested
        case answered(Result<[UInt8], any Error>)
    }

    let key: SSHAgentKey
    let offeredKey: SSHPublicKey
    private let agent: SSHAgentConnection
    private let onSigned: () -> Void
    private var state = State.idle

    /// - Parameters:
    ///   - certificate: shown in place of the key itself.
    ///   - goOn: called when it makes sense to take the login's next step.
    init(
        _ key: SSHAgentKey,
        _ agent: SSHAgentConnection,
        as certificate: SSHUserCertificate? = nil,
        onSigned: @escaping () -> Void
    ) {
        self.key = key
        offeredKey = certificate?.certificate ?? key.publicKey
        self.agent = agent
        self.onSigned = onSigned
    }

    func sign(_ data: UnsafeRawBufferPointer) -> NonBlockingResult<[UInt8]> {
        switch state {
        case .requested: return .wouldBlock
        case .answered(.success(let signature)): return .done(signature)
        case .answered(.failure): return .failed(Self.signingError)
        case .idle:
            guard let answer = agent.sign(ByteBuffer(bytes: data), with: key.publicKey) else {
                return .failed(Self.signingError)
            }
            state = .requested
            answer.assumeIsolated().whenComplete { outcome in
                self.state = .answered(outcome)
                self.onSigned()
            }
            return .wouldBlock
        }
    }

    private static let signingError = LibSSH2Error(
        code: LIBSSH2_ERROR_AGENT_PROTOCOL,
        message: "the agent did not sign"
    )
}
