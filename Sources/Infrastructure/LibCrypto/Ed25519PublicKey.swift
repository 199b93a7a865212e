import CLibCrypto

/// The public half of an Ed25519 key (RFC 8032).
package struct Ed25519PublicKey: Hashable, Sendable {
    private let bytes: [UInt8]

    /// - Returns: nil unless there are 32 bytes.
    package init?(_ bytes: [UInt8]) {
        guard bytes.count == 32 else { return nil }
        self.bytes = bytes
    }

    /// Whether the secret half has signed these bytes.
    package func hasSigned(_ message: [UInt8], with signature: [UInt8]) -> Bool {
        guard signature.count == 64, let context = EVP_MD_CTX_new() else { return false }
        defer { EVP_MD_CTX_free(context) }
        guard let key = EVP_PKEY_new_raw_public_key(NID_ED25519, nil, bytes, bytes.count) else { return false }
        defer { EVP_PKEY_free(key) }
        return EVP_DigestVerifyInit(context, nil, nil, nil, key) == 1
            && EVP_DigestVerify(context, signature, signature.count, message, message.count) == 1
    }
}

/// The SHA-512 digest of bytes that are all there.
package enum SHA512 {
    package static func digest(of bytes: [UInt8]) -> [UInt8] {
        [UInt8](unsafeUninitializedCapacity: Int(EVP_MAX_MD_SIZE)) { digest, count in
            var length: UInt32 = 0
            EVP_Digest(bytes, bytes.count, digest.baseAddress, &length, EVP_sha512(), nil)
            count = Int(length)
        }
    }
}
