// What proves to a server who logs in.

/// A way to log in. A connection tries those of agents first, then keys, each in order.
package enum SSHCredential: Sendable, Hashable {
    /// The keys of an agent that listens on this socket; an agent that is not there is passed over.
    ///
    /// - Parameter only: these keys of it; nil for all. Servers count each against `MaxAuthTries`.
    case agent(socket: String, only: [SSHPublicKey]? = nil)
    /// A private key in OpenSSH's or PEM format, read for each connection.
    case privateKeyFile(path: String, passphrase: String?)
    /// A private key that was read, and decrypted, before.
    case privateKey(SSHPrivateKey)
    /// A certificate for a key that an agent or another credential holds; tried before all others.
    case certificateFile(path: String)
}

/// Credentials made ready: agents, and keys that were read.
struct LoadedSSHCredentials: Sendable {
    var agents: [(socket: String, only: [SSHPublicKey]?)] = []
    var keys: [SSHPrivateKey] = []
    var certificates: [SSHUserCertificate] = []
    /// What cannot be tried, for messages.
    var notes: [String] = []

    /// - Throws: why a key cannot be used, where that leaves nothing to log in with; else it is only noted.
    init(_ credentials: [SSHCredential]) throws(SSHError) {
        var failures: [SSHError] = []
        for credential in credentials {
            switch credential {
            case .agent(let socket, let only): agents.append((socket, only))
            case .privateKey(let key): keys.append(key)
            case .certificateFile(let path):
                if let certificate = SSHUserCertificate(path: path) {
                    certificates.append(certificate)
                } else {
                    notes.append("no certificate (\(path))")
                }
            case .privateKeyFile(let path, let passphrase):
                do { keys.append(try SSHPrivateKey(path: path, passphrase: passphrase)) } catch {
                    failures.append(error)
                }
            }
        }
        if agents.isEmpty, keys.isEmpty, let first = failures.first { throw first }
        notes += failures.map { "no key (\($0))" }
    }
}
