/// The nodes that run an API server, and the nodes that run an etcd member.
///
/// No single label identifies these nodes: installers use different labels, users remove labels, and etcd might have
/// its own nodes. So all available evidence is combined.
package struct ControlPlane: Hashable, Sendable {
    /// The health of an API server or etcd member, judged by its pod.
    package enum ComponentHealth: Hashable, Sendable {
        /// The component's pod is Ready. Also used if the component has no pods at all, for example because it runs
        /// under systemd.
        case healthy
        case notReady(PodID)
        /// Other nodes have a pod of this component, but this node has none.
        case missing
        /// The node reports that its etcd member does not count toward the quorum.
        case withoutVote(EtcdMemberProblem)
    }

    /// The health of each API server, by node.
    package private(set) var servers: [String: ComponentHealth] = [:]
    /// The members of etcd, or of another datastore, by node.
    package private(set) var members: [String: ComponentHealth] = [:]
    /// The number of voting members of the cluster's datastore. dqlite (MicroK8s) has at most three voters, and
    /// promotes another member if a voter is down.
    package private(set) var voters = 0
    /// The members of a separate etcd for events, by node. If this etcd loses its quorum, the API servers are not
    /// ready.
    package private(set) var eventMembers: [String: ComponentHealth] = [:]

    /// Whether the node runs an API server or a datastore member.
    package func contains(_ node: String) -> Bool { servers[node] != nil || members[node] != nil }

    /// True if the API stays redundant, and etcd keeps its quorum, without any one node. No members means external etcd.
    package var isHighlyAvailable: Bool { servers.count >= 3 && (members.isEmpty || voters >= 3) }
}

extension ControlPlane {
    /// Detects the control plane in one pass over all nodes and pods.
    fileprivate init(of cluster: Cluster) {
        let pods = ControlPlanePods(of: cluster)
        var servers = Set(pods.servers.keys)
        var declaredMembers: Set<String> = []
        var withoutEtcd: Set<String> = []
        var voteProblems: [String: EtcdMemberProblem] = [:]
        let datastoreHosts = cluster.datastoreHosts.withShortNames
        for node in cluster.nodes {
            let roles = node.roles(apiHosts: cluster.apiHosts, datastoreHosts: datastoreHosts)
            if roles.contains(.apiServer) { servers.insert(node.name) }
            if roles.contains(.etcdMember) { declaredMembers.insert(node.name) }
            if node.declaredRoles == .apiServer || node.labelsEtcdMembers { withoutEtcd.insert(node.name) }
            if let problem = node.etcdMemberProblem { voteProblems[node.name] = problem }
        }
        var members = declaredMembers.union(pods.members.keys)
        if members.isEmpty { members = Set(pods.nonSystemMembers.keys) }
        // If nothing shows where etcd runs, assume that it runs on the API server nodes, as with most installers. etcd
        // might have no visible pods, because it can run as a system service.
        if declaredMembers.isEmpty, cluster.datastoreHosts.isEmpty, members.isSubset(of: servers) {
            members.formUnion(servers.subtracting(withoutEtcd))
        }
        members = members.filter { voteProblems[$0] != .notAMember }
        self.servers = Self.health(of: servers, pods.servers)
        self.members = Self.health(of: members, pods.etcdHealth(on: members))
        eventMembers = pods.eventMembers
        voters = cluster.datastore == Cluster.dqlite ? min(3, members.count) : members.count
        for (node, problem) in voteProblems where self.members[node] == .healthy {
            self.members[node] = .withoutVote(problem)
        }
    }

    private static func health(of nodes: Set<String>, _ pods: [String: ComponentHealth]) -> [String: ComponentHealth] {
        Dictionary(uniqueKeysWithValues: nodes.map { ($0, pods[$0] ?? (pods.isEmpty ? .healthy : .missing)) })
    }
}

extension Cluster {
    /// The control-plane roles of the nodes. Each access scans all pods.
    package var controlPlane: ControlPlane { ControlPlane(of: self) }

    /// The control-plane nodes that a run does not need for its own connection, if the control plane is highly available.
    package var spareControlPlaneNodes: Set<String> {
        let controlPlane = controlPlane
        // A loopback address leads to a node that is not known.
        guard controlPlane.isHighlyAvailable, !["localhost", "127.0.0.1", "::1"].contains(connectedHost) else {
            return []
        }
        let hosts = Set([connectedHost].compactMap(\.self)).withShortNames
        return Set(nodes.filter { controlPlane.contains($0.name) && !$0.isHost(in: hosts) }.map(\.name))
    }

