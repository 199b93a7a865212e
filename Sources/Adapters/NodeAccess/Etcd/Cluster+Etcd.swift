package import ClusterModel

extension Cluster {
    /// The API server nodes that might run a hidden etcd member.
    ///
    /// etcd can run as a system service on a separate network. Its addresses then appear in no Node object, so the
    /// Kubernetes API does not show the member.
    package var possibleEtcdMembers: Set<String> {
        guard datastore == Cluster.etcd, !datastoreHosts.isEmpty else { return [] }
        let controlPlane = controlPlane
        return Set(controlPlane.servers.keys).subtracting(controlPlane.members.keys)
    }
}
