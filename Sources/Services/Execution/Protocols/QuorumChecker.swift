package import ClusterModel

/// Checks the health of the members of the cluster's own data store, such as etcd. Pod readiness is not enough for this
/// check, because a pod can be Ready while its member is unhealthy.
package protocol QuorumChecker: Sendable {
    /// Checks that `nodes` can go down without risk to the cluster's data store, such as etcd. The data store's members
    /// on all other nodes must be healthy.
    ///
    /// - Returns: a description of the problem, for example that no other member can be reached. Nil if the other
    ///   members are healthy, or if none of `nodes` runs a member.
    func obstacle(toLeaving nodes: [String], in cluster: Cluster) async throws -> String?
}
