package import ClusterModel

extension Cluster {
    /// Returns the cluster for the validation of a wave, so that no new plan puts an API server before `first`.
    ///
    /// Plans drain the node with the leading controller manager last. After one version, that is usually `first`, which
    /// must still begin the next version. So the other API servers count as the leaders while `first` has work left.
    ///
    /// - Parameters:
    ///   - first: the node that runs the playbook's steps for the first control-plane node, if there are any.
    ///   - remaining: the nodes that still need maintenance.
    package func keepingFirst(_ first: String?, among remaining: [String]) -> Cluster {
        guard let first, remaining.contains(first) else { return self }
        var cluster = self
        cluster.leaders = Set(controlPlane.servers.keys).subtracting([first])
        return cluster
    }
}
