import Foundation
import Kubernetes

/// A file that people may have packed with gzip, as they pack snapshots.
enum OptionalGzip {
    /// The bytes as they were before; those of any other file stay as they are.
    static func decompressed(_ data: Data) throws -> [UInt8] {
        data.starts(with: Gzip.magicBytes) ? try data.withUnsafeBytes(Gzip.decompressFile) : Array(data)
    }
}
