package import ClusterModel

/// Checks the health of the members of the cluster's own data store, such as etcd. Their pods may be Ready while the
/// members are unhealthy.
package protocol QuorumChecker: Sendable {
    /// Checks whether the other members of the cluster's data store, such as etcd, are healthy before `nodes` go down.
    ///
    /// - Returns: a description of the problem, which may be that no other member can be reached. Nil if the other
    ///   members are healthy, or if none of `nodes` runs a member.
    func obstacle(toLeaving nodes: [String], in cluster: Cluster) async throws -> String?
}
