import BackendAPI
import ClusterModel
import Rollout

/// The parts of the cluster with which one node's connections are tried.
struct NodeSurroundings: Sendable {
    /// A Ready pod on another node, which stands for all pods there.
    struct RemotePod: Sendable {
        var address: PodAddress
        var node: String
        var port: Int
    }

    var node: String
    /// Other nodes that can make tests now. They stand in for clients outside the cluster.
    var peers: [String] = []
    /// A control-plane node that can make tests. A firewall may keep all others from the kubelet's port.
    var controlPlanePeer: String?
    var kubeletPort: Int?
    /// The clients of the node's ports that are nodes and can make tests.
    var clientNodes: Set<String> = []
    var nodesByAddress: [String: String] = [:]
    var remotePods: [RemotePod] = []
    /// Where the pods of the peers connect to. The first node has the fewest pods, and gets theirs after its maintenance.
    var destinationsOfOtherPods: [ConnectionTest] = []
    var services = ServiceTargets()

    private static let maxClientsOfPort = 2
    private static let maxDestinationsOfOtherPods = 12
    private static let maxPortsOfProbePod = 16
    private static let maxWebServices = 2
    private static let handshakesWithWebService = 8
    /// The discard port of RFC 863. Nothing listens there, so no program sees the many handshakes.
    private static let closedPort = 9

    /// Returns the paths into and out of the machine. Some of them might not work.
    ///
    /// - Parameter hasProbePod: false if the machine has to stand in for its pods.
    func machinePaths(for inUse: ConnectionsInUse, hasProbePod: Bool) -> [NetworkPath] {
        let own = [NetworkPath.Source.machine(node: node)]
        var paths = inUse.ports.flatMap(incomingPaths)
        paths += inUse.addresses.map { NetworkPath(from: machines(peers), to: .node, ConnectionTest(.packet, $0)) }
        paths += inUse.addresses.prefix(1).map { NetworkPath(from: machines(peers), to: .node, .init(.speed, $0)) }
        paths += inUse.addresses.prefix(1).map { lossPath(to: .node, at: $0) }
        for port in inUse.ports where port.isTunnel {
            let address = nodesByAddress.filter { $0.value == peers.first && $0.key.isIPv6 == port.test.host.isIPv6 }
            guard let (host, peer) = address.min(by: { $0.key < $1.key }) else { continue }
            paths.append(NetworkPath(from: own, to: .otherNode(name: peer), .init(.udp, host, port: port.test.port)))
        }
        let names = [ConnectionTest(.resolver), ConnectionTest(.hostsFile)]
        let tests = inUse.ofMachine + (hasProbePod ? [] : destinationsOfPods(inUse)) + names
        paths += outgoingPaths(tests, from: .machine(node: node))
        // Near the end of a run, the node of the first pod is in maintenance itself, so a second pod is tried too.
        paths += remotePods.prefix(2).flatMap { self.paths(to: $0, from: .machine(node: node)) }
        return paths.filter { !$0.sources.isEmpty }
    }

    /// Returns the paths into and out of the probe pod. Some of them might not work.
    ///
    /// - Parameter hasResolver: false if the machine has no DNS server, so that a pod's query for an outside name would
    ///   only time out.
    func podPaths(for inUse: ConnectionsInUse, of probePod: PodAddress, hasResolver: Bool) -> [NetworkPath] {
        let dns =
            [ConnectionTest(.dns), ConnectionTest(.dnsOverTCP)] + (hasResolver ? [ConnectionTest(.resolver)] : [])
        let secondFamily = services.secondFamily.map { ConnectionTest(.tcp, $0.host, port: $0.port) }
        let environment = PodEnvironment.allCases.map { ConnectionTest(.podEnvironment, name: $0.rawValue) }
        let destinations = destinationsOfPods(inUse)
        let webServices = destinations.filter { $0.port == 80 && services.names[$0.host] != nil }
        let webTests = webServices.prefix(Self.maxWebServices).flatMap(Self.tests(ofWebService:))
        var paths = outgoingPaths(dns + destinations + webTests + secondFamily + environment, from: .probePod)
        paths += remotePods.flatMap { self.paths(to: $0, from: .probePod) }
        paths += [ConnectionTest(.logs), ConnectionTest(.stream)].map {
            NetworkPath(from: [.apiServer], to: .probePod, $0)
        }
        // A firewall can close the port of one application only, so the probe pod is tried on the ports of the Services.
        let ports = services.usualPorts.isEmpty ? [80] : Array(services.usualPorts.prefix(Self.maxPortsOfProbePod))
        let pods = remotePods.filter { peers.contains($0.node) }.map {
            NetworkPath.Source.pod(node: $0.node, uid: $0.address.uid)
        }
        for (index, host) in probePod.hosts.firstOfEachFamily.enumerated() {
            let tests = ports.prefix(index == 0 ? ports.count : 1).map { ConnectionTest(.tcp, host, port: $0) }
            paths += tests.map { NetworkPath(from: machines(peers), to: .probePod, $0, acceptsRefusal: true) }
            paths.append(NetworkPath(from: machines(peers), to: .probePod, ConnectionTest(.packet, host)))
            paths.append(lossPath(to: .probePod, at: host))
            let datagram = ConnectionTest(.udp, host, port: Self.closedPort)
            paths.append(NetworkPath(from: machines(peers), to: .probePod, datagram))
            paths.append(NetworkPath(from: pods, to: .probePod, tests[0], acceptsRefusal: true))
        }
        return paths.filter { !$0.sources.isEmpty }
    }

