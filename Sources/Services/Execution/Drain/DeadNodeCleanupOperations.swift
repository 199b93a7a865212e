package import ClusterModel

/// The operations that remove the pods and volumes from a node whose machine is confirmed to be powered off. Every call
/// is idempotent.
///
/// Calls throw `ClusterAPIError`. `.unexpected` means that these operations cannot empty the node.
package protocol DeadNodeCleanupOperations: Sendable {
    /// Removes the node's etcd member. Does nothing if the node has no member, or if the user did not request the
    /// removal.
    ///
    /// - Returns: a description of the removed member; nil if nothing was done.
    func removeMember(of node: String) async throws -> String?

    /// Marks the node as out of service. The cluster then removes the pods that the node cannot stop, and detaches
    /// their volumes.
    func markOutOfService(_ node: String, owner: String) async throws

    /// Removes the out-of-service mark (a taint in Kubernetes) from the node, but only if `owner` has set the mark.
    func unmarkOutOfService(_ node: String, owner: String) async throws

    /// Returns the pods and the number of attached volumes that the node still has. Pods that belong to the node
    /// itself, such as DaemonSet pods, are not included.
    func remainingResources(on node: String) async throws -> (pods: [Pod], volumes: Int)
}
