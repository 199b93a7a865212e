package import ClusterModel

/// The operations of a cluster's API that are needed to replace a node. Every call is idempotent.
///
/// Calls throw `ClusterAPIError`, with `.unexpected` if a named node does not exist.
package protocol NodeReplacementAPI: Sendable {
    /// Copies the custom labels, taints and annotations of `node` to its replacement, in one conditional write. `node`
    /// might already be deleted.
    ///
    /// - Returns: the added entries, for example `label pool=gpu`.
    func copyNodeMetadata(from node: String, to replacementNode: String) async throws -> [String]

    /// Returns what `copyNodeMetadata` would copy, without changing anything.
    func metadataToCopy(from node: String, for replacementNode: String) async throws -> UserDefinedNodeMetadata

    /// Deletes the Node object, and saves its custom metadata for the replacement node.
    ///
    /// - Returns: false, and does nothing, if `owner` (a run or a user) did not cordon the node.
    func deleteNode(_ name: String, cordonedBy owner: String) async throws -> Bool
}
