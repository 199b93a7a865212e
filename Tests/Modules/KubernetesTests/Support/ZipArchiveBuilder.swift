@testable import Kubernetes

/// Builds zip archives as other programs do.
enum ZipArchiveBuilder {
    /// - Parameter isPacked: true to compress with deflate, false to store the files uncompressed.
    static func zip(_ files: [(name: String, bytes: [UInt8])], isPacked: Bool = true) throws -> [UInt8] {
        var archive: [UInt8] = []
        var directory: [UInt8] = []
        for file in files {
            // Remove the gzip header and trailer to get the raw deflate data.
            let content = isPacked ? Array(try Gzip.compress(file.bytes).dropFirst(10).dropLast(8)) : file.bytes
            let method = isPacked ? 8 : 0
            let sizes = [(content.count, 4), (file.bytes.count, 4), (file.name.utf8.count, 2)]
            let facts = numbers([(method, 2), (0, 8)]) + numbers(sizes)
            directory += numbers([(0x0201_4B50, 4), (20, 2), (20, 2), (0, 2)])
            directory += facts
            directory += numbers([(0, 12), (archive.count, 4)])
            directory += Array(file.name.utf8)
            archive += numbers([(0x0403_4B50, 4), (20, 2), (0, 2)])
            archive += facts
            archive += numbers([(0, 2)])
            archive += Array(file.name.utf8)
            archive += content
        }
        let start = archive.count
        archive += directory
        archive += numbers([(0x0605_4B50, 4), (0, 4), (files.count, 2), (files.count, 2), (directory.count, 4)])
        archive += numbers([(start, 4), (0, 2)])
        return archive
    }

    /// Encodes the numbers as little-endian bytes.
    private static func numbers(_ values: [(value: Int, size: Int)]) -> [UInt8] {
        values.flatMap { value, size in (0..<size).map { $0 < 8 ? UInt8(truncatingIfNeeded: value >> (8 * $0)) : 0 } }
    }
}
