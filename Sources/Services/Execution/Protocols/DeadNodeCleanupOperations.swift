package import ClusterModel

/// What it takes to empty a node whose machine is proven off. Every call can be repeated without harm.
///
/// Calls throw `ControlError`; `.unexpected` says that the node cannot be emptied so.
package protocol DeadNodeCleanupOperations: Sendable {
    /// Takes the node's member out of etcd, where it has one and that is wanted.
    ///
    /// - Returns: the member in words; nil where nothing was done.
    func removeMember(of node: String) async throws -> String?

    /// Tells the cluster that the machine is off: it removes the pods that nobody can end there, and detaches their volumes.
    func markOutOfService(_ node: String, owner: String) async throws

    /// Tells it so no more, if `owner` had.
    func unmarkOutOfService(_ node: String, owner: String) async throws

    /// What is still bound to the node: pods, without those of its own agents, and attached volumes.
    func remainingResources(on node: String) async throws -> (pods: [Pod], volumes: Int)
}
