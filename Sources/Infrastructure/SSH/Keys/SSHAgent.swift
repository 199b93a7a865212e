// What an agent holds, asked before anybody logs in.
package import NIOCore

package enum SSHAgent {
    /// The keys of the agent that listens on a socket; none where it cannot be asked.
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
    /// The key itself, for a certificate the one that it is about.
    package var subject: SSHPublicKey { SSHUserCertificate(self)?.subject ?? self }
}

extension SSHPrivateKey {
    /// The public half that belongs to a file: of the private key in it, of the public one in it, or of the one beside
    /// it. An agent may hold the private key of a file that is not there.
    package static func publicKey(of path: String) -> SSHPublicKey? {
        if let key = tryOrLog({ try publicInfo(path).publicKey }) { return key }
        for file in [path, path + ".pub"] {
            guard let bytes = tryOrLog({ try POSIXCalls.contents(ofFile: file, limit: maxFileBytes) }) else { continue }
            let fields = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isWhitespace)
            if fields.count > 1, let key = SSHPublicKey(base64: fields[1]), key.type == fields[0] { return key }
        }
        return nil
    }

    /// What a key's file shows without its passphrase; the public half only in OpenSSH's own format.
    package static func publicInfo(_ path: String) throws(SSHError) -> (publicKey: SSHPublicKey?, isEncrypted: Bool) {
        let key = try SSHPrivateKey(path: path, passphrase: "")
        return (key.publicKey, key.isEncrypted)
    }
}
