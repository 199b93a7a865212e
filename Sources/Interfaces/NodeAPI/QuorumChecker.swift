package import ClusterModel

/// Checks the health of the members of the cluster's own data store, such as etcd. Pod readiness is not enough for this
/// check, because a pod can be Ready while its member is unhealthy.
package protocol QuorumChecker: Sendable {
    /// Returns why `nodes` must not go down, for example because another etcd member is unhealthy. Nil if they may go
    /// down. `nodes` may also name machines without a Node object.
    func reasonToStayUp(leaving nodes: [String], in cluster: Cluster) async throws -> LocalizableMessage?

    /// Checks that a machine's etcd member works again after maintenance. The machine is not a Kubernetes node.
    ///
    /// - Returns: what is still wrong. Nil if the member is healthy, or if the machine has no member.
    func reasonNotRejoined(of machine: String, in cluster: Cluster) async throws -> LocalizableMessage?
}
