/// Reads tar archives: POSIX `ustar`, with the long names of GNU tar and pax.
enum TarArchive {
    /// The archive is truncated, or is not a tar archive.
    struct MalformedArchiveError: Error {}

    private static let block = 512

    /// Calls `body` with the name and the bytes of each file for which `isWanted` is true.
    static func forEachFile(
        in bytes: UnsafeRawBufferPointer,
        where isWanted: (String) -> Bool,
        _ body: (String, UnsafeRawBufferPointer) throws -> Void
    ) throws {
        var offset = 0
        var longName: String?
        while offset + block <= bytes.count, bytes[offset] != 0 {
            let header = bytes[offset..<offset + block]
            let start = offset + block
            guard let size = number(header.dropFirst(124).prefix(12)), size <= bytes.count - start else {
                throw MalformedArchiveError()
            }
            let content = UnsafeRawBufferPointer(rebasing: bytes[start..<start + size])
            switch header[offset + 156] {
            case 0, UInt8(ascii: "0"):
                let name = longName ?? name(in: header)
                if isWanted(name) { try body(name, content) }
                longName = nil
            case UInt8(ascii: "L"): longName = text(content[...])
            case UInt8(ascii: "x"): longName = path(in: content)
            default: longName = nil
            }
            offset = start + (size + block - 1) / block * block
        }
    }

    private static func name(in header: Slice<UnsafeRawBufferPointer>) -> String {
        let folder = text(header.dropFirst(345).prefix(155))
        let name = text(header.prefix(100))
        return folder.isEmpty ? name : folder + "/" + name
    }

    /// Reads a NUL-terminated string.
    private static func text(_ field: Slice<UnsafeRawBufferPointer>) -> String {
        String(decoding: field.prefix { $0 != 0 }, as: UTF8.self)
    }

    /// Reads an octal number that ends with a space or a NUL.
    private static func number(_ field: Slice<UnsafeRawBufferPointer>) -> Int? {
        let digits = field.drop { $0 == UInt8(ascii: " ") }.prefix { $0 > UInt8(ascii: " ") }
        return Int(String(decoding: digits, as: UTF8.self), radix: 8).flatMap { $0 < 0 ? nil : $0 }
    }

    /// Reads the path from pax records such as `27 path=a/long/name.json`.
    private static func path(in records: UnsafeRawBufferPointer) -> String? {
        let lines = String(decoding: records, as: UTF8.self).split(separator: "\n")
        return lines.lazy.compactMap { line in
            line.firstRange(of: " path=").map { String(line[$0.upperBound...]) }
        }.first
    }
}
