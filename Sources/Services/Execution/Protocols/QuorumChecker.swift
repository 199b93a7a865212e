package import ClusterModel

/// Asks the members of the cluster's own store whether they are well. Their pods may be Ready while they are not.
package protocol QuorumChecker: Sendable {
    /// - Parameter nodes: that are about to leave service.
    /// - Returns: what is wrong with the other members, also where none of them can be asked; nil where they are well, and where
    ///   none of the nodes has a member.
    func obstacle(toLeaving nodes: [String], in cluster: Cluster) async throws -> String?
}
