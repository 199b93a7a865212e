import Foundation
import Kubernetes
import Support

/// Decompresses a file that might be gzipped, as snapshots often are.
enum GzipFileDecompressor {
    /// Returns the decompressed bytes of gzip data. Other data is returned unchanged.
    ///
    /// - Throws: ``UserError`` if the data is damaged, too large, or no text.
    static func decompressed(_ data: Data, of file: String) throws -> [UInt8] {
        guard data.starts(with: Gzip.magicBytes) else { return Array(data) }
        do {
            return try data.withUnsafeBytes { bytes in
                try Gzip.decompressFile(bytes, limit: .largeFile(memoryFactor: 4)) { start in
                    if start.contains(0) { throw UserError("\(file) is not a text file: check the path") }
                }
            }
        } catch let error as InputSizeLimit.ExceededError {
            throw UserError("\(file): \(error)")
        } catch is Gzip.ZlibError {
            throw UserError("\(file) contains truncated or invalid gzip data; copy the file again")
        }
    }
}
