import ClusterModel
import Foundation
import Support

/// The custom labels, taints and annotations of deleted nodes, stored in the ConfigMap `kube-system/evenkeel-nodes`.
///
/// Evenkeel copies them to a replacement node, or to the same node when it joins again.
struct DeletedNodeMetadata {
    static let name = "evenkeel-nodes"
    /// The maximum number of saved nodes, because a ConfigMap holds only 1 MiB. Beyond this number, the oldest entry is
    /// dropped.
    private static let maxEntries = 300

    private struct Entry: Codable {
        var deletedAt: Instant
        var traits: UserDefinedNodeMetadata
    }

    private(set) var map: EvenkeelConfigMap

    init(_ map: EvenkeelConfigMap?) { self.map = map ?? EvenkeelConfigMap(name: Self.name) }

    func traits(of node: String) -> UserDefinedNodeMetadata? { map.data[node].flatMap(Self.entry)?.traits }

    mutating func store(_ traits: UserDefinedNodeMetadata, of node: String, at now: Instant) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let entry = Entry(deletedAt: now, traits: traits)
        map.data[node] = String(decoding: try encoder.encode(entry), as: UTF8.self)
        guard map.data.count > Self.maxEntries else { return }
        let oldest = map.data.min { Self.deletionTime($0) < Self.deletionTime($1) }
        if let oldest { map.data[oldest.key] = nil }
    }

    private static func entry(_ text: String) -> Entry? {
        tryOrLog { try JSONDecoder().decode(Entry.self, from: Data(text.utf8)) }
    }

    private static func deletionTime(_ element: Labels.Element) -> Instant {
        entry(element.value)?.deletedAt ?? Instant(milliseconds: 0)
    }
}
