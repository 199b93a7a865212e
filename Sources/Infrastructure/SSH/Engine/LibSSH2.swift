// The initialization, version and algorithms of libssh2.
import CLibSSH2

enum LibSSH2 {
    /// Initializes libssh2 once, on first use, before any thread uses it. 0 means success.
    static let initResult: CInt = libssh2_init(0)

    /// The version of the loaded libssh2, such as `1.10.0`.
    static let version = String(cString: libssh2_version(0))

    /// True if libssh2 signs with SHA-2 for RSA keys, as it does since 1.11. Current servers refuse SHA-1.
    static let signsRSAWithSHA2 = libssh2_version(0x010b00) != nil

    /// The algorithms to offer if the linked libssh2 supports them, best first.
    enum OfferedAlgorithms {
        static let hostKeys = [
            "ssh-ed25519", "ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521", "ssh-rsa",
        ]

        /// Returns the algorithms of one kind, such as ciphers, to offer to a server, best first.
        ///
        /// - Parameter listedTypes: the server's key types in `known_hosts`. They come first, so that the server sends
        ///   a known key.
        static func algorithms(_ kind: SSHAlgorithmKind, listedTypes: [String]) -> [String] {
            switch kind {
            case .keyExchange:
                [
                    "curve25519-sha256", "curve25519-sha256@libssh.org", "ecdh-sha2-nistp256", "ecdh-sha2-nistp384",
                    "ecdh-sha2-nistp521", "diffie-hellman-group16-sha512", "diffie-hellman-group18-sha512",
                    "diffie-hellman-group14-sha256", "diffie-hellman-group-exchange-sha256",
                ]
            case .hostKey:
                (listedTypes.filter(hostKeys.contains) + hostKeys.filter { !listedTypes.contains($0) })
                    .flatMap(signatures)
            case .cipherToServer, .cipherToClient:
                [
                    "aes128-gcm@openssh.com", "aes256-gcm@openssh.com", "aes128-ctr", "aes256-ctr", "aes192-ctr",
                    "chacha20-poly1305@openssh.com",
                ]
            case .macToServer, .macToClient:
                [
                    "hmac-sha2-256-etm@openssh.com", "hmac-sha2-512-etm@openssh.com", "hmac-sha2-256", "hmac-sha2-512",
                    "hmac-sha1",
                ]
            }
        }

        /// The signature algorithms for this key type (RFC 8332).
        static func signatures(_ type: String) -> [String] {
            type == "ssh-rsa" ? ["rsa-sha2-512", "rsa-sha2-256", "ssh-rsa"] : [type]
        }
    }
}

/// The result of one non-blocking call on an SSH session.
enum NonBlockingResult<Value> {
    case done(Value)
    /// The call cannot finish until more bytes arrive from the server. Repeat the call when these bytes have arrived.
    case wouldBlock
    case failed(LibSSH2Error)
}

/// An error that libssh2 returned.
struct LibSSH2Error: Error, Equatable {
    let code: CInt
    let message: String

    /// True if the whole session is broken, not only this operation.
    var endsSession: Bool {
        switch code {
        case LIBSSH2_ERROR_SOCKET_SEND, LIBSSH2_ERROR_SOCKET_RECV, LIBSSH2_ERROR_SOCKET_DISCONNECT,
            LIBSSH2_ERROR_PROTO, LIBSSH2_ERROR_DECRYPT, LIBSSH2_ERROR_ENCRYPT, LIBSSH2_ERROR_INVALID_MAC,
            LIBSSH2_ERROR_OUT_OF_BOUNDARY, LIBSSH2_ERROR_KEX_FAILURE, LIBSSH2_ERROR_KEY_EXCHANGE_FAILURE,
            LIBSSH2_ERROR_ALLOC:
            true
        default: false
        }
    }
}
