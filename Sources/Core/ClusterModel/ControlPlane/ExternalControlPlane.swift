/// The etcd members and API servers that run on machines that are no Nodes.
///
/// The Kubernetes API does not show their health. A plan takes them to be healthy, and a run asks them over SSH.
package struct ExternalControlPlane: Hashable, Sendable {
    /// The number of voting etcd members.
    package let members: Int
    /// The number of API servers.
    package let servers: Int
    /// The hosts in `--etcd-servers` that are neither a Node nor one of the known machines, sorted. Empty if they may
    /// be further addresses of known members.
    package let unlistedHosts: [String]
    private let controllersRunEtcd: Bool

    /// Counts the members and API servers outside the Nodes.
    ///
    /// - Parameters:
    ///   - plane: The control plane on the Nodes of `cluster`.
    ///   - machines: All machines that the settings list.
    package init(of cluster: Cluster, _ plane: ControlPlane, machines: [ExternalMachine]) {
        let etcdMachines = machines.count { $0.role == .etcd }
        servers = machines.count - etcdMachines
        // If nothing shows where etcd runs, it runs beside the API servers, as `ControlPlane` assumes for Nodes.
        controllersRunEtcd = etcdMachines == 0 && cluster.datastoreHosts.isEmpty
        let hosts = cluster.datastoreHosts.filter { host in !cluster.nodes.contains { $0.isDatastoreHost(in: [host]) } }
        let areMembers = Self.namesEachMemberOnce(cluster, plane, otherHosts: hosts.count)
        members = max(controllersRunEtcd ? servers : etcdMachines, areMembers ? hosts.count : 0)
        // The settings may give a machine another address than the API servers use, so the numbers decide first.
        let hasUnlisted = hosts.count > etcdMachines && (areMembers || plane.members.isEmpty)
        unlistedHosts = hasUnlisted ? hosts.subtracting(machines.flatMap { [$0.name, $0.address] }).sorted() : []
    }

    /// Whether the machine counts as an etcd member.
    package func isMember(_ machine: ExternalMachine) -> Bool { machine.role == .etcd || controllersRunEtcd }

    /// Whether `--etcd-servers` looks like the list of all members, so that each host that is no Node is a voter.
    ///
    /// The flag may also name a load balancer, or the members in a second network. Then it has one host, or an even
    /// number of hosts, or it lacks the address of a Node that runs a member.
    private static func namesEachMemberOnce(_ cluster: Cluster, _ plane: ControlPlane, otherHosts: Int) -> Bool {
        let hosts = cluster.datastoreHosts
        guard hosts.count >= 3, !hosts.count.isMultiple(of: 2), hosts.count - otherHosts == plane.members.count else {
            return false
        }
        return cluster.nodes.allSatisfy { node in
            if plane.members[node.name] != nil { return node.isDatastoreHost(in: hosts) }
            // One of the other hosts may be a further address of an API server's node, and is then down with it.
            return node.ready || plane.servers[node.name] == nil
        }
    }
}
