package import ClusterModel

/// Checks the health of the members of the cluster's own data store, such as etcd. Pod readiness is not enough for this
/// check, because a pod can be Ready while its member is unhealthy.
package protocol QuorumChecker: Sendable {
    /// Returns why `nodes` must not go down, for example because another etcd member is unhealthy. Nil if they may go
    /// down.
    func reasonToStayUp(leaving nodes: [String], in cluster: Cluster) async throws -> String?
}
