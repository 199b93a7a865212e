/// Which nodes serve the API, and which have a member of etcd.
///
/// These are two facts. No single label tells them: installers use different ones, people take them away, and etcd may have
/// nodes of its own. So everything that tells them is read.
package struct ControlPlane: Hashable, Sendable {
    /// How an API server or a member of etcd is, by its pod.
    package enum Health: Hashable, Sendable {
        /// Its pod is Ready, or such pods cannot be seen in this cluster.
        case healthy
        case notReady(PodID)
        /// Other nodes have such a pod, and this one has none.
        case missing
        /// Its node says that it does not count for the majority.
        case withoutVote(EtcdVoteProblem)
    }

    /// API servers by node.
    package private(set) var servers: [String: Health] = [:]
    /// Members of etcd, or of what the cluster keeps its state in, by node.
    package private(set) var members: [String: Health] = [:]
    /// How many of the members have a vote. dqlite gives it to three, and another one gets it if one of these is off.
    package private(set) var voters = 0
    /// Members of a second etcd for the events, by node. An API server that has one is not ready without its majority.
    package private(set) var eventMembers: [String: Health] = [:]

    /// Whether the node does either.
    package func contains(_ node: String) -> Bool { servers[node] != nil || members[node] != nil }
}

extension ControlPlane {
    /// Looks at every node, and at every pod once.
    fileprivate init(of cluster: Cluster) {
        let pods = ControlPlanePods(of: cluster)
        var servers = Set(pods.servers.keys)
        var declaredMembers: Set<String> = []
        var withoutEtcd: Set<String> = []
        var voteProblems: [String: EtcdVoteProblem] = [:]
        for node in cluster.nodes {
            let roles = node.declaredRoles
            if roles.contains(.apiServer) || node.isHost(in: cluster.apiHosts) { servers.insert(node.name) }
            let isMember = roles.contains(.etcdMember) || node.isHost(in: cluster.datastoreHosts.withShortNames)
            if isMember { declaredMembers.insert(node.name) }
            if roles == .apiServer || node.labelsEtcdMembers { withoutEtcd.insert(node.name) }
            if let problem = node.voteProblem { voteProblems[node.name] = problem }
        }
        var members = declaredMembers.union(pods.members.keys)
        if members.isEmpty { members = Set(pods.nonSystemMembers.keys) }
        // Most installers put etcd beside the API server and say no more; it may be a service of the machine, without a pod.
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

    private static func health(of nodes: Set<String>, _ pods: [String: Health]) -> [String: Health] {
        Dictionary(uniqueKeysWithValues: nodes.map { ($0, pods[$0] ?? (pods.isEmpty ? .healthy : .missing)) })
    }
}

extension Cluster {
    /// What the nodes do for the cluster itself. It costs a look at all pods.
    package var controlPlane: ControlPlane { ControlPlane(of: self) }
}

extension Set<String> {
    /// With the first part of each name: a node may be called `cp-1` where others say `cp-1.example.com`.
    fileprivate var withShortNames: Set<String> {
        union(compactMap { name in name.contains { $0.isLetter } ? name.prefix { $0 != "." }.description : nil })
    }
}

extension Node {
    /// k3s and RKE2 put a label on each node that has a member of etcd: others keep the state in a database elsewhere, or in a
    /// file.
    fileprivate var labelsEtcdMembers: Bool {
        let suffix = kubeletVersion?.suffix ?? ""
        return suffix.hasPrefix("+k3s") || suffix.hasPrefix("+rke2")
    }

    fileprivate func isHost(in hosts: Set<String>) -> Bool { !hosts.isEmpty && !hosts.isDisjoint(with: names) }
}

/// The pods of API servers and of etcd, by node.
private struct ControlPlanePods {
    var servers: [String: ControlPlane.Health] = [:]
    var members: [String: ControlPlane.Health] = [:]
    var eventMembers: [String: ControlPlane.Health] = [:]
    /// Of etcd outside of the system's namespaces: it is the cluster's where nothing else tells of one, else somebody's own.
    var nonSystemMembers: [String: ControlPlane.Health] = [:]

    init(of cluster: Cluster) {
        for index in cluster.podIndices(whereTemplate: \.mayRunControlPlane) {
            let pod = cluster.pods[index]
            guard let node = pod.node, pod.isMirror || !pod.isFinished else { continue }
            let components = pod.controlPlaneComponents
            let health = pod.isHealthy ? ControlPlane.Health.healthy : .notReady(pod.id)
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

    /// Those of the cluster's own etcd, whose members are on these nodes.
    ///
    /// Without a majority the API would not answer: fewer strays belong to another etcd, and say nothing of this one.
    func etcdHealth(on nodes: Set<String>) -> [String: ControlPlane.Health] {
        if !members.isEmpty { return members }
        let strays = nonSystemMembers.filter { nodes.contains($0.key) }
        return strays.count * 2 > nodes.count ? strays : [:]
    }

    /// Of two such pods on one node, the one that is not well counts.
    private static func record(
        _ health: ControlPlane.Health,
        on node: String,
        in nodes: inout [String: ControlPlane.Health]
    ) {
        if nodes[node] == nil || health != .healthy { nodes[node] = health }
    }
}
