import BackendAPI
import ClusterModel
import Rollout
import Support

/// Finds the nodes and the pods with which the connections of a node in maintenance are tried.
actor PeerFinder: RunPart {
    unowned let executor: RunExecutor
    /// The nodes outside the plan that cannot make tests. Their login is not tried again.
    private var nodesWithoutTests: Set<String> = []

    init(_ executor: RunExecutor) { self.executor = executor }

    private static let maxPeers = 2
    /// The search for peers ends after this many logins, because a site might allow none outside the plan.
    private static let maxPeerLogins = 4
    private static let maxRemotePods = 3

    func surroundings(
        of name: String,
        with inUse: ConnectionsInUse,
        _ connections: ConnectionChecker
    ) async -> NodeSurroundings {
        var around = NodeSurroundings(node: name)
        guard let cluster = run.cluster else { return around }
        for node in cluster.nodes {
            for address in node.addresses.union([node.address].compactMap(\.self)) {
                around.nodesByAddress[address] = node.name
            }
        }
        let (others, servers) = (
            ControlNodes.nodesInService(except: name, in: run), cluster.snapshot.controlPlane.members
        )
        let clients = Set(inUse.ports.flatMap(\.clients).compactMap { around.nodesByAddress[$0] })
        let peers = await testingNodes(among: others, limit: Self.maxPeers, connections)
        around.peers = peers.map(\.name)
        async let destinations = destinationsOfPods(on: peers, thatCanMoveTo: name, connections)
        let clientNodes = await testingNodes(among: others.filter { clients.contains($0.name) }, limit: 3, connections)
        around.clientNodes = Set(clientNodes.map(\.name))
        around.kubeletPort = run.recorded.nodeBaselines[name]?.offer["kubelet-port"].flatMap { Int($0) }
        let (controlPlane, workers) = (
            others.filter { servers[$0.name] != nil }, others.filter { servers[$0.name] == nil }
        )
        if around.kubeletPort != nil {
            around.controlPlanePeer = await testingNodes(among: controlPlane, limit: 1, connections).first?.name
        }
        around.services = await connections.serviceTargets()
        // The users' pods run on workers, so those come first.
        let homes = (workers + controlPlane).lazy
            .map { ($0.name, cluster.pods(on: $0.name).filter { $0.isHealthy && !$0.isBatch && !$0.isInHostNetwork }) }
            .filter { !$0.1.isEmpty }
        around.remotePods = await Array(homes.prefix(Self.maxRemotePods)).concurrentMap(limit: Self.maxRemotePods) {
            home in
            await connections.remotePod(among: home.1, on: home.0)
        }.compactMap(\.self)
        around.destinationsOfOtherPods = await destinations
        return around
    }

    private func destinationsOfPods(
        on peers: [Node],
        thatCanMoveTo name: String,
        _ connections: ConnectionChecker
    ) async -> [ConnectionTest] {
        guard let cluster = run.cluster, let node = cluster.node(name) else { return [] }
        let senders = peers.filter { cluster.pods(on: $0.name).contains { cluster.allowsSuccessor(of: $0, on: node) } }
        return await senders.concurrentMap(limit: Self.maxPeers) { peer in
            await tryOrLog { try await connections.destinationsOfPods(on: peer) } ?? []
        }.flatMap(\.self)
    }

    func pathSources(for node: Node, _ connections: ConnectionChecker) async -> PathSources {
        let controls = ControlNodes.controls(for: node.name, in: run)
        let peers = await testingNodes(among: controls, limit: Self.maxPeers, connections)
        let others = Dictionary(
            uniqueKeysWithValues: ControlNodes.nodesInService(except: node.name, in: run).map { ($0.name, $0) }
        )
        return PathSources(node: node, others: others, peers: peers)
    }

    private func testingNodes(among nodes: [Node], limit: Int, _ connections: ConnectionChecker) async -> [Node] {
        var found: [Node] = []
        for node in nodes.filter({ !nodesWithoutTests.contains($0.name) }).prefix(Self.maxPeerLogins)
        where found.count < limit {
            if await connections.canTest(from: node, running: run.cluster?.pods(on: node.name) ?? []) {
                found.append(node)
            } else if run.nodes[node.name] == nil {
                nodesWithoutTests.insert(node.name)
            }
        }
        return found
    }
}