    /// A proxy that intercepts web traffic accepts every handshake, so only a request shows who answers. Stale Service
    /// rules send only some connections to pods that are gone, so one handshake is not enough. The name keeps them apart.
    private static func tests(ofWebService service: ConnectionTest) -> [ConnectionTest] {
        [ConnectionTest(.http, service.host, port: service.port)]
            + (1...handshakesWithWebService).map {
                ConnectionTest(.tcp, service.host, port: service.port, name: "\($0)")
            }
    }

    private func lossPath(to destination: NetworkPath.Destination, at host: String) -> NetworkPath {
        NetworkPath(from: machines(peers), to: destination, ConnectionTest(.loss, host, port: Self.closedPort))
    }

    private func destinationsOfPods(_ inUse: ConnectionsInUse) -> [ConnectionTest] {
        // A pod that uses an agent on its own node does so on each node, so that address says nothing here.
        let others = destinationsOfOtherPods.filter { !inUse.ofPods.contains($0) && nodesByAddress[$0.host] == nil }
        return inUse.ofPods + others.prefix(Self.maxDestinationsOfOtherPods)
    }

    /// A client that is a node tries the port itself, because a firewall may admit only such clients.
    private func incomingPaths(to port: ConnectionsInUse.Port) -> [NetworkPath] {
        let clients = port.clients.compactMap { nodesByAddress[$0] }.filter(clientNodes.contains)
        var sources = Set(clients).sorted().prefix(Self.maxClientsOfPort).map { [$0] }
        if port.test.port == kubeletPort, let controlPlanePeer {
            if !clients.contains(controlPlanePeer) { sources.append([controlPlanePeer]) }
        } else if clients.isEmpty || port.clients.contains(where: { nodesByAddress[$0] == nil }) {
            sources.append(peers)
        }
        // Cilium translates a connection to a NodePort on the sending node, so a peer's test never reaches this one.
        let isNodePort = port.test.kind == .tcp && services.nodePorts.contains { $0 == port.test.port }
        let all = sources.map(machines) + (port.hasSSHClient || isNodePort ? [[.operator]] : [])
        return all.map { NetworkPath(from: $0, to: .node, port.test, acceptsRefusal: port.isDirect) }
    }

    private func outgoingPaths(_ tests: [ConnectionTest], from source: NetworkPath.Source) -> [NetworkPath] {
        let api = services.api.map { ConnectionTest(.tcp, $0.host, port: $0.port) }
        var seen: Set<ConnectionTest> = []
        return ([api].compactMap(\.self) + tests).filter { seen.insert($0).inserted }.map { test in
            let destination: NetworkPath.Destination =
                if test == api {
                    .api
                } else if [.tcp, .http].contains(test.kind), let name = services.names[test.host] {
                    .service(name: name)
                } else if let other = nodesByAddress[test.host] {
                    other == node ? .node : .otherNode(name: other)
                } else {
                    .other
                }
            return NetworkPath(from: [source], to: destination, test)
        }
    }

    private func paths(to pod: RemotePod, from source: NetworkPath.Source) -> [NetworkPath] {
        let destination = NetworkPath.Destination.pod(name: "\(pod.address.id)", node: pod.node)
        return pod.address.hosts.firstOfEachFamily.flatMap { host in
            [
                NetworkPath(from: [source], to: destination, .init(.tcp, host, port: pod.port), acceptsRefusal: true),
                NetworkPath(from: [source], to: destination, .init(.packet, host)),
            ]
        }
    }

    private func machines(_ names: [String]) -> [NetworkPath.Source] { names.map { .machine(node: $0) } }
}
