import CLibCrypto

/// A key for HMAC-SHA1 (RFC 2104), with which `known_hosts` hashes host names.
///
/// Each host is compared with each hashed line. libcrypto's `HMAC` would prepare the key again for every comparison,
/// which takes ten times as long with OpenSSL 3.0.
package struct HMACSHA1Key: Sendable {
    package static let codeLength = 20
    private static let blockLength = 64

    /// The states of the two hash functions after the padded key.
    private let inner: SHA_CTX
    private let outer: SHA_CTX

    package init(_ key: [UInt8]) {
        let short = key.count > Self.blockLength ? SHA1.digest(of: key) : key
        let block = short + [UInt8](repeating: 0, count: Self.blockLength - short.count)
        inner = Self.state(after: block.map { $0 ^ 0x36 })
        outer = Self.state(after: block.map { $0 ^ 0x5c })
    }

    private static func state(after block: [UInt8]) -> SHA_CTX {
        var state = SHA_CTX()
        SHA1_Init(&state)
        SHA1_Update(&state, block, block.count)
        return state
    }

    /// True if `code` is the HMAC of the message. Not for secrets: the time of the comparison varies.
    package func produces(_ code: [UInt8], for message: String) -> Bool {
        withUnsafeTemporaryAllocation(of: UInt8.self, capacity: Self.codeLength) { digest in
            var state = inner
            SHA1_Update(&state, message, message.utf8.count)
            SHA1_Final(digest.baseAddress, &state)
            state = outer
            SHA1_Update(&state, digest.baseAddress, Self.codeLength)
            SHA1_Final(digest.baseAddress, &state)
            return digest.prefix(Self.codeLength).elementsEqual(code)
        }
    }
}
