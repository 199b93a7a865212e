package import ClusterModel

extension Cluster {
    /// Returns a copy of the cluster that makes the planner drain `first` before the other API servers.
    ///
    /// The planner drains the controller manager's leader last. After the upgrade to one version, `first` is usually
    /// that leader. But it must go first for the next version too. So the copy marks all other API servers as leaders.
    ///
    /// - Parameters:
    ///   - first: the node that the playbook treats as the first control-plane node, if any.
    ///   - remaining: the nodes that still need maintenance.
    package func keepingFirst(_ first: String?, among remaining: [String]) -> Cluster {
        guard let first, remaining.contains(first) else { return self }
        var cluster = self
        cluster.leaders = Set(controlPlane.servers.keys).subtracting([first])
        return cluster
    }
}
