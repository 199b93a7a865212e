import Foundation
import LibCrypto
import Support

/// The key with which the desk signs its ``StageSignal``s. It has no passphrase, so that a timer can use it.
///
/// It cannot sign an order. It decides only when a site starts what people have signed.
struct DeskKey {
    private let key: SigningKey
    /// The public key in the format of OpenSSH, as an order names it.
    let publicKey: String

    private static let purpose = WorkOrderSignatures.SignatureNamespace.stage.rawValue

    /// Nil unless the secret has 32 bytes.
    init?(secret: [UInt8]) {
        guard let key = SigningKey(.ed25519, secret: secret), let bytes = key.ed25519PublicKey else { return nil }
        (self.key, publicKey) = (key, Self.text(of: SSHSignature.wireFormat(of: bytes)))
    }

    func signing(_ text: SignedDocument) throws -> SignedDocument {
        guard let signature = SSHSignature.base64(signing: text.payload, as: Self.purpose, with: key) else {
            throw UserError("the desk key cannot sign: check that libcrypto allows Ed25519")
        }
        var signed = text
        signed.add(base64: signature)
        return signed
    }

    static func hasSigned(_ document: SignedDocument, publicKey: String) -> Bool {
        document.signatures.compactMap(SSHSignature.init(armour:)).contains {
            text(of: $0.signer) == publicKey && $0.isValid(for: document.payload, as: purpose)
        }
    }

    private static func text(of wireFormat: [UInt8]) -> String {
        "ssh-ed25519 \(Data(wireFormat).base64EncodedString())"
    }
}
