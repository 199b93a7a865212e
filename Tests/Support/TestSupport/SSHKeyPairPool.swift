import Foundation

/// Pairs of SSH keys for the servers and people of tests, made by `ssh-keygen`.
///
/// A process makes few of them and hands them out in turn: making one takes longer than many a test. Those that are handed out
/// one after another differ.
package actor SSHKeyPairPool {
    package static let shared = SSHKeyPairPool()

    package struct KeyGenerationError: Error {
        package let type: String
    }

    private struct KeyOptions: Hashable {
        var type: String
        var passphrase: String
    }

    /// Two servers with three keys each have none in common.
    private static let poolSize = 6
    private var pairs: [KeyOptions: [(secret: Data, open: Data)]] = [:]
    private var turns: [KeyOptions: Int] = [:]

    /// Writes the secret key to a file that only its owner reads, and the public one to that with `.pub`.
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
        // The shortest RSA keys that everybody still takes are made soonest.
        let length = type == "rsa" ? ["-b", "2048"] : []
        let arguments = ["-q", "-t", type] + length + ["-N", passphrase, "-C", "test", "-f", path]
        guard await (try ChildProcess("/usr/bin/ssh-keygen", arguments)).end() == 0 else {
            throw KeyGenerationError(type: type)
        }
        let pair = try (Data(contentsOf: URL(filePath: path)), Data(contentsOf: URL(filePath: path + ".pub")))
        if pairs[kind, default: []].count < Self.poolSize { pairs[kind, default: []].append(pair) }
    }
}
