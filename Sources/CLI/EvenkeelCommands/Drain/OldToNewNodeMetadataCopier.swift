import BackendAPI
import ClusterModel
import Support

/// Copies the user-set labels, taints and annotations of a node to its replacement node, outside a run.
struct OldToNewNodeMetadataCopier {
    private let backend: any ClusterBackend
    private let dryRun: Bool

    /// With `dryRun`, the copier only reports what it would copy.
    init(_ backend: any ClusterBackend, dryRun: Bool) { (self.backend, self.dryRun) = (backend, dryRun) }

    /// Copies the labels, taints and annotations that users have set on the node `old` to `node`. The node `old` might
    /// already be deleted.
    func copyMetadata(from old: String, to node: String) async throws -> NodeMetadataCopyResult {
        guard let register = backend.nodeReplacement else {
            throw UserError("copying node metadata is not supported on \(backend.orchestratorName)")
        }
        let missing = try await register.metadataToCopy(from: old, for: node)
        try refuseEvictingTaints(missing, from: node, in: try await backend.snapshot())
        let gained =
            dryRun
            ? missing.lines
            : try await backend.withLock(for: "inherit") { try await register.copyNodeMetadata(from: old, to: node) }
        return NodeMetadataCopyResult(node: node, from: old, changed: !dryRun && !gained.isEmpty, added: gained)
    }

    /// Throws if copying a `NoExecute` taint would evict a pod from the node. Such an eviction ignores all PDBs.
    private func refuseEvictingTaints(_ missing: UserDefinedNodeMetadata, from node: String, in cluster: Cluster) throws
    {
        guard !missing.taints.isEmpty, let seen = cluster.node(node) else { return }
        var changed = cluster
        changed.apply(.node(seen.adding(missing)))
        let pods = changed.podsEvictedByTaints(from: node)
        guard let first = pods.first, cluster.podsEvictedByTaints(from: node).isEmpty else { return }
        throw UserError(
            "copying the taints to \(node) would immediately evict \(pods.count) of its pods, including \(first.id); "
                + "run `evenkeel drain \(node)` first"
        )
    }
}

/// The result of copying metadata from one node to another.
struct NodeMetadataCopyResult: Encodable, Sendable {
    var apiVersion = "evenkeel/v1"
    var kind = "Inheritance"
    var node: String
    var from: String
    var changed: Bool
    /// The added entries, for example `label pool=gpu`.
    var added: [String]

    /// Describes the result in one line.
    func text(dryRun: Bool) -> String {
        let old = from == node ? "it had before" : "\(from) had"
        if added.isEmpty { return "\(node) already has all the metadata that \(old)" }
        return "\(node) \(dryRun ? "would get" : "got") what \(old): \(added.joined(separator: ", "))"
    }

    private enum CodingKeys: String, CodingKey {
        case apiVersion, kind, node, from, changed
        case added = "gained"
    }
}
