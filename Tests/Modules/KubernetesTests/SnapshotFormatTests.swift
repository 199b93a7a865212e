import ClusterModel
import Foundation
import TestSupport
import Testing

@testable import Kubernetes

/// Tests that kubectl output gives the same cluster in every format, encoding and archive.
struct SnapshotFormatTests {
    private static let file = Project.file("Tests/Modules/KubernetesTests/Snapshots/three-nodes.json")
    private let folder = ScratchFolder()

    /// The format of the objects in the file.
    enum SnapshotLayout: CaseIterable, Sendable { case list, array, lines, watch, untyped, yaml, documents }

    private static func items() throws -> [[String: Any]] {
        let list = try JSONSerialization.jsonObject(with: Data(contentsOf: file)) as? [String: Any]
        return try #require(list?["items"] as? [[String: Any]])
    }

    private static func json(_ value: Any) throws -> String {
        let options: JSONSerialization.WritingOptions = [.fragmentsAllowed, .withoutEscapingSlashes, .sortedKeys]
        return String(decoding: try JSONSerialization.data(withJSONObject: value, options: options), as: UTF8.self)
    }

    private static func text(_ content: SnapshotLayout) throws -> String {
        let items = try items()
        switch content {
        case .list: return try String(contentsOf: file, encoding: .utf8)
        case .array: return try json(items)
        case .lines: return try items.map(json).joined(separator: "\n")
        case .watch: return try items.map { try json(["type": "ADDED", "object": $0]) }.joined(separator: "\n")
        case .untyped:
            // Client libraries leave out the kind.
            let kinds = try Dictionary(grouping: items) { try #require($0["kind"] as? String) }
            return try kinds.sorted { $0.key < $1.key }.map { kind, items in
                let isPlain = kind == "Node" || kind == "Pod"
                let own = isPlain ? items.map { $0.filter { $0.key != "kind" && $0.key != "apiVersion" } } : items
                return try json(["metadata": [String: String](), "items": own])
            }.joined(separator: "\n")
        case .yaml: return "apiVersion: v1\nkind: List\nitems:\n" + (try yaml(items, 2))
        case .documents: return "---\n" + (try items.map { try yaml($0, 0) }.joined(separator: "---\n"))
        }
    }

    /// Writes YAML in block style, as kubectl does.
    private static func yaml(_ value: Any, _ depth: Int) throws -> String {
        let space = String(repeating: " ", count: depth)
        func nested(_ value: Any) throws -> String {
            let isNested = (value as? [String: Any])?.isEmpty == false || (value as? [Any])?.isEmpty == false
            return isNested ? "\n" + (try yaml(value, depth + 2)) : " \(try json(value))\n"
        }
        if let object = value as? [String: Any] {
            return try object.sorted { $0.key < $1.key }.map { "\(space)\($0):\(try nested($1))" }.joined()
        }
        return try (value as? [Any] ?? []).map { "\(space)-\(try nested($0))" }.joined()
    }

    // MARK: Compression

    private static func tar(_ files: [(name: String, bytes: [UInt8])]) -> [UInt8] {
        var archive: [UInt8] = []
        for file in files {
            var header = [UInt8](repeating: 0, count: 512)
            header.replaceSubrange(0..<file.name.utf8.count, with: file.name.utf8)
            header.replaceSubrange(124..<135, with: (String(file.bytes.count + 1 << 36, radix: 8).suffix(11)).utf8)
            header.replaceSubrange(257..<262, with: "ustar".utf8)
            header[156] = UInt8(ascii: "0")
            archive += header + file.bytes
            archive += [UInt8](repeating: 0, count: (512 - file.bytes.count % 512) % 512)
        }
        return archive + [UInt8](repeating: 0, count: 1024)
    }

    /// Randomly adds what terminals, editors, shells and archive tools add to a text.
    private static func packed(_ text: String, _ content: SnapshotLayout, _ random: inout SplitMix) throws -> [UInt8] {
        var text = text
        if Bool.random(using: &random) { text = text.replacing("\n", with: "\r\n") }
        if Bool.random(using: &random) { text = "$ kubectl get all\nWarning: v1 is deprecated\n\n" + text }
        if Bool.random(using: &random) { text = "\u{FEFF}" + text }
        var bytes = Array(text.utf8)
        if Int.random(in: 0..<4, using: &random) == 0 {
            bytes = Array(try #require(String(text.trimmingPrefix("\u{FEFF}")).data(using: .utf16)))
        }
        let isYAML = content == .yaml || content == .documents
        for _ in 0..<Int.random(in: 0...2, using: &random) {
            let files = [("a/b.log", [1, 2]), (isYAML ? "c.yaml" : "c.json", bytes)]
            switch Int.random(in: 0..<3, using: &random) {
            case 0: bytes = try Gzip.compress(bytes)
            case 1: bytes = tar(files)
            default: bytes = try ZipArchiveBuilder.zip(files, isPacked: Bool.random(using: &random))
            }
        }
        return bytes
    }

    @Test(arguments: TestThoroughness.cases(3, among: SnapshotLayout.allCases))
    func `every format gives the same cluster, in any encoding or archive`(content: SnapshotLayout) throws {
        let whole = try SnapshotReader.read(paths: [Self.file.path])
        let text = try Self.text(content)
        for seed in 1...UInt64(TestThoroughness.cases(6, of: 60)) {
            var random = SplitMix(seed: seed)
            let bytes = try Self.packed(text, content, &random)
            #expect(try SnapshotReader.read(paths: [folder.write("snapshot", bytes)]) == whole, "seed \(seed)")
        }
    }

    @Test func `folders are read recursively, and files of other programs are ignored`() throws {
        for (index, item) in try Self.items().enumerated() {
            let (ending, text) = index % 2 == 0 ? ("json", try Self.json(item)) : ("yaml", try Self.yaml(item, 0))
            try folder.write("namespaces/n\(index % 3)/\(index).\(ending)", text)
        }
        for name in ["._0.json", "pods.log", ".git.yaml"] { try folder.write(name, "no objects") }
        #expect(try SnapshotReader.read(paths: [folder.url.path]) == SnapshotReader.read(paths: [Self.file.path]))
    }

    @Test func `unquoted YAML scalars are read as kubectl means them`() throws {
        let text = """
            # taken on Monday
            - apiVersion: v1
              kind: Node
              metadata: {name: n1, labels: {on: "yes", version: 1.30, none: ~}}
              spec: {unschedulable: true}
            - kind: PodList
              items: []
            """
        let node = try #require(try folder.snapshot(text).nodes.first)
        #expect(node.labels == ["on": "yes", "version": "1.30", "none": ""])
        #expect(node.unschedulable)
    }

    @Test func `a zip archive with a password is reported as unreadable`() throws {
        var bytes = try ZipArchiveBuilder.zip([("a.json", Array("{}".utf8))])
        let directory = try #require(bytes.indices.first { bytes[$0...].starts(with: [0x50, 0x4B, 1, 2]) })
        bytes[directory + 8] = 1
        #expect(try folder.errorMessage(of: bytes) == SnapshotError.format(.zip, file: "FILE").description)
    }

    @Test func `truncated archives are rejected`() throws {
        let bytes = Self.tar([("a.json", Array(repeating: 32, count: 2000))])
        let (gzip, zip) = (try Gzip.compress(bytes), try ZipArchiveBuilder.zip([("a.json", bytes)]))
        for cut in [bytes.dropLast(2500), gzip.dropLast(9), zip.dropLast(1)] {
            #expect(try folder.errorMessage(of: cut).contains("truncated or invalid"))
        }
    }
}
