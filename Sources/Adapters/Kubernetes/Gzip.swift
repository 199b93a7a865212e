import CZlib
package import Support

/// Compresses and decompresses the gzip format (RFC 1952) with zlib.
package enum Gzip {
    /// The first two bytes of every gzip file.
    package static let magicBytes: [UInt8] = [0x1F, 0x8B]

    package struct ZlibError: Error {}

    /// The `windowBits` argument for zlib: 15 selects the largest compression window, and adding 16 selects the gzip
    /// format (`zlib.h`).
    private static let windowBits: Int32 = 15 + 16
    /// The maximum decompressed size in bytes. No data that Evenkeel stores is larger.
    private static let maxBytes = 1 << 26

    /// Compresses the bytes in the gzip format.
    ///
    /// - Parameter level: from 1 (fastest, for data that is written often) to 9 (smallest).
    static func compress(_ bytes: [UInt8], level: Int32 = 1) throws -> [UInt8] {
        var stream = z_stream()
        let size = Int32(MemoryLayout<z_stream>.size)
        let begun = deflateInit2_(&stream, level, Z_DEFLATED, windowBits, 8, Z_DEFAULT_STRATEGY, ZLIB_VERSION, size)
        guard begun == Z_OK else { throw ZlibError() }
        defer { deflateEnd(&stream) }
        let capacity = Int(deflateBound(&stream, uLong(bytes.count)))
        return try run(&stream, bytes, capacity) { deflate($0, Z_FINISH) }
    }

    static func decompress(_ bytes: [UInt8]) throws -> [UInt8] {
        // The last four bytes contain the uncompressed length.
        let length = bytes.suffix(4).reversed().reduce(0) { $0 << 8 | Int($1) }
        guard bytes.count >= 18, length <= maxBytes else { throw ZlibError() }
        var stream = z_stream()
        guard inflateInit2_(&stream, windowBits, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size)) == Z_OK else {
            throw ZlibError()
        }
        defer { inflateEnd(&stream) }
        // Add one byte, because zlib rejects an empty output buffer.
        return try run(&stream, bytes, length + 1) { CZlib.inflate($0, Z_FINISH) }
    }

    /// Decompresses a file. It can consist of several gzip streams in a row. Parallel compressors write such files.
    ///
    /// - Parameter checkStart: gets the first decompressed bytes, and throws to refuse the file early.
    /// - Throws: `ZlibError`, or `InputSizeLimit.ExceededError`.
    package static func decompressFile(
        _ bytes: UnsafeRawBufferPointer,
        limit: InputSizeLimit = .largeFile(memoryFactor: 1),
        checkStart: (UnsafeRawBufferPointer) throws -> Void = { _ in }
    ) throws -> [UInt8] {
        // The last four bytes give the size of the last stream. Anything longer is only counted at first, so that a
        // file beyond the limit takes no memory.
        let stated = bytes.suffix(4).reversed().reduce(0) { $0 << 8 | Int($1) }
        let expected = limit.allows(stated) ? stated : 0
        var text: [UInt8] = []
        var size = 0
        try forEachChunk(of: bytes) { chunk in
            if size == 0 {
                try checkStart(chunk)
                text.reserveCapacity(expected)
            }
            size += chunk.count
            if size <= expected { return text.append(contentsOf: chunk) }
            text = []
            try limit.check(size)
        }
        if size <= expected { return text }
        text.reserveCapacity(size)
        try forEachChunk(of: bytes) { text.append(contentsOf: $0) }
        return text
    }

    private static func forEachChunk(
        of bytes: UnsafeRawBufferPointer,
        _ body: (UnsafeRawBufferPointer) throws -> Void
    ) throws {
        var stream = z_stream()
        guard inflateInit2_(&stream, windowBits, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size)) == Z_OK else {
            throw ZlibError()
        }
        defer { inflateEnd(&stream) }
        var chunk = [UInt8](repeating: 0, count: 1 << 18)
        var rest = bytes[...]
        while true {
            let part = UnsafeRawBufferPointer(rebasing: rest.prefix(1 << 30))
            stream.next_in = UnsafeMutablePointer(mutating: part.bindMemory(to: UInt8.self).baseAddress)
            stream.avail_in = uInt(part.count)
            let state = chunk.withUnsafeMutableBufferPointer { capacity in
                stream.next_out = capacity.baseAddress
                stream.avail_out = uInt(capacity.count)
                return CZlib.inflate(&stream, Z_NO_FLUSH)
            }
            let unused = Int(stream.avail_out)
            try chunk.withUnsafeBytes { try body(UnsafeRawBufferPointer(rebasing: $0.dropLast(unused))) }
            rest = rest.dropFirst(part.count - Int(stream.avail_in))
            if state == Z_STREAM_END {
                guard rest.starts(with: magicBytes) else { return }
                inflateReset(&stream)
            } else if state != Z_OK {
                throw ZlibError()
            }
        }
    }

    /// Decompresses raw deflate data, without gzip's header and trailer, as in a zip archive.
    static func inflate(_ bytes: UnsafeRawBufferPointer, size: Int) throws -> [UInt8] {
        var stream = z_stream()
        guard inflateInit2_(&stream, -15, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size)) == Z_OK else {
            throw ZlibError()
        }
        defer { inflateEnd(&stream) }
        return try run(&stream, Array(bytes), size + 1) { CZlib.inflate($0, Z_FINISH) }
    }

    /// Runs zlib in a single call, with an output buffer of `capacity` bytes.
    private static func run(
        _ stream: inout z_stream,
        _ bytes: [UInt8],
        _ capacity: Int,
        _ work: (UnsafeMutablePointer<z_stream>) -> Int32
    ) throws -> [UInt8] {
        var input = bytes
        return try input.withUnsafeMutableBufferPointer { input in
            try [UInt8](unsafeUninitializedCapacity: capacity) { output, count in
                stream.next_in = input.baseAddress
                stream.avail_in = uInt(input.count)
                stream.next_out = output.baseAddress
                stream.avail_out = uInt(capacity)
                guard work(&stream) == Z_STREAM_END else { throw ZlibError() }
                count = capacity - Int(stream.avail_out)
            }
        }
    }
}
