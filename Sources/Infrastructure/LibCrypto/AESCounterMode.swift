import CLibCrypto

/// AES-256 in counter mode. It keeps a text secret, but does not show whether the text was changed.
package enum AESCounterMode {
    /// Encrypts or decrypts the bytes. The counter starts at zero, so each key may encrypt only one text.
    package static func apply(to bytes: [UInt8], key: [UInt8]) -> [UInt8] {
        let context = EVP_CIPHER_CTX_new()
        defer { EVP_CIPHER_CTX_free(context) }
        var (result, length) = (bytes, CInt(0))
        guard key.count == 32, context != nil,
            EVP_EncryptInit_ex(context, EVP_aes_256_ctr(), nil, key, [UInt8](repeating: 0, count: 16)) == 1,
            EVP_EncryptUpdate(context, &result, &length, bytes, CInt(bytes.count)) == 1
        else { preconditionFailure("libcrypto cannot initialize AES-256 with this key") }
        return result
    }
}
