import CLibCrypto

/// An RSA key pair.
package struct RSAKey: Sendable {
    package let secret: SigningKey
    /// The public modulus and exponent, big-endian, without leading zeros.
    package let modulus: [UInt8]
    package let exponent: [UInt8]

    /// Parses a key in PEM format.
    ///
    /// - Returns: nil for another key type, or for a wrong passphrase.
    package init?(pem: String, passphrase: String?) {
        let key = pem.withCString { text in
            let memory = BIO_new_mem_buf(text, CInt(pem.utf8.count))
            defer { BIO_free(memory) }
            // Always pass a passphrase. Otherwise libcrypto would ask for one on the terminal.
            return (passphrase ?? "").withCString {
                PEM_read_bio_PrivateKey(memory, nil, nil, UnsafeMutableRawPointer(mutating: $0))
            }
        }
        defer { EVP_PKEY_free(key) }
        self.init(key)
    }

    /// Creates an RSA key from its six numbers.
    ///
    /// - Parameter numbers: in this order, the modulus, the public exponent, the private exponent, the inverse of q,
    ///   and the primes p and q. All are big-endian.
    package init?(numbers: [[UInt8]]) {
        guard numbers.count == 6, let rsa = RSA_new() else { return nil }
        defer { RSA_free(rsa) }
        let parts = numbers.map { BN_bin2bn($0, CInt($0.count), nil) }
        // libcrypto's RSA object takes ownership of the numbers in `parts`, and frees them later.
        guard RSA_set0_key(rsa, parts[0], parts[1], parts[2]) == 1, RSA_set0_factors(rsa, parts[4], parts[5]) == 1,
            RSA_set0_crt_params(
                rsa,
                Self.crtExponent(parts[2], parts[4]),
                Self.crtExponent(parts[2], parts[5]),
                parts[3]
            ) == 1,
            let key = EVP_PKEY_new()
        else { return nil }
        defer { EVP_PKEY_free(key) }
        guard EVP_PKEY_set1_RSA(key, rsa) == 1 else { return nil }
        self.init(key)
    }

    /// Computes the private exponent modulo (`prime` - 1). RSA uses this number to sign faster, by the Chinese
    /// remainder theorem (CRT).
    private static func crtExponent(_ exponent: OpaquePointer?, _ prime: OpaquePointer?) -> OpaquePointer? {
        let (context, result, less) = (BN_CTX_new(), BN_new(), BN_dup(prime))
        defer {
            BN_CTX_free(context)
            BN_clear_free(less)
        }
        BN_sub_word(less, 1)
        BN_div(nil, result, exponent, less, context)
        return result
    }

    private init?(_ key: OpaquePointer?) {
        guard let key, let rsa = EVP_PKEY_get0_RSA(key) else { return nil }
        var memory: UnsafeMutablePointer<UInt8>?
        let length = i2d_PrivateKey(key, &memory)
        guard length > 0, let memory else { return nil }
        defer { CRYPTO_clear_free(memory, Int(length), nil, 0) }
        guard let secret = SigningKey(.rsa, secret: Array(UnsafeBufferPointer(start: memory, count: Int(length))))
        else {
            return nil
        }
        self.secret = secret
        modulus = ECDSASignature.bytes(of: RSA_get0_n(rsa))
        exponent = ECDSASignature.bytes(of: RSA_get0_e(rsa))
    }
}
