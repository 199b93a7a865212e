// Lists the keys of an SSH agent, outside of a login.
package import NIOCore

package enum SSHAgentKeyLister {
    /// The keys of the agent at this socket. Empty if the agent does not answer.
    package static func keys(_ socket: String, on group: any EventLoopGroup) async -> [SSHPublicKey] {
        let loop = group.next()
        guard let agent = await tryOrLog({ try await SSHAgentConnection.open(socket, on: loop, limit: .seconds(5)) })
        else { return [] }
        let answer = loop.flatSubmit { () -> EventLoopFuture<[SSHAgentKey]> in
            agent.value.identities() ?? loop.makeSucceededFuture([])
        }
        let keys = await tryOrLog { try await answer.get() } ?? []
        loop.execute { agent.value.close() }
        return keys.map(\.publicKey)
    }
}

extension SSHPublicKey {
    /// True for a key on a FIDO device. Only the `ssh` program can use it.
    var isSecurityKey: Bool { type.hasPrefix("sk-") }

    /// For a certificate, the public key inside it. Otherwise the key itself.
    package var plainKey: SSHPublicKey { SSHUserCertificate(self)?.subject ?? self }
}

extension SSHPrivateKey {
    /// Returns the public key from an SSH identity file, or else from its `.pub` file. The identity file might be
    /// missing if an agent holds the private key.
    package static func publicKey(of path: String) -> SSHPublicKey? {
        if let key = tryOrLog({ try publicInfo(path).publicKey }) { return key }
        for file in [path, path + ".pub"] {
            guard let bytes = tryOrLog({ try POSIXCalls.contents(ofFile: file, limit: maxFileBytes) }) else { continue }
            let fields = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isWhitespace)
            if fields.count > 1, let key = SSHPublicKey(base64: fields[1]), key.type == fields[0] { return key }
        }
        return nil
    }

    /// Reads a key file without its passphrase. An encrypted file reveals its public key only in OpenSSH format.
    package static func publicInfo(_ path: String) throws(SSHError) -> (publicKey: SSHPublicKey?, isEncrypted: Bool) {
        let key = try SSHPrivateKeyCache.shared.key(at: path, passphrase: "")
        return (key.publicKey, key.isEncrypted)
    }
}
