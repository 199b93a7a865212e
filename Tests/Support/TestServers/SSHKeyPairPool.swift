import Foundation
import TestSupport

/// SSH key pairs for test servers and users, made by `ssh-keygen`.
///
/// Making a key takes longer than many tests, so a process makes only a few and reuses them in turn. Consecutive keys
/// always differ.
package actor SSHKeyPairPool {
    package static let shared = SSHKeyPairPool()

    package struct KeyGenerationError: Error {
        package let type: String
    }

    private struct KeyOptions: Hashable {
        var type: String
        var passphrase: String
    }

    /// With six keys, two servers with three keys each share no key.
    private static let poolSize = 6
    private var pairs: [KeyOptions: [(secret: Data, open: Data)]] = [:]
    private var turns: [KeyOptions: Int] = [:]

    /// Writes the private key to `path`, readable only by its owner, and the public key to `path` plus `.pub`.
    package func write(to path: String, type: String = "ed25519", passphrase: String = "") async throws {
        let kind = KeyOptions(type: type, passphrase: passphrase)
        let turn = turns[kind, default: 0]
        turns[kind] = turn + 1
        let known = pairs[kind] ?? []
        if known.count == Self.poolSize {
            let pair = known[turn % Self.poolSize]
            let mode: [FileAttributeKey: Any] = [.posixPermissions: 0o600]
            guard FileManager.default.createFile(atPath: path, contents: pair.secret, attributes: mode) else {
                throw KeyGenerationError(type: type)
            }
            return try pair.open.write(to: URL(filePath: path + ".pub"))
        }
        // 2048 bits is the shortest RSA length that all servers accept, and the fastest to generate.
        let length = type == "rsa" ? ["-b", "2048"] : []
        let arguments = ["-q", "-t", type] + length + ["-N", passphrase, "-C", "test", "-f", path]
        guard await (try ChildProcess("/usr/bin/ssh-keygen", arguments)).end() == 0 else {
            throw KeyGenerationError(type: type)
        }
        let pair = try (Data(contentsOf: URL(filePath: path)), Data(contentsOf: URL(filePath: path + ".pub")))
        if pairs[kind, default: []].count < Self.poolSize { pairs[kind, default: []].append(pair) }
    }
}
