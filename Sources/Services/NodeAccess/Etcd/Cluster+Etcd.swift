package import ClusterModel

extension Cluster {
    /// The API server nodes that might run an etcd member which the Kubernetes API does not show.
    ///
    /// etcd can run as a system service on a separate network, whose addresses appear in no Node object.
    package var possibleEtcdMembers: Set<String> {
        guard datastore == Cluster.etcd, !datastoreHosts.isEmpty else { return [] }
        let controlPlane = controlPlane
        return Set(controlPlane.servers.keys).subtracting(controlPlane.members.keys)
    }
}
