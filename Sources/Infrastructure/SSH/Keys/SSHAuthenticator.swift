import CLibSSH2

/// Logs in by trying the user's keys in order. If all fail, asks the server which methods it accepts.
final class SSHAuthenticator {
    enum CandidateKey {
        /// A private key file that Evenkeel passes to libssh2. libssh2 parses the key and signs the login.
        case file(SSHPrivateKey)
        case key(SSHPrivateKey, PrivateKeySigner)
        case agent(SSHAgentSigner)

        init(_ key: SSHPrivateKey) {
            guard let publicKey = key.publicKey, let secret = key.signingKey else {
                self = .file(key)
                return
            }
            self = .key(key, PrivateKeySigner(publicKey, secret))
        }

        /// Pairs a certificate with its private key for one login attempt. Nil if they do not match. Also nil if
        /// Evenkeel cannot sign with this key itself.
        init?(_ certificate: SSHUserCertificate, for key: SSHPrivateKey) {
            guard key.publicKey == certificate.subject, let secret = key.signingKey else { return nil }
            self = .key(key, PrivateKeySigner(certificate.certificate, secret))
        }
    }

    private let endpoint: SSHEndpoint
    private let candidates: [CandidateKey]
    private let notes: [String]
    private var next = 0
    private var undecryptedKey: SSHPrivateKey?

    /// Prepares a login that tries the keys in `candidates` in order.
    ///
    /// - Parameter notes: descriptions of credentials that could not be tried, for the error message.
    init(endpoint: SSHEndpoint, candidates: [CandidateKey], notes: [String]) {
        self.endpoint = endpoint
        self.candidates = candidates
        self.notes = notes
    }

    func step(_ session: LibSSH2Session) -> NonBlockingResult<Result<Void, SSHError>> {
        while next < candidates.count {
            switch session.authenticate(user: endpoint.user, with: candidates[next]) {
            case .wouldBlock: return .wouldBlock
            case .done: return .done(.success(()))
            case .failed(let failure) where failure.endsSession: return .failed(failure)
            case .failed(let failure):
                recordFailure(failure)
                next += 1
            }
        }
        if let undecryptedKey { return .done(.failure(.wrongPassphrase(path: undecryptedKey.path))) }
        switch session.offeredMethods(user: endpoint.user) {
        case .wouldBlock: return .wouldBlock
        case .done where session.isAuthenticated: return .done(.success(()))
        case .done(let offered): return .done(.failure(authenticationError(offered: offered)))
        case .failed: return .done(.failure(authenticationError(offered: [])))
        }
    }

    private func recordFailure(_ failure: LibSSH2Error) {
        guard case .file(let key) = candidates[next], key.isEncrypted, undecryptedKey == nil else { return }
        // These errors mean that the server accepted the public key, but signing failed. For an encrypted key, this
        // shows that the passphrase was wrong.
        let passphraseErrors = [LIBSSH2_ERROR_PUBLICKEY_UNVERIFIED, LIBSSH2_ERROR_FILE]
        if passphraseErrors.contains(failure.code) { undecryptedKey = key }
    }

    private func authenticationError(offered: [String]) -> SSHError {
        .authenticationRefused(
            endpoint,
            tried: candidates.map(\.text) + notes,
            offered: offered,
            rsaSignatureTooOld: !LibSSH2.signsRSAWithSHA2 && candidates.contains(where: \.isRSASignedByLibSSH2)
        )
    }
}

extension SSHAuthenticator.CandidateKey {
    /// The object that signs the login with this key. Nil for a key file that only libssh2 can read.
    var signer: (any LibSSH2Signer)? {
        switch self {
        case .file: nil
        case .key(_, let signer): signer
        case .agent(let signer): signer
        }
    }

    var isRSASignedByLibSSH2: Bool { if case .file(let key) = self { key.isRSA } else { false } }

    /// A description for error messages.
    var text: String {
        switch self {
        case .file(let key): "publickey (\(key.path))"
        case .key(let key, let signer): "\(Self.kind(of: signer)) (\(key.path))"
        case .agent(let signer): "\(Self.kind(of: signer)) (agent: \(signer.key.comment))"
        }
    }
}

extension SSHAuthenticator.CandidateKey {
    private static func kind(of signer: some LibSSH2Signer) -> String {
        signer.offeredKey.type.hasSuffix(SSHUserCertificate.suffix) ? "certificate" : "publickey"
    }
}

extension LibSSH2Session {
    func authenticate(user: String, with candidate: SSHAuthenticator.CandidateKey) -> NonBlockingResult<Void> {
        switch candidate {
        case .file(let key): authenticate(user: user, with: key)
        case .key(_, let signer): authenticate(user: user, with: signer)
        case .agent(let signer): authenticate(user: user, with: signer)
        }
    }
}
