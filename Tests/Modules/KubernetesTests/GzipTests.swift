import Foundation
import TestSupport
import Testing

@testable import Kubernetes

struct GzipTests {
    @Test(arguments: [0, 1, 100, 70_000, 1_000_000]) func `compressed bytes decompress to the original`(
        length: Int
    ) throws {
        var random = SplitMix(seed: UInt64(length))
        let bytes = (0..<length).map { $0 % 7 == 0 ? UInt8(truncatingIfNeeded: random.next()) : UInt8($0 % 50) }
        #expect(try Gzip.decompress(Gzip.compress(bytes)) == bytes)
    }

    @Test func `the output of the gzip program can be read`() throws {
        // The output of `printf hello | gzip -n`.
        let hello = try #require(Data(base64Encoded: "H4sIAAAAAAAAA8tIzcnJBwCGphA2BQAAAA=="))
        #expect(try Gzip.decompress(Array(hello)) == Array("hello".utf8))
    }

    @Test func `truncated, corrupted or non-gzip data is rejected`() throws {
        let packed = try Gzip.compress(Array(repeating: 65, count: 5000))
        #expect(throws: Gzip.ZlibError.self) { try Gzip.decompress(Array(packed.dropLast())) }
        #expect(throws: Gzip.ZlibError.self) { try Gzip.decompress([]) }
        #expect(throws: Gzip.ZlibError.self) { try Gzip.decompress(Array(repeating: 0, count: 40)) }
        for offset in packed.indices where offset > 9 {
            var changed = packed
            changed[offset] ^= 4
            // Flipping a padding bit changes nothing.
            if let text = try? Gzip.decompress(changed) {
                #expect(text == Array(repeating: 65, count: 5000), "byte \(offset)")
            }
        }
    }
}
