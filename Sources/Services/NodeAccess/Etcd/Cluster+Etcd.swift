package import ClusterModel

extension Cluster {
    /// The nodes that run an API server and may have a hidden etcd member. The Kubernetes API shows no member on these
    /// nodes.
    ///
    /// etcd can run as a system service on a second network. The addresses of that network appear in no Node object, so
    /// Evenkeel cannot match them to a node. Only a check on the node itself can find such a member.
    package var possibleEtcdMembers: Set<String> {
        guard datastore == Cluster.etcd, !datastoreHosts.isEmpty else { return [] }
        let controlPlane = controlPlane
        return Set(controlPlane.servers.keys).subtracting(controlPlane.members.keys)
    }
}
