import BackendAPI
import ClusterModel
import Support

/// Gives a node by hand what people had given the one whose place it takes.
struct ReplacementNodeMetadataCopier {
    private let backend: any ClusterBackend
    private let dryRun: Bool

    /// - Parameter dryRun: says what would happen, and changes nothing.
    init(_ backend: any ClusterBackend, dryRun: Bool) { (self.backend, self.dryRun) = (backend, dryRun) }

    /// - Parameter old: the node that had them, in the cluster or deleted.
    func copyMetadata(from old: String, to node: String) async throws -> MetadataCopyResult {
        guard let register = backend.nodeReplacement else {
            throw UserError("\(backend.system) has no node metadata to copy")
        }
        let missing = try await register.metadataToCopy(from: old, for: node)
        try refuseEvictingTaints(missing, from: node, in: try await backend.snapshot())
        let gained =
            dryRun
            ? missing.lines
            : try await backend.withLock(for: "inherit") { try await register.copyNodeMetadata(from: old, to: node) }
        return MetadataCopyResult(node: node, from: old, changed: !dryRun && !gained.isEmpty, added: gained)
    }

    /// A taint may end what runs there, past every budget.
    private func refuseEvictingTaints(_ missing: CustomNodeMetadata, from node: String, in cluster: Cluster) throws {
        guard !missing.taints.isEmpty, let seen = cluster.node(node) else { return }
        var changed = cluster
        changed.apply(.node(seen.adding(missing)))
        let pods = changed.podsEvictedByTaints(from: node)
        guard let first = pods.first, cluster.podsEvictedByTaints(from: node).isEmpty else { return }
        throw UserError(
            "\(node): the taints would end \(pods.count) of its pods at once, \(first.id) among them: "
                + "empty it first with `evenkeel drain \(node)`"
        )
    }
}

/// What a node has got of another one.
struct MetadataCopyResult: Encodable, Sendable {
    var apiVersion = "evenkeel/v1"
    var kind = "Inheritance"
    var node: String
    var from: String
    var changed: Bool
    /// Each as `label pool=gpu`.
    var added: [String]

    /// In one line.
    func text(dryRun: Bool) -> String {
        let old = from == node ? "it had before" : "\(from) had"
        if added.isEmpty { return "\(node) has all that \(old) already" }
        return "\(node) \(dryRun ? "would get" : "got") what \(old): \(added.joined(separator: ", "))"
    }

    private enum CodingKeys: String, CodingKey {
        case apiVersion, kind, node, from, changed
        case added = "gained"
    }
}