    /// The same as `controlPlane.contains(name)`, but fast for a worker of a large cluster.
    package func isInControlPlane(_ name: String) -> Bool {
        if let node = node(name), node.roles(apiHosts: apiHosts, datastoreHosts: datastoreHosts.withShortNames).isEmpty,
            !podIndices(whereTemplate: \.mayRunControlPlane).contains(where: { pods[$0].node == name })
        {
            return false
        }
        return controlPlane.contains(name)
    }
}

extension Set<String> {
    /// The host names, plus the first part of each one. For `cp-1.example.com` this adds `cp-1`, which might be the
    /// name of the node.
    fileprivate var withShortNames: Set<String> {
        union(compactMap { name in name.contains { $0.isLetter } ? name.prefix { $0 != "." }.description : nil })
    }
}

extension Node {
    /// True for k3s and RKE2, which label every node that runs etcd. A node without the label runs no etcd.
    fileprivate var labelsEtcdMembers: Bool {
        let suffix = kubeletVersion?.suffix ?? ""
        return suffix.hasPrefix("+k3s") || suffix.hasPrefix("+rke2")
    }

    /// The roles that the node has by its labels, taints and addresses. Its pods can give it more.
    fileprivate func roles(apiHosts: Set<String>, datastoreHosts: Set<String>) -> ControlPlaneNodeRoles {
        var roles = declaredRoles
        if isHost(in: apiHosts) { roles.insert(.apiServer) }
        if isHost(in: datastoreHosts) { roles.insert(.etcdMember) }
        return roles
    }

    func isDatastoreHost(in hosts: Set<String>) -> Bool { isHost(in: hosts.withShortNames) }

    fileprivate func isHost(in hosts: Set<String>) -> Bool {
        !hosts.isEmpty && !hosts.isDisjoint(with: namesAndAddresses)
    }
}

/// The pods of API servers and of etcd, by node.
private struct ControlPlanePods {
    var servers: [String: ControlPlane.ComponentHealth] = [:]
    var members: [String: ControlPlane.ComponentHealth] = [:]
    var eventMembers: [String: ControlPlane.ComponentHealth] = [:]
    /// etcd pods outside of the system namespaces. They count as the cluster's etcd only if no other members are found.
    var nonSystemMembers: [String: ControlPlane.ComponentHealth] = [:]

    init(of cluster: Cluster) {
        for index in cluster.podIndices(whereTemplate: \.mayRunControlPlane) {
            let pod = cluster.pods[index]
            guard let node = pod.node, pod.isMirror || !pod.isFinished else { continue }
            let components = pod.controlPlaneComponents
            let health = pod.isHealthy ? ControlPlane.ComponentHealth.healthy : .notReady(pod.id)
            if components.contains(.apiServer) { Self.record(health, on: node, in: &servers) }
            if components.contains(.eventsEtcdMember), ControlPlane.isSystemNamespace(pod.id.namespace) {
                Self.record(health, on: node, in: &eventMembers)
            }
            guard components.contains(.etcdMember) else { continue }
            if ControlPlane.isSystemNamespace(pod.id.namespace) {
                Self.record(health, on: node, in: &members)
            } else {
                Self.record(health, on: node, in: &nonSystemMembers)
            }
        }
    }

    /// Returns the health of the etcd pods, by node. `nodes` have an etcd member.
    ///
    /// If the system namespaces have no etcd pods, those of other namespaces are used. They must run on most of
    /// `nodes`, because the cluster's own etcd needs a quorum.
    func etcdHealth(on nodes: Set<String>) -> [String: ControlPlane.ComponentHealth] {
        if !members.isEmpty { return members }
        let strays = nonSystemMembers.filter { nodes.contains($0.key) }
        return strays.count * 2 > nodes.count ? strays : [:]
    }

    /// Records a control-plane pod's health. If a node has two pods of one component, the unhealthy one wins.
    private static func record(
        _ health: ControlPlane.ComponentHealth,
        on node: String,
        in nodes: inout [String: ControlPlane.ComponentHealth]
    ) {
        if nodes[node] == nil || health != .healthy { nodes[node] = health }
    }
}
