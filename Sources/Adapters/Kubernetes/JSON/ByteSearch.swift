import Foundation

/// Fast byte searches that process eight bytes at a time, as one 64-bit word.
extension UnsafeBufferPointer<UInt8> {
    private static var wordSize: Int { 8 }
    /// The number of bytes per `memcmp` call. A block that differs is then searched word by word.
    private static var blockSize: Int { 128 }
    private static var lowBits: UInt64 { 0x0101_0101_0101_0101 }
    private static var highBits: UInt64 { 0x8080_8080_8080_8080 }

    /// Finds the closing quotation mark of the string that begins at `start`. `end` is nil if there is none.
    @inline(__always)
    func endOfString(from start: Int) -> (end: Int?, hasEscapes: Bool) {
        var index = start
        while index <= count - Self.wordSize {
            let word = word(at: index)
            let hits =
                Self.matchMask(of: UInt8(ascii: "\""), in: word) | Self.matchMask(of: UInt8(ascii: "\\"), in: word)
            if hits != 0 {
                index += hits.trailingZeroBitCount / 8
                return self[index] == UInt8(ascii: "\"") ? (index, false) : (endOfEscapedString(from: index), true)
            }
            index += Self.wordSize
        }
        return endOfShortString(from: index)
    }

    private func endOfShortString(from start: Int) -> (end: Int?, hasEscapes: Bool) {
        for index in start..<Swift.max(start, count) {
            if self[index] == UInt8(ascii: "\"") { return (index, false) }
            if self[index] == UInt8(ascii: "\\") { return (endOfEscapedString(from: index), true) }
        }
        return (nil, false)
    }

    private func endOfEscapedString(from start: Int) -> Int? {
        var index = start
        while index < count {
            if self[index] == UInt8(ascii: "\"") { return index }
            index += self[index] == UInt8(ascii: "\\") ? 2 : 1
        }
        return nil
    }

    /// The index of the first byte at or after `start` that is not white space.
    func endOfSpace(from start: Int) -> Int {
        var index = start
        while index <= count - Self.wordSize {
            let word = word(at: index)
            let others = ((word & ~Self.highBits) &+ (0x7F - 0x20) &* Self.lowBits | word) & Self.highBits
            if others != 0 { return index + others.trailingZeroBitCount / 8 }
            index += Self.wordSize
        }
        while index < count, self[index] <= 0x20 { index += 1 }
        return index
    }

    /// The index of the first byte at or after `start` that is not a space. Unlike `endOfSpace`, it stays in the line.
    @inline(__always)
    func endOfBlanks(from start: Int) -> Int {
        var index = start
        while index <= count - Self.wordSize {
            let others = word(at: index) ^ (0x20 &* Self.lowBits)
            if others != 0 { return index + others.trailingZeroBitCount / 8 }
            index += Self.wordSize
        }
        while index < count, self[index] == 0x20 { index += 1 }
        return index
    }

    /// The index of the first byte at or after `start` that is not printable ASCII, or is one of `"#':\`.
    @inline(__always)
    func endOfOrdinaryYAMLText(from start: Int) -> Int {
        var index = start
        while index <= count - Self.wordSize {
            let hits = Self.specialYAMLBytes(in: word(at: index))
            if hits != 0 { return index + hits.trailingZeroBitCount / 8 }
            index += Self.wordSize
        }
        while index < count, Self.specialYAMLBytes(in: UInt64(self[index])) & 0x80 == 0 { index += 1 }
        return index
    }

    /// Marks the first byte at which `endOfOrdinaryYAMLText` stops, in the same way as `matchMask`.
    @inline(__always)
    private static func specialYAMLBytes(in word: UInt64) -> UInt64 {
        let unprintable = ((word &- 0x20 &* lowBits) | (word &+ lowBits) | word) & highBits
        let quotes = matchMask(of: UInt8(ascii: "\""), in: word) | matchMask(of: UInt8(ascii: "'"), in: word)
        let marks = matchMask(of: UInt8(ascii: "#"), in: word) | matchMask(of: UInt8(ascii: ":"), in: word)
        return unprintable | quotes | marks | matchMask(of: UInt8(ascii: "\\"), in: word)
    }

    /// Compares the bytes that start at the offsets `one` and `other`. Returns the length of their common prefix, at
    /// most `limit`.
    func commonPrefixLength(_ one: Int, _ other: Int, upTo limit: Int) -> Int {
        guard let baseAddress else { return 0 }
        let limit = Swift.min(limit, count - Swift.max(one, other))
        let (first, second) = (UnsafeRawPointer(baseAddress + one), UnsafeRawPointer(baseAddress + other))
        var length = 0
        while length <= limit - Self.blockSize, memcmp(first + length, second + length, Self.blockSize) == 0 {
            length += Self.blockSize
        }
        while length <= limit - Self.wordSize {
            let word = first.loadUnaligned(fromByteOffset: length, as: UInt64.self)
            let difference = word ^ second.loadUnaligned(fromByteOffset: length, as: UInt64.self)
            if difference != 0 { return length + UInt64(littleEndian: difference).trailingZeroBitCount / 8 }
            length += Self.wordSize
        }
        while length < limit, self[one + length] == self[other + length] { length += 1 }
        return length
    }

    var isASCII: Bool {
        var (index, all) = (0, UInt64(0))
        while index <= count - Self.wordSize {
            all |= word(at: index)
            index += Self.wordSize
        }
        while index < count {
            all |= UInt64(self[index])
            index += 1
        }
        return all & Self.highBits == 0
    }

    /// Loads eight bytes as a little-endian word: the first byte is the lowest.
    @inline(__always)
    private func word(at index: Int) -> UInt64 {
        guard let baseAddress else { return 0 }
        return UInt64(littleEndian: UnsafeRawPointer(baseAddress).loadUnaligned(fromByteOffset: index, as: UInt64.self))
    }

    /// Sets the high bit of the first byte in `word` that equals `byte`. Later bytes might be marked by mistake.
    @inline(__always)
    private static func matchMask(of byte: UInt8, in word: UInt64) -> UInt64 {
        let difference = word ^ (UInt64(byte) &* lowBits)
        return (difference &- lowBits) & ~difference & highBits
    }

    /// A fast hash that can collide. Callers must also compare the bytes.
    var quickHash: UInt64 {
        var hash = UInt64(truncatingIfNeeded: count) &* 0x9E37_79B9_7F4A_7C15
        var index = 0
        while index <= count - Self.wordSize {
            hash = Self.mixed(hash, word(at: index))
            index += Self.wordSize
        }
        var rest: UInt64 = 0
        while index < count {
            rest = rest << 8 | UInt64(self[index])
            index += 1
        }
        hash = Self.mixed(hash, rest)
        return hash ^ hash >> 32
    }

    func equals(_ other: Self) -> Bool {
        guard count == other.count, let baseAddress, let otherAddress = other.baseAddress else {
            return isEmpty && other.isEmpty
        }
        return memcmp(baseAddress, otherAddress, count) == 0
    }

    @inline(__always)
    private static func mixed(_ hash: UInt64, _ word: UInt64) -> UInt64 {
        let product = (hash ^ word) &* 0xFF51_AFD7_ED55_8CCD
        return product ^ product >> 29
    }
}
