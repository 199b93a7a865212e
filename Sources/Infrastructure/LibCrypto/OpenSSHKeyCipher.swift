// Decrypts OpenSSH private key files (PROTOCOL.key in the OpenSSH sources).
import CLibCrypto

package enum OpenSSHKeyCipher {
    /// Decrypts the private section of a key file.
    ///
    /// - Parameters:
    ///   - cipher: the cipher's name in the file, such as `aes256-ctr`.
    ///   - rounds: the number of bcrypt rounds.
    /// - Returns: nil for an unknown cipher or a section of invalid length. A wrong passphrase returns wrong bytes, not
    ///   nil.
    package static func decrypt(
        _ section: [UInt8],
        cipher: String,
        passphrase: String,
        salt: [UInt8],
        rounds: Int
    ) -> [UInt8]? {
        guard let kind = kind(cipher), rounds > 0, !passphrase.isEmpty, let context = EVP_CIPHER_CTX_new() else {
            return nil
        }
        defer { EVP_CIPHER_CTX_free(context) }
        let (keyLength, ivLength) = (Int(EVP_CIPHER_get_key_length(kind)), Int(EVP_CIPHER_get_iv_length(kind)))
        let secret = BcryptKeyDerivation.key(
            from: Array(passphrase.utf8),
            salt: salt,
            rounds: rounds,
            count: keyLength + ivLength
        )
        var length: CInt = 0
        var plain = [UInt8](repeating: 0, count: section.count + Int(EVP_MAX_BLOCK_LENGTH))
        guard EVP_DecryptInit_ex(context, kind, nil, secret, Array(secret[keyLength...])) == 1,
            EVP_CIPHER_CTX_set_padding(context, 0) == 1,
            EVP_DecryptUpdate(context, &plain, &length, section, CInt(section.count)) == 1, length == section.count
        else { return nil }
        return Array(plain.prefix(section.count))
    }

    private static func kind(_ name: String) -> OpaquePointer? {
        switch name {
        case "aes128-ctr": EVP_aes_128_ctr()
        case "aes192-ctr": EVP_aes_192_ctr()
        case "aes256-ctr": EVP_aes_256_ctr()
        case "aes128-cbc": EVP_aes_128_cbc()
        case "aes192-cbc": EVP_aes_192_cbc()
        case "aes256-cbc": EVP_aes_256_cbc()
        default: nil
        }
    }
}

/// Derives a key from a passphrase with OpenBSD's `bcrypt_pbkdf` (lib/libutil/bcrypt_pbkdf.c), which is slow by design.
private enum BcryptKeyDerivation {
    static func key(from passphrase: [UInt8], salt: [UInt8], rounds: Int, count: Int) -> [UInt8] {
        let secret = words(sha512(passphrase))
        let blocks = (count + 31) / 32
        var key = [UInt8](repeating: 0, count: blocks * 32)
        for block in 0..<blocks {
            var last = hash(secret, words(sha512(salt + withUnsafeBytes(of: UInt32(block + 1).bigEndian, Array.init))))
            var sum = last
            for _ in 1..<rounds {
                last = hash(secret, words(sha512(last)))
                for index in sum.indices { sum[index] ^= last[index] }
            }
            // Interleave the blocks, as `bcrypt_pbkdf` requires: byte 1 of each block, then byte 2 of each block, and
            // so on.
            for (index, byte) in sum.enumerated() where index * blocks + block < key.count {
                key[index * blocks + block] = byte
            }
        }
        return Array(key.prefix(count))
    }

    /// Computes the bcrypt hash of the passphrase and the salt, both given as SHA-512 digests.
    private static func hash(_ secret: [UInt32], _ salt: [UInt32]) -> [UInt8] {
        var cipher = Blowfish()
        cipher.expand(with: secret, salt)
        for _ in 0..<64 {
            cipher.expand(with: salt)
            cipher.expand(with: secret)
        }
        var text = words(Array("OxychromaticBlowfishSwatDynamite".utf8))
        for start in stride(from: 0, to: text.count, by: 2) {
            for _ in 0..<64 { cipher.encrypt(&text, at: start) }
        }
        return text.flatMap { word in withUnsafeBytes(of: word.littleEndian, Array.init) }
    }

