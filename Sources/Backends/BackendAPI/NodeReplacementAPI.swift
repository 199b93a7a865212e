package import ClusterModel

/// The operations of a cluster's API that are needed to replace a node. Every call is idempotent.
///
/// Calls throw `ClusterAPIError`, with `.unexpected` if a named node does not exist.
package protocol NodeReplacementAPI: Sendable {
    /// Copies the labels, taints and annotations that users set on `node` to its replacement node, in one conditional
    /// write. `node` may already be deleted.
    ///
    /// - Returns: the entries that were added, for example `label pool=gpu`.
    func copyNodeMetadata(from node: String, to replacementNode: String) async throws -> [String]

    /// Returns what `copyNodeMetadata` would copy, without changing anything.
    func metadataToCopy(from node: String, for replacementNode: String) async throws -> CustomNodeMetadata

    /// Deletes the Node object, but only if `owner` (a run or a user) has cordoned the node. The labels, taints and
    /// annotations that users set are saved for the replacement node.
    ///
    /// - Returns: true if the node is gone. False if `owner` did not set the cordon; then nothing was done.
    func deleteNode(_ name: String, cordonedBy owner: String) async throws -> Bool
}
