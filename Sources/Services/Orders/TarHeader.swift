import Foundation
import Support

/// The header of a file in a tar archive (POSIX.1-1988, `ustar`), with only the fields that Evenkeel's archives need.
struct TarHeader {
    var name: String
    /// The file's size in bytes.
    var size: Int

    /// The tar block size. A header is one block, and files are padded to whole blocks.
    static let size = 512
    /// Larger sizes are rejected, so that arithmetic on them cannot overflow.
    private static let maxFileBytes = 1 << 50

    init(name: String, size: Int) { (self.name, self.size) = (name, size) }

    /// Reads the next header from a tar archive. Returns nil at the end of the archive, and for an entry that is not a
    /// regular file.
    init?(reading input: FileHandle) {
        guard let block = tryOrLog({ try input.read(upToCount: Self.size) }), block.count == Self.size else {
            return nil
        }
        self.init(Array(block))
    }

    init?(_ block: [UInt8]) {
        guard block.count == Self.size, Array(block[257..<262]) == Array("ustar".utf8),
            block[156] == UInt8(ascii: "0") || block[156] == 0, Self.number(block[148..<156]) == Self.checksum(block),
            let size = Self.number(block[124..<136]), (0...Self.maxFileBytes).contains(size)
        else { return nil }
        self.init(name: String(decoding: block[..<100].prefix { $0 != 0 }, as: UTF8.self), size: size)
    }

    var bytes: Data {
        var block = [UInt8](repeating: 0, count: Self.size)
        func put(_ text: String, at offset: Int) {
            block.replaceSubrange(offset..<offset + text.utf8.count, with: text.utf8)
        }
        put(name, at: 0)
        put("0000644", at: 100)
        for offset in [108, 116] { put("0000000", at: offset) }
        put(Self.octal(0, 11), at: 136)
        put("0", at: 156)
        put("ustar\u{0}00", at: 257)
        if size < 1 << 33 {
            put(Self.octal(size, 11), at: 124)
        } else {
            // Sizes of 8 GiB or more use the GNU tar format: a binary number, with the highest bit of the field set.
            for index in 0..<8 { block[135 - index] = UInt8(truncatingIfNeeded: size >> (8 * index)) }
            block[124] = 0x80
        }
        put(Self.octal(Self.checksum(block), 6) + "\u{0} ", at: 148)
        return Data(block)
    }

    /// The zero bytes that complete a file's last block.
    static func padding(after count: Int) -> Data { Data(count: (size - count % size) % size) }

    static func padded(_ data: Data) -> Data { data + padding(after: data.count) }

    /// The sum of all bytes of the header, with the checksum field counted as spaces.
    private static func checksum(_ block: [UInt8]) -> Int {
        block.indices.reduce(0) { $0 + ((148..<156).contains($1) ? 32 : Int(block[$1])) }
    }

    private static func octal(_ number: Int, _ digits: Int) -> String {
        let text = String(number, radix: 8)
        return String(repeating: "0", count: digits - text.count) + text
    }

    private static func number(_ field: ArraySlice<UInt8>) -> Int? {
        if field.first == 0x80 {
            // Reject a number that does not fit into a non-negative `Int`.
            guard field.dropFirst().prefix(3).allSatisfy({ $0 == 0 }), field.suffix(8).first.map({ $0 < 0x80 }) == true
            else { return nil }
            return field.suffix(8).reduce(0) { $0 << 8 | Int($1) }
        }
        let digits = field.drop { $0 == 32 }.prefix { $0 != 0 && $0 != 32 }
        return Int(String(decoding: digits, as: UTF8.self), radix: 8)
    }
}
