// Whether libssh2 and a server can talk to each other.
import CLibSSH2

/// A kind of algorithm of which libssh2 has none that a server accepts.
package struct SSHAlgorithmMismatch: Sendable, Equatable {
    /// Such as "MAC".
    let kind: String
    /// The keyword of sshd_config(5) that sets them.
    let keyword: String
    /// Those that the server offers, and that would do.
    let offered: [String]
    /// Those that libssh2 has.
    let supported: [String]
}

/// What the lists of known hosts say about a server before it shows a key.
struct KnownHostKeyTypes: Sendable {
    /// The types of the server's listed keys.
    var keyTypes: [String] = []
    /// Whether only an authority is listed that signs the server's keys.
    var hasOnlyCertAuthority = false
}

extension LibSSH2 {
    /// What the linked library has of each kind.
    private static let supported: [SSHAlgorithmKind: [String]] = {
        guard initResult == 0, let session = libssh2_session_init_ex(nil, nil, nil, nil) else { return [:] }
        defer { libssh2_session_free(session) }
        var found: [SSHAlgorithmKind: [String]] = [:]
        for kind in SSHAlgorithmKind.allCases {
            var names: UnsafeMutablePointer<UnsafePointer<CChar>?>?
            let count = libssh2_session_supported_algs(session, kind.method, &names)
            guard count > 0, let names else { continue }
            found[kind] = (0..<Int(count)).compactMap { names[$0].map { String(cString: $0) } }
            libssh2_free(session, names)
        }
        return found
    }()

    /// What this program offers of a kind, best first.
    static func offer(_ kind: SSHAlgorithmKind, listedTypes: [String] = []) -> [String] {
        OfferedAlgorithms.algorithms(kind, listedTypes: listedTypes).filter(supported[kind, default: []].contains)
    }

    /// Finds the first kind on which libssh2 and a server cannot agree.
    ///
    /// - Parameter known: where the server has a key of a listed type, but libssh2 cannot ask for it, the server would show
    ///   another key, which is not known.
    static func mismatch(to server: SSHServerAlgorithms, _ known: KnownHostKeyTypes) -> SSHAlgorithmMismatch? {
        for kind in SSHAlgorithmKind.allCases {
            let ours = offer(kind)
            let needed = acceptableAlgorithms(of: server, kind, known)
            guard !needed.contains(where: ours.contains) else { continue }
            // Such a cipher checks the data itself (RFC 5647; PROTOCOL.chacha20poly1305 in the OpenSSH sources).
            let cipher: SSHAlgorithmKind? =
                switch kind {
                case .macToServer: .cipherToServer
                case .macToClient: .cipherToClient
                default: nil
                }
            if let cipher, let agreed = offer(cipher).first(where: server[cipher].contains), isAuthenticating(agreed) {
                continue
            }
            return SSHAlgorithmMismatch(
                kind: kind.text.name,
                keyword: kind.text.keyword,
                offered: needed,
                supported: ours
            )
        }
        return nil
    }

    private static func isAuthenticating(_ cipher: String) -> Bool {
        cipher.contains("-gcm@") || cipher.hasPrefix("chacha20-poly1305")
    }

    /// The server's algorithms of which one has to be chosen.
    private static func acceptableAlgorithms(
        of server: SSHServerAlgorithms,
        _ kind: SSHAlgorithmKind,
        _ known: KnownHostKeyTypes
    ) -> [String] {
        guard kind == .hostKey else { return server[kind] }
        let names = known.keyTypes.flatMap(OfferedAlgorithms.signatures)
        let wanted = server[kind].filter { name in
            names.contains(name) || (known.hasOnlyCertAuthority && name.hasSuffix(SSHUserCertificate.suffix))
        }
        return wanted.isEmpty ? server[kind] : wanted
    }
}

extension SSHAlgorithmKind {
    /// The number by which libssh2 knows the kind.
    var method: CInt {
        switch self {
        case .keyExchange: LIBSSH2_METHOD_KEX
        case .hostKey: LIBSSH2_METHOD_HOSTKEY
        case .cipherToServer: LIBSSH2_METHOD_CRYPT_CS
        case .cipherToClient: LIBSSH2_METHOD_CRYPT_SC
        case .macToServer: LIBSSH2_METHOD_MAC_CS
        case .macToClient: LIBSSH2_METHOD_MAC_SC
        }
    }
}
