package import ClusterModel

/// What replacing a node needs of a cluster's API. Every call can be repeated without harm.
///
/// Calls throw `ControlError`: `.unexpected` where a node that is named is not there.
package protocol NodeReplacementAPI: Sendable {
    /// Gives `heir`, in one conditional write, the labels, taints and annotations that people had given `node`, which may
    /// have been deleted meanwhile.
    ///
    /// - Returns: what was new to it, as `label pool=gpu`.
    func copyNodeMetadata(from node: String, to replacementNode: String) async throws -> [String]

    /// What `inherit` would bring, without doing it.
    func metadataToCopy(from node: String, for replacementNode: String) async throws -> CustomNodeMetadata

    /// Deletes the Node object if `owner` has cordoned it; what people had given the node is kept for its heir.
    ///
    /// - Returns: false where the cordon is not this owner's, and nothing was done; true for a node that is gone.
    func deleteNode(_ name: String, cordonedBy owner: String) async throws -> Bool
}
