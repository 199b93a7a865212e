import Foundation
import Kubernetes

/// Decompresses a file that might be gzipped, as snapshots often are.
enum GzipFileDecompressor {
    /// Returns the decompressed bytes of gzip data. Other data is returned unchanged.
    static func decompressed(_ data: Data) throws -> [UInt8] {
        data.starts(with: Gzip.magicBytes) ? try data.withUnsafeBytes(Gzip.decompressFile) : Array(data)
    }
}
