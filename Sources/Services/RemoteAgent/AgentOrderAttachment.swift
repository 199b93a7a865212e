import Foundation
import LibCrypto
import Support

/// A file that an order speaks of, known by its digest wherever it lies.
package struct AgentOrderAttachment: Hashable, Sendable, Codable {
    /// As the plan names it: the whole path, or one that is seen from the playbook's folder.
    package var path: String
    /// Lower-case hexadecimal digits.
    package var sha256: String
    package var bytes: Int

    package init(path: String, sha256: String, bytes: Int) {
        (self.path, self.sha256, self.bytes) = (path, sha256, bytes)
    }

    /// Reads the whole file.
    ///
    /// - Parameters:
    ///   - path: as the plan names it.
    ///   - place: where it lies on this machine.
    package init(path: String, at localPath: String) throws {
        guard let input = FileHandle(forReadingAtPath: localPath) else {
            throw UserError("\(localPath): cannot be read: the order needs it")
        }
        defer { tryOrLog { try input.close() } }
        var hash = SHA256()
        var size = 0
        while let chunk = try input.read(upToCount: Self.chunkSize), !chunk.isEmpty {
            chunk.withUnsafeBytes { hash.update($0) }
            size += chunk.count
        }
        self.init(path: path, sha256: hash.finish().hexadecimal, bytes: size)
    }

    static let chunkSize = 1 << 20

    /// Whether it can lead nowhere but where it should.
    var isValid: Bool {
        let isDigest = sha256.utf8.count == 64 && sha256.allSatisfy { $0.isHexDigit && !$0.isUppercase }
        return isDigest && bytes >= 0 && !path.isEmpty && !path.split(separator: "/").contains("..")
    }

    /// Whether this very file lies there.
    func matchesFile(at localPath: String) -> Bool {
        let size = tryOrLog { try FileManager.default.attributesOfItem(atPath: localPath) }?[.size] as? Int
        return size == bytes && tryOrLog { try AgentOrderAttachment(path: path, at: localPath) } == self
    }
}
