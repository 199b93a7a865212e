import Foundation
import TestSupport
import Testing

@testable import Kubernetes

/// Feeds damaged, shuffled and random snapshots to the reader. It must return a cluster or a known error, and never
/// crash or hang.
struct FuzzTests {
    /// Returns objects from real snapshots that are small enough for thousands of mutations.
    private static func seeds() throws -> [[UInt8]] {
        try ["nodes", "pods", "pdbs", "replicasets", "jobs", "deployments"].map { name in
            let data = try Data(
                contentsOf: Project.file("Tests/Modules/KubernetesTests/Snapshots/three-nodes/\(name).json")
            )
            let list = try JSONSerialization.jsonObject(with: data) as? [String: Any]
            let items = try #require(list?["items"] as? [Any])
            let kept: [String: Any] = ["kind": "List", "items": Array(items.prefix(2))]
            return [UInt8](try JSONSerialization.data(withJSONObject: kept, options: .sortedKeys))
        } + [Array(special.utf8)]
    }

    private static let special = """
        {"kind":"List","items":[{"kind":"Node","metadata":{"name":"n1"}},
        {"kind":"PersistentVolumeClaim","metadata":{"namespace":"a","name":"c"},"spec":{"volumeName":"v"}},
        {"kind":"PersistentVolume","metadata":{"name":"v"},"spec":{"local":{},"nodeAffinity":{"required":{"nodeSelectorTerms":[
        {"matchExpressions":[{"key":"k","operator":"Gt","values":["7"]}]}]}}}},
        {"kind":"Namespace","metadata":{"name":"a","labels":{"\\u0061":"\\ud83d\\ude00"}}},
        {"kind":"Pod","metadata":{"namespace":"a","name":"p","labels":{"h":"1"}},"spec":{"topologySpreadConstraints":[
        {"maxSkew":1,"topologyKey":"z","labelSelector":{},"matchLabelKeys":["h"]}],"hostNetwork":true,
        "containers":[{"ports":[{"hostPort":1}],"resources":{"requests":{"cpu":"100E","memory":"1.5Gi"}}}]}}]}
        """

    @Test(arguments: 1...UInt64(TestThoroughness.cases(2, of: 8)))
    func `damaged snapshots do not crash the reader`(seed: UInt64) throws {
        var generator = JSONFuzzer(seed: seed)
        for bytes in try Self.seeds() {
            for _ in 0..<40 { Self.read(generator.damaged(bytes)) }
        }
    }

    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func `random documents do not crash the reader`(seed: UInt64) {
        var generator = JSONFuzzer(seed: seed)
        for _ in 0..<400 {
            var bytes: [UInt8] = []
            generator.write(into: &bytes, depth: 0)
            Self.read(bytes)
            Self.read(Array(#"{"kind":"Pod","metadata":"#.utf8) + bytes + Array("}".utf8))
            Self.read(Array(#"{"kind":"PodList","items":["#.utf8) + bytes + Array("]}".utf8))
        }
    }

    /// The scanner must skip to the end of every text that `JSONSerialization` accepts.
    @Test(arguments: 11...18 as ClosedRange<UInt64>)
    func `the scanner skips any valid JSON`(seed: UInt64) throws {
        var generator = JSONFuzzer(seed: seed)
        var validCount = 0
        for bytes in try Self.seeds() {
            for _ in 0..<20 {
                let damaged = generator.damaged(bytes)
                guard (try? JSONSerialization.jsonObject(with: Data(damaged), options: .fragmentsAllowed)) != nil else {
                    continue
                }
                validCount += 1
                try damaged.withUnsafeBufferPointer { bytes in
                    var cursor = JSONCursor(bytes)
                    try cursor.skip()
                    let isAtEnd = cursor.isAtEnd()
                    #expect(isAtEnd, "\(String(decoding: bytes, as: UTF8.self))")
                }
            }
        }
        #expect(validCount > 0)
    }

    @Test(arguments: 21...24 as ClosedRange<UInt64>)
    func `strings are decoded as JSONSerialization decodes them`(seed: UInt64) throws {
        var generator = JSONFuzzer(seed: seed)
        for _ in 0..<400 {
            let bytes = generator.text()
            let theirs = try? JSONSerialization.jsonObject(with: Data(bytes), options: .fragmentsAllowed) as? String
            let ours = bytes.withUnsafeBufferPointer { bytes in
                var cursor = JSONCursor(bytes)
                let text = try? cursor.string()
                return cursor.isAtEnd() ? text : nil
            }
            // Our scanner accepts control characters in strings, but `JSONSerialization` does not.
            if theirs != nil || !bytes.contains(where: { $0 < 0x20 }) { #expect(ours == theirs, "\(bytes)") }
        }
    }

    /// Reads the bytes. Any error other than the reader's own errors fails the test.
    private static func read(_ bytes: [UInt8]) {
        do {
            var collector = KubernetesObjectCollector()
            try bytes.withUnsafeBytes { try SnapshotReader.read($0, "seed", into: &collector) }
            _ = collector.cluster()
        } catch is SnapshotError {
        } catch is JSONError {
        } catch is NotKubernetesObjectError {
        } catch {
            Issue.record(error)
        }
    }
}
