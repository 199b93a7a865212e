/// The etcd members and API servers on machines without a Node object.
///
/// The Kubernetes API does not show their health. The planner assumes that they are healthy. A run checks them over
/// SSH.
package struct ExternalControlPlane: Hashable, Sendable {
    /// The number of voting etcd members.
    package let members: Int
    /// The number of API servers.
    package let servers: Int
    /// The hosts in `--etcd-servers` that are neither Nodes nor machines in the settings, sorted. An etcd member can
    /// have two addresses. If that might explain these hosts, the list is empty.
    package let unlistedHosts: [String]
    private let controllersRunEtcd: Bool

    /// Counts the etcd members and API servers on machines without a Node object.
    ///
    /// - Parameters:
    ///   - plane: The part of the control plane that runs on Nodes.
    ///   - machines: All machines in the settings.
    package init(of cluster: Cluster, _ plane: ControlPlane, machines: [NonNodeControlPlaneMachine]) {
        let etcdMachines = machines.count { $0.role == .etcd }
        servers = machines.count - etcdMachines
        // If nothing shows where etcd runs, assume that it runs on the API server machines. `ControlPlane` assumes the
        // same for Nodes.
        controllersRunEtcd = etcdMachines == 0 && cluster.datastoreHosts.isEmpty
        let hosts = cluster.datastoreHosts.filter { host in !cluster.nodes.contains { $0.isDatastoreHost(in: [host]) } }
        let areMembers = Self.namesEachMemberOnce(cluster, plane, otherHosts: hosts.count)
        members = max(controllersRunEtcd ? servers : etcdMachines, areMembers ? hosts.count : 0)
        // Compare the numbers of hosts before their addresses. One machine might have different addresses in the
        // settings and in `--etcd-servers`.
        let hasUnlisted = hosts.count > etcdMachines && (areMembers || plane.members.isEmpty)
        unlistedHosts = hasUnlisted ? hosts.subtracting(machines.flatMap { [$0.name, $0.address] }).sorted() : []
    }

    /// Whether the machine counts as an etcd member.
    package func isMember(_ machine: NonNodeControlPlaneMachine) -> Bool { machine.role == .etcd || controllersRunEtcd }

    /// True if `--etcd-servers` seems to list each etcd member exactly once. The listed hosts outside the cluster then
    /// count as voting members.
    ///
    /// False if the list has one host or an even number of hosts, or lacks an etcd node. Such a list might name a load
    /// balancer, or addresses in a second network.
    private static func namesEachMemberOnce(_ cluster: Cluster, _ plane: ControlPlane, otherHosts: Int) -> Bool {
        let hosts = cluster.datastoreHosts
        guard hosts.count >= 3, !hosts.count.isMultiple(of: 2), hosts.count - otherHosts == plane.members.count else {
            return false
        }
        return cluster.nodes.allSatisfy { node in
            if plane.members[node.name] != nil { return node.isDatastoreHost(in: hosts) }
            // A NotReady API server node might run etcd under another address in `--etcd-servers`. That etcd host would
            // then be down too.
            return node.ready || plane.servers[node.name] == nil
        }
    }
}
