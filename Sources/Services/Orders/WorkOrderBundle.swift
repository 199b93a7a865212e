import ClusterModel
package import Foundation
import LibCrypto
import Support

/// A tar archive with a signed instruction for the agent, and its attached files.
///
/// The entries are `order`, then `files/DIGEST` for each file. Links and all other entries are ignored, so an archive
/// cannot write to other paths.
package struct WorkOrderBundle: Sendable {
    package let path: String
    /// True if the archive is a temporary local copy. Such a copy is deleted after unpacking, even if unpacking fails.
    var isTemporaryCopy = false

    package init(path: String) { self.path = path }

    private static let orderEntryName = "order"
    private static func name(of file: WorkOrderAttachment) -> String { "files/\(file.sha256)" }

    // MARK: Writing

    /// Writes the signed instruction and its attached files into the archive. Throws if a file has changed since the
    /// signing.
    package func write(_ order: Data, _ localPaths: [(file: WorkOrderAttachment, place: String)]) throws {
        let unwritable = UserError("cannot write \(path): pass a different path to --file")
        guard let localPath = UserSpecifiedOutputFile(path).resolvedPath else { throw unwritable }
        let draft = localPath + ".part"
        guard FileManager.default.createFile(atPath: draft, contents: nil, attributes: [.posixPermissions: 0o600]),
            let output = FileHandle(forWritingAtPath: draft)
        else { throw unwritable }
        defer { tryOrLog { try FileManager.default.removeItem(atPath: draft) } }
        try output.write(
            contentsOf: TarHeader(name: Self.orderEntryName, size: order.count).bytes + TarHeader.padded(order)
        )
        var written: Set<String> = []
        for (file, localPath) in localPaths where written.insert(file.sha256).inserted {
            try output.write(contentsOf: TarHeader(name: Self.name(of: file), size: file.bytes).bytes)
            guard let input = FileHandle(forReadingAtPath: localPath), try copy(file, from: input, to: output) else {
                throw UserError("\(localPath) has changed since the order was created: recreate and sign the order")
            }
            try output.write(contentsOf: TarHeader.padding(after: file.bytes))
        }
        // Two empty blocks end an archive.
        try output.write(contentsOf: Data(count: 2 * TarHeader.size))
        try output.synchronize()
        try output.close()
        guard rename(draft, localPath) == 0 else { throw unwritable }
    }

    // MARK: Reading

    /// Reads only the order (the signed instruction for the agent) from the archive, without checking the other files.
    package func orderText() throws(WorkOrderRejectedError) -> Data {
        guard let input = FileHandle(forReadingAtPath: path) else { throw WorkOrderRejectedError("cannot be read") }
        defer { tryOrLog { try input.close() } }
        guard let header = TarHeader(reading: input), header.name == Self.orderEntryName,
            header.size <= WorkOrderFile.maxBytes,
            let text = tryOrLog({ try input.read(upToCount: header.size) }), text.count == header.size
        else { throw WorkOrderRejectedError("the file is not a complete Evenkeel bundle") }
        return text
    }

    /// Extracts the files that are not yet at their local paths. A file is put in place only if its digest is correct.
    package func unpack(_ localPaths: [(file: WorkOrderAttachment, place: String)]) throws {
        defer { if isTemporaryCopy { tryOrLog { try FileManager.default.removeItem(atPath: path) } } }
        let missing = localPaths.filter { !$0.file.matchesFile(at: $0.place) }
        if missing.isEmpty { return }
        guard let input = FileHandle(forReadingAtPath: path) else {
            throw WorkOrderRejectedError("cannot be read", isTemporary: true)
        }
        defer { tryOrLog { try input.close() } }
        var remaining = Dictionary(grouping: missing) { Self.name(of: $0.file) }
        while !remaining.isEmpty, let header = TarHeader(reading: input) {
            let next = try input.offset() + UInt64(header.size + TarHeader.padding(after: header.size).count)
            if let wanted = remaining.removeValue(forKey: header.name) {
                guard wanted[0].file.bytes == header.size else { throw Self.wrongFileError(wanted[0].file) }
                try extract(wanted[0].file, from: input, to: wanted.map(\.place))
            }
            try input.seek(toOffset: next)
        }
        if let file = remaining.values.first?.first?.file {
            throw WorkOrderRejectedError("is missing \(file.path)", isTemporary: true)
        }
    }

    private func extract(_ file: WorkOrderAttachment, from input: FileHandle, to localPaths: [String]) throws {
        for localPath in localPaths {
            let start = try input.offset()
            let folder = URL(fileURLWithPath: localPath).deletingLastPathComponent().path
            try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
            let draft = localPath + ".part"
            guard FileManager.default.createFile(atPath: draft, contents: nil),
                let output = FileHandle(forWritingAtPath: draft)
            else { throw UserError("cannot write \(draft)") }
            let matchesDigest = try copy(file, from: input, to: output)
            try output.synchronize()
            try output.close()
            guard matchesDigest, rename(draft, localPath) == 0 else {
                tryOrLog { try FileManager.default.removeItem(atPath: draft) }
                throw Self.wrongFileError(file)
            }
            try input.seek(toOffset: start)
        }
    }

    private static func wrongFileError(_ file: WorkOrderAttachment) -> WorkOrderRejectedError {
        WorkOrderRejectedError("the bundled file \(file.path) differs from the one that was signed", isTemporary: true)
    }

    /// Copies one file from `input` to `output`, and computes its digest during the copy.
    ///
    /// - Returns: true if the copied data has the expected size and digest.
    private func copy(_ file: WorkOrderAttachment, from input: FileHandle, to output: FileHandle) throws -> Bool {
        var hash = SHA256()
        var remaining = file.bytes
        while remaining > 0, let chunk = try input.read(upToCount: min(remaining, WorkOrderAttachment.chunkSize)),
            !chunk.isEmpty
        {
            chunk.withUnsafeBytes { hash.update($0) }
            try output.write(contentsOf: chunk)
            remaining -= chunk.count
        }
        let digest = hash.finish().hexadecimal
        return remaining == 0 && digest == file.sha256
    }
}
