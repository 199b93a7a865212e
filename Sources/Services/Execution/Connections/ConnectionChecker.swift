package import BackendAPI
package import ClusterModel
import Support

/// Whether a run compares connections.
package enum ConnectionChecks: Sendable {
    case made(by: ConnectionChecker)
    case skipped(reason: LocalizableMessage)

    package static let unsupported = skipped(reason: "only Kubernetes has this check")
}

/// Tries connections to pods and from pods. The baseline and the checks after a maintenance use the same methods.
package actor ConnectionChecker {
    /// What the sources have got from one endpoint.
    struct Answer {
        var result: ConnectionResult
        var source: String
    }

    /// The result for one port of a Service on one pod.
    struct PortAnswer {
        var port: Int
        var answer: Answer
        var hasReadinessProbe: Bool
    }

    private static let maxPortsOfPod = 4
    private static let maxPortsOfProbePod = 16

    private let api: any PodNetworkAPI
    private let tester: any ConnectionTester
    private let resolve: @Sendable (Node) -> NodeSSHTarget
    nonisolated let mayBecomeRoot: Bool
    private var services: ServiceTargets?
    /// The boot ID of each node when it was last used. An SSH connection from an earlier boot would hang.
    private var bootIDs: [String: String] = [:]

    package init(
        api: any PodNetworkAPI,
        tester: any ConnectionTester,
        mayBecomeRoot: Bool,
        target: @escaping @Sendable (Node) -> NodeSSHTarget
    ) {
        (self.api, self.tester, self.mayBecomeRoot, resolve) = (api, tester, mayBecomeRoot, target)
    }

    func canTest(from node: Node, running pods: [Pod]) async -> Bool {
        let uids = pods.filter { $0.isHealthy && !$0.isMirror }.prefix(8).map(\.uid)
        if uids.isEmpty { return false }
        return await tryOrLog { try await tester.canTest(from: target(of: node), podUIDs: uids) } == true
    }

    /// A firewall can close the port of one application only, so the probe pod is tried on the ports of the Services.
    func portsForProbePod() async -> [Int] {
        let ports = await serviceTargets().usualPorts.prefix(Self.maxPortsOfProbePod)
        return ports.isEmpty ? [80] : ports.sorted()
    }

    func address(of pod: PodID, on node: String) async -> PodAddress? {
        if let address = api.watchedAddress(ofProbePod: pod) { return address }
        return await tryOrLog { try await api.podAddresses(on: node).first { $0.id == pod } }
    }

    /// Connects to the ports of the Services of these pods.
    ///
    /// - Parameter required: the only ports to try, by workload. Nil to try all.
    /// - Returns: an empty list for a pod without such ports, and nothing for a pod whose ports could not be tried.
    func connect(
        to pods: [Pod],
        on node: String,
        required: [WorkloadID: Set<Int>]?,
        from sources: [Node]
    ) async -> [PodID: [PortAnswer]] {
        guard !pods.isEmpty, let addresses = await tryOrLog({ try await api.podAddresses(on: node) }) else {
            return [:]
        }
        let services = await serviceTargets()
        guard self.services != nil else { return [:] }
        let targets = pods.flatMap { pod -> [(address: PodAddress, endpoint: TCPEndpoint)] in
            guard let address = addresses.first(where: { $0.uid == pod.uid }), let workload = pod.workload else {
                return []
            }
            let ports = services.ports(of: pod, at: address).filter {
                required == nil || required?[workload]?.contains($0) == true
            }
            return ports.prefix(Self.maxPortsOfPod).map { (address, TCPEndpoint(address.host, port: $0)) }
        }
        let answers = await connect(to: targets.map(\.endpoint), from: sources) { $0 == .open }
        let withoutPorts = Set(addresses.map(\.id)).intersection(pods.map(\.id)).subtracting(targets.map(\.address.id))
        return targets.reduce(into: Dictionary(uniqueKeysWithValues: withoutPorts.map { ($0, []) })) { all, target in
            guard let answer = answers[target.endpoint] else { return }
            let (pod, port) = (target.address, target.endpoint.port)
            let hasProbe = pod.readinessPorts.contains { pod.port($0) == port }
            all[pod.id, default: []].append(PortAnswer(port: port, answer: answer, hasReadinessProbe: hasProbe))
        }
    }

    /// Tries each endpoint from the first source. A failure might be the source's own, so a second one tries again.
    func connect(
        to endpoints: [TCPEndpoint],
        from sources: [Node],
        isGood: @Sendable (ConnectionResult) -> Bool
    ) async -> [TCPEndpoint: Answer] {
        var (answers, remaining, attempts) = ([TCPEndpoint: Answer](), endpoints, 0)
        for source in sources where !remaining.isEmpty && attempts < 2 {
            let results = await tryOrLog { try await tester.connect(to: remaining, from: target(of: source)) } ?? [:]
            if !results.isEmpty { attempts += 1 }
            for (endpoint, result) in results where answers[endpoint] == nil || isGood(result) {
                answers[endpoint] = Answer(result: result, source: source.name)
            }
            remaining.removeAll { results[$0].map(isGood) == true }
        }
        return answers
    }

    /// - Parameter keepsLogin: true if other checks might use the SSH connection to this node.
    func connect(from pod: PodAddress, on node: Node, keepsLogin: Bool) async -> OutgoingConnections? {
        guard mayBecomeRoot else { return nil }
        let (target, api) = await (target(of: node), serviceTargets().api)
        let result = await tryOrLog { try await tester.connect(fromPod: pod.uid, on: target, api: api) }
        if !keepsLogin { await tester.disconnect(target) }
        return result
    }

    func isAnswering(dnsServer: String, from sources: [Node]) async -> Bool {
        let endpoint = TCPEndpoint(dnsServer, port: 53)
        return await connect(to: [endpoint], from: sources) { $0 == .open }[endpoint]?.result == .open
    }

    private func serviceTargets() async -> ServiceTargets {
        if services == nil, let read = await tryOrLog({ try await api.serviceTargets() }) { services = read }
        return services ?? ServiceTargets()
    }

    private func target(of node: Node) async -> NodeSSHTarget {
        let target = resolve(node)
        if let earlier = bootIDs.updateValue(node.bootID, forKey: node.name), earlier != node.bootID {
            await tester.disconnect(target)
        }
        return target
    }
}

extension ConnectionChecker.Answer {
    func failureText(port: Int) -> LocalizableMessage {
        result == .refused
            ? "port \(port) refuses connections from \(source)" : "port \(port) does not answer \(source)"
    }
}
