package import ClusterModel

extension Cluster {
    /// The API servers' nodes that may have a member of etcd, though nothing in the cluster says so.
    ///
    /// etcd can be a service on a second network, whose addresses no Node shows. Only the machine can tell.
    package var possibleEtcdMembers: Set<String> {
        guard datastore == Cluster.etcd, !datastoreHosts.isEmpty else { return [] }
        let controlPlane = controlPlane
        return Set(controlPlane.servers.keys).subtracting(controlPlane.members.keys)
    }
}
