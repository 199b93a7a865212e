package import ClusterModel

/// The operations on a node whose machine is powered off. The caller must first confirm that the machine is really off.
/// Every call is idempotent, and throws `ClusterAPIError`.
package protocol PoweredOffNodeAPI: Sendable {
    /// Returns why this cluster cannot mark a node as out of service, or nil if it can. Without the mark, only deleting
    /// the node removes its pods.
    func markingUnsupportedReason(in cluster: Cluster) -> String?

    /// Marks the node as out of service. The cluster then removes the pods that the node cannot stop, and detaches
    /// their volumes.
    func markOutOfService(_ node: String, owner: String) async throws

    /// Removes the out-of-service mark from the node, but only if `owner` (a run or a user) has set the mark.
    func unmarkOutOfService(_ node: String, owner: String) async throws

    /// Returns the pods and the number of attached volumes that the node still has. Pods that belong to the node
    /// itself, such as DaemonSet pods, are not included.
    func remainingResources(on node: String) async throws -> (pods: [Pod], volumes: Int)

    /// Deletes the node with this UID. The cluster then removes the remaining pods of the node.
    func deleteNode(_ name: String, uid: String) async throws
}
