import Foundation
import LibCrypto

/// What a login to a server needs.
enum SSHLoginMethod: String, Sendable {
    case library, program
    /// The `ssh` program, and answers of the user.
    case questions
}

/// Remembers between commands which servers libssh2 cannot log in to. Since OpenSSH 9.8, each attempt that ends without
/// a login counts towards a ban of the client's address (`PerSourcePenalties`).
struct SSHLoginMethodFiles: Sendable {
    let folder: String

    func method(of path: [SSHEndpoint]) -> SSHLoginMethod? {
        FileManager.default.contents(atPath: file(of: path)).flatMap {
            SSHLoginMethod(rawValue: String(decoding: $0, as: UTF8.self))
        }
    }

    func record(_ method: SSHLoginMethod, of path: [SSHEndpoint]) {
        if method == .library || self.method(of: path) == method { return }
        _ = tryOrLog {
            try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
            try Data(method.rawValue.utf8).write(to: URL(filePath: file(of: path)), options: .atomic)
        }
    }

    private func file(of path: [SSHEndpoint]) -> String {
        "\(folder)/\(SHA1.digest(of: Array("\(path)".utf8)).hexadecimal)"
    }
}