    private static func words(_ bytes: [UInt8]) -> [UInt32] {
        stride(from: 0, to: bytes.count, by: 4).map { start in
            bytes[start..<start + 4].reduce(0) { $0 << 8 | UInt32($1) }
        }
    }

    private static func sha512(_ bytes: [UInt8]) -> [UInt8] {
        var digest = [UInt8](repeating: 0, count: 64)
        EVP_Digest(bytes, bytes.count, &digest, nil, EVP_sha512(), nil)
        return digest
    }
}

/// Blowfish with bcrypt's key schedule, which libcrypto does not offer.
private struct Blowfish {
    /// The number of 32-bit words in the state: 18 subkeys, then four S-boxes of 256 words.
    private static let stateWordCount = 18 + 4 * 256
    private var state = initialState

    /// The initial state is the fractional digits of pi.
    private static let initialState: BF_KEY = {
        var key = BF_KEY()
        withUnsafeMutableBytes(of: &key) { bytes in
            let words = bytes.bindMemory(to: UInt32.self)
            for (index, word) in fractionOfPi(stateWordCount).enumerated() { words[index] = word }
        }
        return key
    }()

    /// Runs Blowfish's key expansion, which mixes `key` into the cipher's state.
    ///
    /// - Parameter salt: XORed into each block before the block is encrypted.
    mutating func expand(with key: [UInt32], _ salt: [UInt32] = [0, 0]) {
        withUnsafeMutablePointer(to: &state) { state in
            let words = UnsafeMutableRawPointer(state).assumingMemoryBound(to: UInt32.self)
            for index in 0..<18 { words[index] ^= key[index % key.count] }
            var pair: (UInt32, UInt32) = (0, 0)
            withUnsafeMutableBytes(of: &pair) { bytes in
                let pair = bytes.assumingMemoryBound(to: UInt32.self)
                guard let address = pair.baseAddress else { return }
                var index = 0
                while index < Self.stateWordCount {
                    pair[0] ^= salt[index % salt.count]
                    pair[1] ^= salt[(index + 1) % salt.count]
                    BF_encrypt(address, state)
                    words[index] = pair[0]
                    words[index + 1] = pair[1]
                    index += 2
                }
            }
        }
    }

    mutating func encrypt(_ text: inout [UInt32], at index: Int) {
        text.withUnsafeMutableBufferPointer { BF_encrypt($0.baseAddress.map { $0 + index }, &state) }
    }

    /// Computes the fractional digits of pi by Machin's formula: pi = 16 arctan(1/5) - 4 arctan(1/239).
    private static func fractionOfPi(_ count: Int) -> [UInt32] {
        let (fraction, spare) = (count * 32, 64)
        let pi = arcTangent(5, bits: fraction + spare)
        let less = arcTangent(239, bits: fraction + spare)
        defer { for number in [pi, less] { BN_free(number) } }
        BN_mul_word(pi, 16)
        BN_mul_word(less, 4)
        BN_sub(pi, pi, less)
        BN_rshift(pi, pi, CInt(spare))
        BN_mask_bits(pi, CInt(fraction))
        var bytes = [UInt8](repeating: 0, count: count * 4)
        BN_bn2binpad(pi, &bytes, CInt(bytes.count))
        return stride(from: 0, to: bytes.count, by: 4).map { start in
            bytes[start..<start + 4].reduce(0) { $0 << 8 | UInt32($1) }
        }
    }

    /// The arc tangent of `1 / divisor`, as a fixed-point number with `bits` fractional bits.
    private static func arcTangent(_ divisor: UInt, bits: Int) -> OpaquePointer? {
        let (sum, power, term) = (BN_new(), BN_new(), BN_new())
        defer { for number in [power, term] { BN_free(number) } }
        BN_set_bit(power, CInt(bits))
        BN_div_word(power, divisor)
        BN_copy(sum, power)
        var (odd, isAdded): (UInt, Bool) = (3, false)
        while BN_is_zero(power) == 0 {
            BN_div_word(power, divisor * divisor)
            BN_copy(term, power)
            BN_div_word(term, odd)
            _ = isAdded ? BN_add(sum, sum, term) : BN_sub(sum, sum, term)
            (odd, isAdded) = (odd + 2, !isAdded)
        }
        return sum
    }
}
