import LibCrypto

#if canImport(FoundationEssentials)
import FoundationEssentials
#else
import Foundation
#endif

/// A public key or certificate of a server or a user, in SSH wire format (RFC 4253, section 6.6).
package struct SSHPublicKey: Sendable, Hashable {
    /// The key's type, such as `ssh-ed25519`.
    package let type: String
    /// The whole key in wire format.
    package let blob: [UInt8]

    /// Creates a key from its bytes in SSH wire format.
    ///
    /// - Returns: nil if the bytes do not begin with a key type.
    package init?(blob: [UInt8]) {
        var reader = SSHWireReader(blob)
        guard let name = reader.string(), !name.isEmpty else { return nil }
        self.type = String(decoding: name, as: UTF8.self)
        self.blob = blob
    }

    init?(base64: some StringProtocol) {
        guard let data = Data(base64Encoded: String(base64)) else { return nil }
        self.init(blob: [UInt8](data))
    }

    /// `SHA256:` and the unpadded base64 digest, as OpenSSH prints it.
    package var fingerprint: String {
        let digest = Data(SHA256.digest(of: blob)).base64EncodedString()
        return "SHA256:" + digest.prefix { $0 != "=" }
    }

    /// The key in the format of `known_hosts` and `authorized_keys`: the key type, then the key in base64.
    package var text: String { "\(type) \(Data(blob).base64EncodedString())" }
}

/// Reads the length-prefixed fields of SSH's wire format (RFC 4251, section 5).
struct SSHWireReader {
    private var rest: ArraySlice<UInt8>

    init(_ bytes: some Sequence<UInt8>) { rest = ArraySlice(Array(bytes)) }

    mutating func uint32() -> Int? {
        guard rest.count >= 4 else { return nil }
        let value = rest.prefix(4).reduce(0) { $0 << 8 | Int($1) }
        rest = rest.dropFirst(4)
        return value
    }

    mutating func string() -> [UInt8]? {
        guard let length = uint32(), rest.count >= length else { return nil }
        defer { rest = rest.dropFirst(length) }
        return Array(rest.prefix(length))
    }

    /// Encodes bytes as an SSH string, with their length in front.
    static func encodeString(_ bytes: [UInt8]) -> [UInt8] {
        withUnsafeBytes(of: UInt32(bytes.count).bigEndian) { Array($0) } + bytes
    }

    /// Encodes a non-negative big-endian number as an `mpint`. Adds a leading zero if the high bit is set.
    static func encodeMPInt(_ digits: [UInt8]) -> [UInt8] {
        encodeString((digits.first ?? 0) & 0x80 != 0 ? [0] + digits : digits)
    }

    mutating func skip(count: Int) -> Bool {
        guard rest.count >= count else { return false }
        rest = rest.dropFirst(count)
        return true
    }

    mutating func skip(prefix: [UInt8]) -> Bool {
        guard rest.starts(with: prefix) else { return false }
        rest = rest.dropFirst(prefix.count)
        return true
    }
}
