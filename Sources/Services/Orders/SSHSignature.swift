import Foundation
import LibCrypto

/// An Ed25519 signature from `ssh-keygen -Y sign`. OpenSSH's PROTOCOL.sshsig describes the format.
struct SSHSignature {
    /// The signer's public key in SSH wire format. Used to look up the signer in the `allowed_signers` file.
    let signer: [UInt8]
    private let key: Ed25519PublicKey
    private let namespace: [UInt8]
    private let hash: [UInt8]
    private let signature: [UInt8]

    private static let magic = Array("SSHSIG".utf8)
    private static let algorithm = Array("ssh-ed25519".utf8)

    /// Parses a signature from its ASCII-armored text. Returns nil if the signature is malformed, or its key is not an
    /// Ed25519 key.
    init?(armour: String) {
        let lines = armour.split(whereSeparator: \.isNewline).filter { !$0.hasPrefix("-----") }
        guard let data = Data(base64Encoded: lines.joined()) else { return nil }
        var fields = SSHSignatureWireReader(Array(data))
        guard fields.take(Self.magic.count) == Self.magic, fields.number() == 1, let signer = fields.string(),
            let namespace = fields.string(), fields.string() != nil, let hash = fields.string(),
            let signature = fields.string(), fields.isAtEnd
        else { return nil }
        var (keyFields, signatureFields) = (SSHSignatureWireReader(signer), SSHSignatureWireReader(signature))
        guard keyFields.string() == Self.algorithm, let key = keyFields.string().flatMap(Ed25519PublicKey.init),
            keyFields.isAtEnd, signatureFields.string() == Self.algorithm, let proof = signatureFields.string(),
            signatureFields.isAtEnd
        else { return nil }
        (self.signer, self.key, self.namespace, self.hash, self.signature) = (signer, key, namespace, hash, proof)
    }

    /// Returns an Ed25519 public key in SSH wire format.
    static func wireFormat(of publicKey: [UInt8]) -> [UInt8] {
        [algorithm, publicKey].flatMap(SSHSignatureWireReader.string)
    }

    /// Signs as `ssh-keygen -Y sign` does, and returns the Base64 text. Nil unless the key is an Ed25519 key.
    static func base64(signing message: Data, as purpose: String, with key: SigningKey) -> String? {
        let (namespace, hash) = (Array(purpose.utf8), Array("sha256".utf8))
        let signed = signedBytes(namespace: namespace, hash: hash, digest: SHA256.digest(of: message))
        guard let publicKey = key.ed25519PublicKey, let proof = signed.withUnsafeBytes({ key.signature(of: $0) })
        else { return nil }
        let signature = [algorithm, proof].flatMap(SSHSignatureWireReader.string)
        let fields = [wireFormat(of: publicKey), namespace, [], hash, signature].flatMap(SSHSignatureWireReader.string)
        return Data(magic + [0, 0, 0, 1] + fields).base64EncodedString(options: [
            .lineLength64Characters, .endLineWithLineFeed,
        ])
    }

    private static func signedBytes(namespace: [UInt8], hash: [UInt8], digest: [UInt8]) -> [UInt8] {
        magic + [namespace, [], hash, digest].flatMap(SSHSignatureWireReader.string)
    }

    /// The fingerprint of a public key in SSH wire format, as `ssh-keygen -l` prints it.
    static func fingerprint(ofKey key: [UInt8]) -> String {
        "SHA256:\(Data(SHA256.digest(of: key)).base64EncodedString().prefix { $0 != "=" })"
    }

    /// The fingerprint of the signing key, as `ssh-keygen -l` prints it, for any key type. Nil for a malformed
    /// signature.
    static func fingerprint(armour: String) -> String? {
        let lines = armour.split(whereSeparator: \.isNewline).filter { !$0.hasPrefix("-----") }
        guard let data = Data(base64Encoded: lines.joined()) else { return nil }
        var fields = SSHSignatureWireReader(Array(data))
        guard fields.take(magic.count) == magic, fields.number() == 1, let signer = fields.string() else { return nil }
        return fingerprint(ofKey: signer)
    }

    /// True if the signature is valid for `message`, and was made for `purpose` (in OpenSSH: its "namespace").
    func isValid(for message: Data, as purpose: String) -> Bool {
        let digest: [UInt8]
        switch String(decoding: hash, as: UTF8.self) {
        case "sha512": digest = SHA512.digest(of: Array(message))
        case "sha256": digest = SHA256.digest(of: message)
        default: return false
        }
        guard namespace == Array(purpose.utf8) else { return false }
        return key.hasSigned(Self.signedBytes(namespace: namespace, hash: hash, digest: digest), with: signature)
    }
}

/// Reads numbers and strings in SSH wire format (RFC 4251, section 5).
struct SSHSignatureWireReader {
    private var rest: ArraySlice<UInt8>

    init(_ bytes: [UInt8]) { rest = bytes[...] }

    var isAtEnd: Bool { rest.isEmpty }

    mutating func take(_ count: Int) -> [UInt8]? {
        guard rest.count >= count else { return nil }
        defer { rest = rest.dropFirst(count) }
        return Array(rest.prefix(count))
    }

    mutating func number() -> Int? { take(4)?.reduce(0) { $0 << 8 | Int($1) } }

    mutating func string() -> [UInt8]? { number().flatMap { take($0) } }

    static func string(_ bytes: [UInt8]) -> [UInt8] {
        (0..<4).reversed().map { UInt8(truncatingIfNeeded: bytes.count >> (8 * $0)) } + bytes
    }
}
