import CLibCrypto

/// An Ed25519 public key (RFC 8032).
package struct Ed25519PublicKey: Hashable, Sendable {
    private let bytes: [UInt8]

    /// Creates a key from its raw bytes. Nil unless there are exactly 32 bytes.
    package init?(_ bytes: [UInt8]) {
        guard bytes.count == 32 else { return nil }
        self.bytes = bytes
    }

    /// True if the signature of the message is valid for this key.
    package func hasSigned(_ message: [UInt8], with signature: [UInt8]) -> Bool {
        guard signature.count == 64, let context = EVP_MD_CTX_new() else { return false }
        defer { EVP_MD_CTX_free(context) }
        guard let key = EVP_PKEY_new_raw_public_key(NID_ED25519, nil, bytes, bytes.count) else { return false }
        defer { EVP_PKEY_free(key) }
        return EVP_DigestVerifyInit(context, nil, nil, nil, key) == 1
            && EVP_DigestVerify(context, signature, signature.count, message, message.count) == 1
    }
}

/// Computes the SHA-512 digest of a byte array.
package enum SHA512 {
    package static func digest(of bytes: [UInt8]) -> [UInt8] {
        [UInt8](unsafeUninitializedCapacity: Int(EVP_MAX_MD_SIZE)) { digest, count in
            var length: UInt32 = 0
            EVP_Digest(bytes, bytes.count, digest.baseAddress, &length, EVP_sha512(), nil)
            count = Int(length)
        }
    }
}
