import CLibCrypto

/// A private key, such as the one with which an SSH client signs its login request.
package struct SigningKey: Sendable {
    package enum Algorithm: Sendable, Hashable {
        case ed25519
        case p256
        case p384
        case p521
        case rsa

        /// The length of the private key in bytes, for this algorithm. 0 for RSA, whose length varies.
        package var length: Int {
            switch self {
            case .rsa: 0
            case .ed25519, .p256: 32
            case .p384: 48
            case .p521: 66
            }
        }
    }

    private let algorithm: Algorithm
    private let key: LibCryptoKey

    /// Owns the key in libcrypto's form. It is kept, because creating it costs more than a signature.
    private final class LibCryptoKey: Sendable {
        /// Threads may share a key of libcrypto while none of them changes it (openssl-threads(7)).
        nonisolated(unsafe) let pointer: OpaquePointer

        init(_ pointer: OpaquePointer) { self.pointer = pointer }

        deinit { EVP_PKEY_free(pointer) }
    }

    /// The hash functions for RSA signatures.
    package enum HashAlgorithm: Sendable {
        case sha1
        case sha256
        case sha512
    }

    /// Creates a key from the raw bytes of a private key.
    ///
    /// - Parameter secret: the seed of an Ed25519 key, or the big-endian scalar of an ECDSA key. For RSA, the
    ///   whole key in DER (RFC 8017, appendix A.1.2).
    /// - Returns: nil if the bytes are not a key of this algorithm.
    package init?(_ algorithm: Algorithm, secret: [UInt8]) {
        guard secret.count == algorithm.length || algorithm == .rsa else { return nil }
        guard let pointer = Self.makeKey(algorithm, secret) else { return nil }
        (self.algorithm, self.key) = (algorithm, LibCryptoKey(pointer))
    }

    /// The 32 bytes of the public key. Nil unless this is an Ed25519 key.
    package var ed25519PublicKey: [UInt8]? {
        var (bytes, length) = ([UInt8](repeating: 0, count: 32), 32)
        return withExtendedLifetime(key) {
            algorithm == .ed25519 && EVP_PKEY_get_raw_public_key(key.pointer, &bytes, &length) == 1 ? bytes : nil
        }
    }

    /// Signs data. The result is 64 bytes for Ed25519, two numbers in DER for ECDSA, and one number for RSA.
    ///
    /// - Parameter hash: used only for RSA. The other algorithms have a fixed hash function.
    /// - Returns: nil if libcrypto fails.
    package func signature(of data: UnsafeRawBufferPointer, hash: HashAlgorithm = .sha512) -> [UInt8]? {
        guard let context = EVP_MD_CTX_new() else { return nil }
        defer { withExtendedLifetime(key) { EVP_MD_CTX_free(context) } }
        let message = data.bindMemory(to: UInt8.self).baseAddress
        var length = 0
        guard EVP_DigestSignInit(context, nil, digest(hash), nil, key.pointer) == 1,
            EVP_DigestSign(context, nil, &length, message, data.count) == 1
        else { return nil }
        var signature = [UInt8](repeating: 0, count: length)
        guard EVP_DigestSign(context, &signature, &length, message, data.count) == 1 else { return nil }
        return Array(signature.prefix(length))
    }

    /// Returns the hash function to sign with. For ECDSA, RFC 5656, section 6.2.1, defines one for each curve. Ed25519
    /// needs none, because its hash function is built in.
    private func digest(_ hash: HashAlgorithm) -> OpaquePointer? {
        switch algorithm {
        case .rsa:
            switch hash {
            case .sha1: EVP_sha1()
            case .sha256: EVP_sha256()
            case .sha512: EVP_sha512()
            }
        case .ed25519: nil
        case .p256: EVP_sha256()
        case .p384: EVP_sha384()
        case .p521: EVP_sha512()
        }
    }

    private static func makeKey(_ algorithm: Algorithm, _ secret: [UInt8]) -> OpaquePointer? {
        switch algorithm {
        case .rsa:
            secret.withUnsafeBufferPointer { bytes in
                var next = bytes.baseAddress
                return d2i_PrivateKey(EVP_PKEY_RSA, nil, &next, bytes.count)
            }
        case .ed25519: EVP_PKEY_new_raw_private_key(NID_ED25519, nil, secret, secret.count)
        case .p256: makeKey(secret, onCurve: NID_X9_62_prime256v1)
        case .p384: makeKey(secret, onCurve: NID_secp384r1)
        case .p521: makeKey(secret, onCurve: NID_secp521r1)
        }
    }

    private static func makeKey(_ secret: [UInt8], onCurve curve: CInt) -> OpaquePointer? {
        let half = EC_KEY_new_by_curve_name(curve)
        let number = BN_bin2bn(secret, CInt(secret.count), nil)
        defer {
            EC_KEY_free(half)
            BN_clear_free(number)
        }
        guard EC_KEY_set_private_key(half, number) == 1, let key = EVP_PKEY_new() else { return nil }
        if EVP_PKEY_set1_EC_KEY(key, half) == 1 { return key }
        EVP_PKEY_free(key)
        return nil
    }
}

/// The two numbers `r` and `s` of an ECDSA signature.
package struct ECDSASignature {
    /// Both numbers are big-endian, without leading zeros.
    package let r: [UInt8]
    package let s: [UInt8]

    /// Parses an ECDSA signature in DER format.
    ///
    /// - Parameter der: a signature from ``SigningKey``.
    package init?(der: [UInt8]) {
        let parsed = der.withUnsafeBufferPointer { bytes in
            var next = bytes.baseAddress
            return d2i_ECDSA_SIG(nil, &next, bytes.count)
        }
        guard let parsed else { return nil }
        defer { ECDSA_SIG_free(parsed) }
        r = Self.bytes(of: ECDSA_SIG_get0_r(parsed))
        s = Self.bytes(of: ECDSA_SIG_get0_s(parsed))
    }

    static func bytes(of number: OpaquePointer?) -> [UInt8] {
        let length = (BN_num_bits(number) + 7) / 8
        return [UInt8](unsafeUninitializedCapacity: Int(length)) { $1 = Int(BN_bn2bin(number, $0.baseAddress)) }
    }
}
