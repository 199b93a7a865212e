/// Decides whether a server's host key is trusted.
package enum HostKeyPolicy: Sendable {
    /// Trusts only keys that `known_hosts` lists.
    case strict(KnownHosts)
    /// Also trusts a server that is not in `known_hosts`, and records its key. A changed key is still refused.
    case acceptNew(KnownHostsFile)

    var knownHosts: KnownHosts {
        switch self {
        case .strict(let known): known
        case .acceptNew(let file): file.known
        }
    }

    /// Throws unless the key is trusted.
    func verify(_ key: SSHPublicKey, of endpoint: SSHEndpoint) throws(SSHError) {
        switch self {
        case .strict(let known):
            try Self.verify(key, of: endpoint, known) { unknownKeyError throws(SSHError) in throw unknownKeyError }
        case .acceptNew(let file): try file.verify(key, of: endpoint)
        }
    }

    /// Throws unless `known_hosts` trusts the server's host key.
    ///
    /// - Parameter unknown: called for a server that is not in `known_hosts`. It throws to refuse the server, or
    ///   returns to trust it.
    static func verify(
        _ key: SSHPublicKey,
        of endpoint: SSHEndpoint,
        _ known: KnownHosts,
        unknown: (_ unknownKeyError: SSHError) throws(SSHError) -> Void
    ) throws(SSHError) {
        switch known.verify(on: key, host: endpoint.listedHost, port: endpoint.listedPort) {
        case .trusted: return
        case .mismatch(let expected):
            throw .hostKeyMismatch(endpoint, type: key.type, fingerprint: key.fingerprint, expected: expected)
        case .revoked(let pin):
            throw .hostKeyRevoked(endpoint, pin)
        case .certificateAuthorityOnly(let pin):
            throw .hostCertificateUnsupported(endpoint, pin)
        case .unknown(let listedTypes):
            let unknownKeyError = SSHError.hostKeyUnknown(
                endpoint,
                type: key.type,
                fingerprint: key.fingerprint,
                listedTypes: listedTypes,
                source: known.source
            )
            guard listedTypes.isEmpty else { throw unknownKeyError }
            try unknown(unknownKeyError)
        }
    }
}
