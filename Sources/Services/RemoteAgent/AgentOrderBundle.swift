package import Foundation
import LibCrypto
import Support

/// An order with its files, as one file to carry: a tar archive with `order` first, then `files/DIGEST`.
///
/// Only such archives are read. Links, folders and other names have no meaning here, so that nothing can lead elsewhere.
package struct AgentOrderBundle: Sendable {
    package let path: String
    /// A copy that is of no use once the files are out of it, or once it turns out to be a wrong one.
    var isTemporaryCopy = false

    package init(path: String) { self.path = path }

    private static let orderEntryName = "order"
    private static func name(of file: AgentOrderAttachment) -> String { "files/\(file.sha256)" }

    // MARK: Writing

    /// Puts an order and its files together.
    ///
    /// - Parameter places: where each file lies on this machine.
    /// - Throws: ``Ports/Objection`` for a file that is not the one that was signed.
    package func write(_ order: Data, _ places: [(file: AgentOrderAttachment, place: String)]) throws {
        let unwritable = UserError("\(path): cannot be written: name another --file")
        guard let place = UserOutputFile(path).resolvedPath else { throw unwritable }
        let draft = place + ".part"
        guard FileManager.default.createFile(atPath: draft, contents: nil),
            let output = FileHandle(forWritingAtPath: draft)
        else { throw unwritable }
        defer { tryOrLog { try FileManager.default.removeItem(atPath: draft) } }
        try output.write(
            contentsOf: TarHeader(name: Self.orderEntryName, size: order.count).bytes + TarHeader.padded(order)
        )
        var written: Set<String> = []
        for (file, place) in places where written.insert(file.sha256).inserted {
            try output.write(contentsOf: TarHeader(name: Self.name(of: file), size: file.bytes).bytes)
            guard let input = FileHandle(forReadingAtPath: place), try copy(file, from: input, to: output) else {
                throw UserError("\(place): has changed since the order was made: make the order again, and sign it")
            }
            try output.write(contentsOf: TarHeader.padding(after: file.bytes))
        }
        // Two empty blocks end an archive.
        try output.write(contentsOf: Data(count: 2 * TarHeader.size))
        try output.synchronize()
        try output.close()
        guard rename(draft, place) == 0 else { throw unwritable }
    }

    // MARK: Reading

    /// The order's own bytes. Nothing of the files is looked at.
    func orderText() throws(AgentOrderRejectedError) -> Data {
        guard let input = FileHandle(forReadingAtPath: path) else { throw AgentOrderRejectedError("cannot be read") }
        defer { tryOrLog { try input.close() } }
        guard let header = TarHeader(reading: input), header.name == Self.orderEntryName,
            header.size <= AgentOrderFile.maxBytes,
            let text = tryOrLog({ try input.read(upToCount: header.size) }), text.count == header.size
        else { throw AgentOrderRejectedError("is no bundle of Evenkeel, or not a whole one") }
        return text
    }

    /// Takes the files out. What is in its place already is not read again, and a wrong or broken file never gets there.
    ///
    /// - Parameter places: where each file belongs.
    func unpack(_ places: [(file: AgentOrderAttachment, place: String)]) throws {
        defer { if isTemporaryCopy { tryOrLog { try FileManager.default.removeItem(atPath: path) } } }
        let missing = places.filter { !$0.file.matchesFile(at: $0.place) }
        if missing.isEmpty { return }
        guard let input = FileHandle(forReadingAtPath: path) else {
            throw AgentOrderRejectedError("cannot be read", isTemporary: true)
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
            throw AgentOrderRejectedError("lacks \(file.path)", isTemporary: true)
        }
    }

    private func extract(_ file: AgentOrderAttachment, from input: FileHandle, to places: [String]) throws {
        for place in places {
            let start = try input.offset()
            let folder = URL(fileURLWithPath: place).deletingLastPathComponent().path
            try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
            let draft = place + ".part"
            guard FileManager.default.createFile(atPath: draft, contents: nil),
                let output = FileHandle(forWritingAtPath: draft)
            else { throw UserError("\(draft): cannot be written") }
            let matchesDigest = try copy(file, from: input, to: output)
            try output.synchronize()
            try output.close()
            guard matchesDigest, rename(draft, place) == 0 else {
                tryOrLog { try FileManager.default.removeItem(atPath: draft) }
                throw Self.wrongFileError(file)
            }
            try input.seek(toOffset: start)
        }
    }

    private static func wrongFileError(_ file: AgentOrderAttachment) -> AgentOrderRejectedError {
        AgentOrderRejectedError("its file \(file.path) is not the one that was signed", isTemporary: true)
    }

    /// - Returns: whether it was the file that was meant.
    private func copy(_ file: AgentOrderAttachment, from input: FileHandle, to output: FileHandle) throws -> Bool {
        var hash = SHA256()
        var remaining = file.bytes
        while remaining > 0, let chunk = try input.read(upToCount: min(remaining, AgentOrderAttachment.chunkSize)),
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
