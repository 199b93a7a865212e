import CZlib
import Support

/// Reads zip archives (PKWARE's APPNOTE.TXT), as Windows, browsers and support portals create them.
enum ZipArchive {
    enum ReadError: Error {
        /// The archive is truncated or inconsistent.
        case damaged
        /// The archive has a password, uses ZIP64, or uses a compression method other than deflate.
        case unsupported
    }

    /// Calls `body` with the name and the bytes of each file for which `isWanted` is true.
    static func forEachFile(
        in bytes: UnsafeRawBufferPointer,
        where isWanted: (String) -> Bool,
        _ body: (String, UnsafeRawBufferPointer) throws -> Void
    ) throws {
        var (count, offset) = try directory(of: bytes)
        while count > 0 {
            let entry = try DirectoryEntry(bytes, at: offset)
            if isWanted(entry.name) { try entry.withContent(bytes) { try body(entry.name, $0) } }
            offset = entry.nextEntryOffset
            count -= 1
        }
    }

    /// Reads the number of entries and the offset of the central directory from the archive's end record. The record is
    /// not always at the very end, because a comment can follow it.
    private static func directory(of bytes: UnsafeRawBufferPointer) throws -> (count: Int, offset: Int) {
        let first = max(0, bytes.count - 22 - 65_535)
        for position in stride(from: bytes.count - 22, through: first, by: -1)
        where bytes.number(at: position, bytes: 4) == 0x0605_4B50 {
            guard let count = bytes.number(at: position + 10, bytes: 2),
                let start = bytes.number(at: position + 16, bytes: 4)
            else { break }
            // If the entry count or the offset has its maximum value, the archive uses ZIP64, which is not supported.
            if count == 0xFFFF || start == 0xFFFF_FFFF { throw ReadError.unsupported }
            return (count, start)
        }
        throw ReadError.damaged
    }

    /// A file's entry in the central directory.
    private struct DirectoryEntry {
        var name: String
        var nextEntryOffset: Int
        private var isEncrypted: Bool
        private var method: Int
        private var packedSize: Int
        private var size: Int
        private var header: Int

        init(_ bytes: UnsafeRawBufferPointer, at offset: Int) throws {
            func number(_ position: Int, _ count: Int) throws -> Int {
                guard let number = bytes.number(at: offset + position, bytes: count) else { throw ReadError.damaged }
                return number
            }
            guard try number(0, 4) == 0x0201_4B50 else { throw ReadError.damaged }
            isEncrypted = try number(8, 2) & 1 != 0
            (method, packedSize, size) = (try number(10, 2), try number(20, 4), try number(24, 4))
            header = try number(42, 4)
            let nameEnd = offset + 46 + (try number(28, 2))
            nextEntryOffset = nameEnd + (try number(30, 2)) + (try number(32, 2))
            guard nextEntryOffset <= bytes.count else { throw ReadError.damaged }
            name = String(decoding: bytes[offset + 46..<nameEnd], as: UTF8.self)
        }

        func withContent(_ bytes: UnsafeRawBufferPointer, _ body: (UnsafeRawBufferPointer) throws -> Void) throws {
            if isEncrypted || ![0, 8].contains(method) || size == 0xFFFF_FFFF { throw ReadError.unsupported }
            guard let nameSize = bytes.number(at: header + 26, bytes: 2),
                let moreSize = bytes.number(at: header + 28, bytes: 2)
            else { throw ReadError.damaged }
            let start = header + 30 + nameSize + moreSize
            guard start + packedSize <= bytes.count else { throw ReadError.damaged }
            let packed = UnsafeRawBufferPointer(rebasing: bytes[start..<start + packedSize])
            if method == 0 { return try body(packed) }
            // `inflate` copies the packed bytes twice.
            try InputSizeLimit.largeFile(memoryFactor: 1).check(size + 2 * packedSize)
            guard let content = tryOrLog({ try Gzip.inflate(packed, size: size) }) else { throw ReadError.damaged }
            try content.withUnsafeBytes(body)
        }
    }
}

extension UnsafeRawBufferPointer {
    /// Reads a little-endian integer. Nil if it is beyond the end of the buffer.
    fileprivate func number(at offset: Int, bytes size: Int) -> Int? {
        guard offset >= 0, offset + size <= count else { return nil }
        return (0..<size).reduce(0) { $0 | Int(self[offset + $1]) << (8 * $1) }
    }
}
