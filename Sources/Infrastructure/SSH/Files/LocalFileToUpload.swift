import LibCrypto
import NIOCore
import NIOPosix

/// A local file to upload, with its size and digest. The file is hashed only once for all servers.
package struct LocalFileToUpload: Sendable, Hashable {
    package let path: String
    package let size: UInt64
    /// The SHA-256 digest in lower-case hexadecimal digits.
    package let sha256: String

    /// Reads the whole file once to compute its digest, without blocking an event loop.
    ///
    /// - Throws: ``SSHError/fileUnreadable(path:reason:)``, or `CancellationError`.
    package static func open(_ path: String) async throws -> LocalFileToUpload {
        let reader = try await LocalFileReader.open(path)
        var hash = SHA256()
        var offset: UInt64 = 0
        while true {
            try Task.checkCancellation()
            let chunk = try await reader.read(1_048_576, at: offset)
            guard chunk.readableBytes > 0 else { break }
            chunk.withUnsafeReadableBytes { hash.update($0) }
            offset += UInt64(chunk.readableBytes)
        }
        return LocalFileToUpload(path: path, size: offset, sha256: hash.finish().hexadecimal)
    }

    private init(path: String, size: UInt64, sha256: String) {
        self.path = path
        self.size = size
        self.sha256 = sha256
    }
}

/// An open file that any thread can read at any offset.
final class LocalFileReader: Sendable {
    let path: String
    private let descriptor: CInt

    static func open(_ path: String) async throws -> LocalFileReader {
        try await NIOThreadPool.singleton.runIfActive { try LocalFileReader(path) }
    }

    private init(_ path: String) throws(SSHError) {
        do { descriptor = try POSIXCalls.openFile(path) } catch {
            throw .fileUnreadable(path: path, reason: error.reason)
        }
        self.path = path
    }

    deinit { POSIXCalls.closeFile(descriptor) }

    /// Up to `count` bytes of the file; fewer only at its end.
    func read(_ count: Int, at offset: UInt64) async throws -> ByteBuffer {
        try await NIOThreadPool.singleton.runIfActive { [self] in
            var buffer = ByteBuffer()
            while case let done = buffer.readableBytes, done < count {
                let read = try buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: count - done) { free in
                    let target = UnsafeMutableRawBufferPointer(rebasing: free[..<(count - done)])
                    do throws(SystemCallError) {
                        return try POSIXCalls.readFile(descriptor, into: target, at: offset + UInt64(done))
                    } catch { throw SSHError.fileUnreadable(path: path, reason: error.reason) }
                }
                if read == 0 { break }
            }
            return buffer
        }
    }
}
