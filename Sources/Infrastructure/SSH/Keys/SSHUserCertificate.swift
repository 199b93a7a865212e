/// A user's public key with the signature of an authority (PROTOCOL.certkeys in the OpenSSH sources).
struct SSHUserCertificate: Sendable, Hashable {
    static let suffix = "-cert-v01@openssh.com"

    /// What the server is shown.
    let certificate: SSHPublicKey
    /// The key that the certificate is about.
    let subject: SSHPublicKey

    /// - Returns: nil for another key, for a server's certificate, and for a type that no login here can sign with.
    init?(_ key: SSHPublicKey) {
        guard key.type.hasSuffix(Self.suffix) else { return nil }
        let plainType = String(key.type.dropLast(Self.suffix.count))
        // How many fields the plain key has.
        guard let count = ["ssh-ed25519": 1, "ssh-rsa": 2][plainType] ?? (plainType.hasPrefix("ecdsa-") ? 2 : nil)
        else {
            return nil
        }
        var reader = SSHWireReader(key.blob)
        guard reader.string() != nil, reader.string() != nil else { return nil }
        var plain = SSHWireReader.encodeString(Array(plainType.utf8))
        for _ in 0..<count {
            guard let field = reader.string() else { return nil }
            plain += SSHWireReader.encodeString(field)
        }
        // A serial number of two words, then 1 for a user's certificate.
        guard reader.uint32() != nil, reader.uint32() != nil, reader.uint32() == 1,
            let subject = SSHPublicKey(blob: plain)
        else { return nil }
        (certificate, self.subject) = (key, subject)
    }

    /// - Parameter path: a file with one line, as `ssh-keygen -s` writes it.
    init?(path: String) {
        guard let bytes = tryOrLog({ try POSIXCalls.contents(ofFile: path, limit: 65_536) }) else { return nil }
        let fields = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isWhitespace)
        guard fields.count > 1, let key = SSHPublicKey(base64: fields[1]) else { return nil }
        self.init(key)
    }
}
