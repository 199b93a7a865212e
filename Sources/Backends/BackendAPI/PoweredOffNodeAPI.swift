package import ClusterModel

/// What an orchestrator does about a node whose machine is off. The caller has the proof. Every call can be repeated
/// without harm, and throws `ControlError`.
package protocol PoweredOffNodeAPI: Sendable {
    /// Why this cluster cannot be told that a machine is off, so that only deleting its node removes its pods; nil where
    /// it can.
    func markingUnsupportedReason(in cluster: Cluster) -> String?

    /// Tells the cluster that the machine is off: it removes the pods that nobody can end there, and detaches their volumes.
    func markOutOfService(_ node: String, owner: String) async throws

    /// Tells it so no more, if `owner` had.
    func unmarkOutOfService(_ node: String, owner: String) async throws

    /// What is still bound to the node: pods, without those of its own agents, and attached volumes.
    func remainingResources(on node: String) async throws -> (pods: [Pod], volumes: Int)

    /// Deletes the node with this UID: the cluster forgets the machine, and removes what was left of its pods.
    func deleteNode(_ name: String, uid: String) async throws
}
