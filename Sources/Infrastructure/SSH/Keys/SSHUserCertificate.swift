/// A user's public key, signed by a certificate authority (PROTOCOL.certkeys in the OpenSSH sources).
struct SSHUserCertificate: Sendable, Hashable {
    static let suffix = "-cert-v01@openssh.com"

    /// The whole certificate, as it is sent to the server.
    let certificate: SSHPublicKey
    /// The public key that is certified.
    let subject: SSHPublicKey

    /// Parses a user certificate.
    ///
    /// - Returns: nil for a plain key, a host certificate, or an unsupported key type.
    init?(_ key: SSHPublicKey) {
        guard key.type.hasSuffix(Self.suffix) else { return nil }
        let plainType = String(key.type.dropLast(Self.suffix.count))
        // The number of fields in the plain public key.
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
        // Skip the 64-bit serial number. Type 1 is a user certificate.
        guard reader.uint32() != nil, reader.uint32() != nil, reader.uint32() == 1,
            let subject = SSHPublicKey(blob: plain)
        else { return nil }
        (certificate, self.subject) = (key, subject)
    }

    /// Reads a user certificate from a file.
    ///
    /// - Parameter path: a file with one line, as `ssh-keygen -s` writes it.
    init?(path: String) {
        guard let bytes = tryOrLog({ try POSIXCalls.contents(ofFile: path, limit: 65_536) }) else { return nil }
        let fields = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isWhitespace)
        guard fields.count > 1, let key = SSHPublicKey(base64: fields[1]) else { return nil }
        self.init(key)
    }
}
