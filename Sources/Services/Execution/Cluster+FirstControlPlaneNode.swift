package import ClusterModel

extension Cluster {
    /// Returns a copy of the cluster in which the other API servers are marked as leaders. This keeps `first` ahead of
    /// them when a wave is validated and replanned.
    ///
    /// The planner drains the leader of the controller manager last. After one version, `first` is usually the leader,
    /// but it must also start the next version.
    ///
    /// - Parameters:
    ///   - first: the node that runs the playbook's steps for the first control-plane node, if any.
    ///   - remaining: the nodes that still need maintenance.
    package func keepingFirst(_ first: String?, among remaining: [String]) -> Cluster {
        guard let first, remaining.contains(first) else { return self }
        var cluster = self
        cluster.leaders = Set(controlPlane.servers.keys).subtracting([first])
        return cluster
    }
}
