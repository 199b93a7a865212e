/// A credential for an SSH login. A connection tries agents first, then keys, each in the given order.
package enum SSHCredential: Sendable, Hashable {
    /// The keys of the agent at this socket. A missing agent is skipped.
    ///
    /// - Parameter only: the keys to offer, or nil for all. Each key counts against the server's `MaxAuthTries`.
    case agent(socket: String, only: [SSHPublicKey]? = nil)
    /// A private key in OpenSSH's or PEM format, read for each connection.
    case privateKeyFile(path: String, passphrase: String?)
    /// A private key that is already loaded and decrypted.
    case privateKey(SSHPrivateKey)
    /// A certificate file, whose private key comes from an SSH agent or another credential. Certificates are tried
    /// before plain keys.
    case certificateFile(path: String)
}

/// SSH credentials whose files have been read, grouped into agents, keys and certificates.
struct LoadedSSHCredentials: Sendable {
    var agents: [(socket: String, only: [SSHPublicKey]?)] = []
    var keys: [SSHPrivateKey] = []
    var securityKeyFiles: [String] = []
    var certificates: [SSHUserCertificate] = []
    /// Descriptions of credentials that cannot be used, for error messages.
    var notes: [String] = []

    /// Reads the key files and certificate files of the credentials.
    ///
    /// - Throws: the error of an unusable key file, but only if there is no other key and no agent. Otherwise the error
    ///   is added to `notes`.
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
                    notes.append("an unreadable certificate (\(path))")
                }
            case .privateKeyFile(let path, let passphrase):
                do { keys.append(try SSHPrivateKeyCache.shared.key(at: path, passphrase: passphrase)) } catch {
                    if SSHPrivateKey.isSecurityKey(at: path) {
                        securityKeyFiles.append(path)
                    } else {
                        failures.append(error)
                    }
                }
            }
        }
        if agents.isEmpty, keys.isEmpty, securityKeyFiles.isEmpty, let first = failures.first { throw first }
        notes += securityKeyFiles.map { "the security key \($0), which works only with the OpenSSH `ssh` client" }
        notes += failures.map { "an unusable key (\($0))" }
    }
}
