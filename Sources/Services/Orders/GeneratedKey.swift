import Foundation
import LibCrypto
import Support

/// A key that Evenkeel generates for itself. It has no passphrase, so that a timer or a service can use it.
///
/// The desk signs its ``StageSignal``s with one, and an agent its reports. No site accepts it for an order.
package struct GeneratedKey {
    private let key: SigningKey
    /// The public key in the format of OpenSSH, as an order names it.
    package let publicKey: String

    /// Nil unless the secret has 32 bytes.
    init?(secret: [UInt8]) {
        guard let key = SigningKey(.ed25519, secret: secret), let bytes = key.ed25519PublicKey else { return nil }
        (self.key, publicKey) = (key, Self.text(of: SSHSignature.wireFormat(of: bytes)))
    }

    /// Nil if the file is missing or damaged, or if libcrypto forbids Ed25519.
    package init?(file: String) {
        guard let text = FileManager.default.contents(atPath: file),
            let secret = Data(base64Encoded: text, options: .ignoreUnknownCharacters)
        else { return nil }
        self.init(secret: Array(secret))
    }

    /// Call this only while holding the lock of the file's folder.
    ///
    /// - Returns: false if the file exists already.
    @discardableResult
    package static func createIfMissing(_ file: String) throws -> Bool {
        if FileManager.default.fileExists(atPath: file) { return false }
        let secret = Data((0..<32).map { _ in UInt8.random(in: .min ... .max) })
        try AtomicFile.write(Data((secret.base64EncodedString() + "\n").utf8), to: file, mode: 0o600)
        return true
    }

    package func signing(
        _ text: SignedDocument,
        as purpose: WorkOrderSignatures.SignatureNamespace
    ) throws -> SignedDocument {
        guard let signature = SSHSignature.base64(signing: text.payload, as: purpose.rawValue, with: key) else {
            throw UserError(
                """
                cannot create an Ed25519 signature with the key that Evenkeel generated. Check that OpenSSL \
                (libcrypto) allows Ed25519, which FIPS mode may disable
                """
            )
        }
        var signed = text
        signed.add(base64: signature)
        return signed
    }

    static func hasSigned(
        _ document: SignedDocument,
        as purpose: WorkOrderSignatures.SignatureNamespace,
        publicKey: String
    ) -> Bool {
        document.signatures.compactMap(SSHSignature.init(armour:)).contains {
            text(of: $0.signer) == publicKey && $0.isValid(for: document.payload, as: purpose.rawValue)
        }
    }

    private static func text(of wireFormat: [UInt8]) -> String {
        "ssh-ed25519 \(Data(wireFormat).base64EncodedString())"
    }
}
