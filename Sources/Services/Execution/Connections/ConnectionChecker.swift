package import BackendAPI
package import ClusterModel
import Config
package import NodeAPI
import Rollout
import Support

/// Whether a run compares connections.
package enum ConnectionChecks: Sendable {
    case made(by: ConnectionChecker)
    case skipped(reason: LocalizableMessage)

    var checker: ConnectionChecker? { if case .made(let checker) = self { checker } else { nil } }

    /// Why no connection to a pod can be made. Nil if the run can try them.
    var obstacleForPods: LocalizableMessage? {
        switch self {
        case .made(let checker): checker.api == nil ? ConnectionChecker.noPodNetwork : nil
        case .skipped(let reason): reason
        }
    }

    package static let unsupported = skipped(reason: ConnectionChecker.noPodNetwork)
}

/// Tries connections on the machines. The baseline and the checks after a maintenance use the same methods.
package actor ConnectionChecker {
    /// What the sources have got from one endpoint.
    struct Answer {
        var result: ConnectionResult
        var source: String
        var httpStatus: Int?
    }

    static let noPodNetwork: LocalizableMessage = "this check is supported only on Kubernetes"
    private static let maxPortsOfPod = 4

    /// Nil if the orchestrator does not tell the addresses of pods.
    nonisolated let api: (any PodNetworkAPI)?
    nonisolated let mayBecomeRoot: Bool
    var pulls = PullHistory()
    private let tester: any ConnectionTester
    private let resolve: @Sendable (Node) -> NodeSSHTarget
    private var services: ServiceTargets?
    private var firstServices: ServiceTargets?
    /// The boot ID of each node when it was last used. An SSH connection from an earlier boot would hang.
    private var bootIDs: [String: String] = [:]
    private var testingNodes: Set<String> = []

    package init(
        api: (any PodNetworkAPI)?,
        tester: any ConnectionTester,
        mayBecomeRoot: Bool,
        target: @escaping @Sendable (Node) -> NodeSSHTarget
    ) {
        (self.api, self.tester, self.mayBecomeRoot, resolve) = (api, tester, mayBecomeRoot, target)
    }

    func canTest(from node: Node, running pods: [Pod]) async -> Bool {
        if testingNodes.contains(node.name) { return true }
        let ids = pods.filter { $0.isHealthy && !$0.isMirror }.prefix(8).map(\.uid) + (api == nil ? [node.uid] : [])
        if ids.allSatisfy(\.isEmpty) { return false }
        let answer = await tryOrLog {
            try await tester.canTest(from: target(of: node), ids: ids, asRoot: mayBecomeRoot && api == nil)
        }
        if answer == true { testingNodes.insert(node.name) }
        return answer == true
    }

    /// - Parameter kubeletPort: nil if the node does not report one.
    func connectionsInUse(on node: Node, running pods: [Pod], kubeletPort: Int?) async throws -> ConnectionsInUse {
        let target = await target(of: node)
        let repositories = pods.flatMap(\.images).map { $0.name.replacing(/(:[^\/@]*)?(@.*)?$/, with: "") + "@" }
        var declared = ConnectionsInUse.Declared()
        declared.addresses = [node.address].compactMap(\.self) + node.addresses.sorted() + [target.ssh.host]
        declared.sshPort = target.ssh.port
        let hostPorts = pods.flatMap(\.hostPorts).filter { $0.protocol == "TCP" }.map(\.port)
        declared.ports = [kubeletPort].compactMap(\.self) + Set(hostPorts).sorted()
        declared.nodePorts = await serviceTargets().nodePorts
        declared.apiHost = await serviceTargets().api?.host ?? ""
        let lines = try await tester.listConnections(
            on: target,
            repositories: Set(repositories).sorted(),
            asRoot: mayBecomeRoot
        )
        return ConnectionsInUse(lines: lines, declared: declared)
    }

    func destinationsOfPods(on node: Node) async throws -> [ConnectionTest] {
        let target = await target(of: node)
        var declared = ConnectionsInUse.Declared()
        declared.sshPort = target.ssh.port
        let lines = try await tester.listConnections(on: target, repositories: nil, asRoot: mayBecomeRoot)
        return ConnectionsInUse(lines: lines, declared: declared).ofPods
    }

    func address(of pod: PodID, on node: String) async -> PodAddress? {
        guard let api else { return nil }
        if let address = api.watchedAddress(ofProbePod: pod) { return address }
        return await tryOrLog { try await api.podAddresses(on: node).first { $0.id == pod } }
    }

    /// Returns one of these pods, if possible one that a Service sends connections to.
    func remotePod(among pods: [Pod], on node: String) async -> NodeSurroundings.RemotePod? {
        guard let api, let addresses = await tryOrLog({ try await api.podAddresses(on: node) }) else { return nil }
        let services = await serviceTargets()
        let all = pods.compactMap { pod in
            addresses.first { $0.uid == pod.uid }.map { (address: $0, port: services.ports(of: pod, at: $0).first) }
        }
        return (all.first { $0.port != nil } ?? all.first).map {
            NodeSurroundings.RemotePod(address: $0.address, node: node, port: $0.port ?? 80)
        }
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
        let answers = await connectOnce(to: pods, on: node, required: required, from: sources)
        // A release might have moved the port of a Service since the run has read it.
        guard required != nil, !answers.values.joined().allSatisfy(\.isOpen), let api,
            let current = await tryOrLog({ try await api.serviceTargets() })
        else { return answers }
        let isChanged = pods.contains { current.targetPorts(of: $0) != services?.targetPorts(of: $0) }
        services = current
        return isChanged ? await connectOnce(to: pods, on: node, required: required, from: sources) : answers
    }

    private func connectOnce(
        to pods: [Pod],
        on node: String,
        required: [WorkloadID: Set<Int>]?,
        from sources: [Node]
    ) async -> [PodID: [PortAnswer]] {
        guard let api, !pods.isEmpty, let addresses = await tryOrLog({ try await api.podAddresses(on: node) }) else {
            return [:]
        }
        let services = await serviceTargets()
        guard self.services != nil else { return [:] }
        let targets = pods.flatMap { pod -> [(address: PodAddress, port: Int, isNew: Bool, isHTTP: Bool)] in
            guard let address = addresses.first(where: { $0.uid == pod.uid }), let workload = pod.workload else {
                return []
            }
            let known = firstServices?.ports(of: pod, at: address) ?? []
            let ports = services.ports(of: pod, at: address).filter {
                required == nil || required?[workload]?.contains($0) == true || !known.contains($0)
            }
            return ports.prefix(Self.maxPortsOfPod).map {
                (address, $0, required != nil && !known.contains($0), services.speaksHTTP(pod, on: $0, at: address))
            }
        }
        let tests = targets.map { ConnectionTest(.tcp, $0.address.host, port: $0.port) }
        let requests = targets.filter(\.isHTTP).map { ConnectionTest(.http, $0.address.host, port: $0.port) }
        let answers = await connect(tests + requests, from: sources)
        let withoutPorts = Set(addresses.map(\.id)).intersection(pods.map(\.id)).subtracting(targets.map(\.address.id))
        var all: [PodID: [PortAnswer]] = Dictionary(uniqueKeysWithValues: withoutPorts.map { ($0, []) })
        for ((pod, port, isNew, _), test) in zip(targets, tests) {
            guard var answer = answers[test] else { continue }
            // A pod of the old release lacks the new port. Its refusal still proves the way to the pod.
            if isNew, answer.result == .refused { answer.result = .open }
            let hasProbe = pod.readinessPorts.contains { pod.port($0) == port }
            let status = answers[ConnectionTest(.http, pod.host, port: port)]?.httpStatus
            all[pod.id, default: []].append(
                PortAnswer(port: port, answer.result, status: status, from: answer.source, hasReadinessProbe: hasProbe)
            )
        }
        return all
    }

    /// Makes each test from the first source. A failure might be the source's own, so a second one tries again.
    private func connect(_ tests: [ConnectionTest], from sources: [Node]) async -> [ConnectionTest: Answer] {
        var (answers, remaining, attempts) = ([ConnectionTest: Answer](), tests, 0)
        for source in sources where !remaining.isEmpty && attempts < 2 {
            let batch = ConnectionTestBatch(remaining, asRoot: false, timeoutSeconds: 2)
            let results = await run(batch, on: source).filter { $0.value.result != .untestable }
            if !results.isEmpty { attempts += 1 }
            for (test, answer) in results where answers[test] == nil || answer.result == .open {
                let status = test.kind == .http ? answer.details.first.flatMap { Int($0) } : nil
                answers[test] = Answer(result: answer.result, source: source.name, httpStatus: status)
            }
            remaining.removeAll { results[$0]?.result == .open || $0.kind == .http && !results.isEmpty }
        }
        return answers
    }

    func run(
        _ tests: [ConnectionTest],
        on node: Node,
        from origin: ConnectionTestBatch.Origin = .machine,
        timeout: Int
    ) async -> [ConnectionTest: ConnectionAnswer] {
        var seen: Set<ConnectionTest> = []
        let distinct = tests.filter { seen.insert($0).inserted }
        let batch = ConnectionTestBatch(distinct, from: origin, asRoot: mayBecomeRoot, timeoutSeconds: timeout)
        return await run(batch, on: node)
    }

    private func run(_ batch: ConnectionTestBatch, on node: Node) async -> [ConnectionTest: ConnectionAnswer] {
        if batch.tests.isEmpty { return [:] }
        return await tryOrLog { try await tester.run(batch, on: target(of: node)) } ?? [:]
    }

    /// Sends each request through the API server to the kubelet of the probe pod.
    func send(
        _ tests: [ConnectionTest],
        toProbePod pod: PodID,
        timeout: Int
    ) async -> [ConnectionTest: ConnectionAnswer] {
        guard let api else { return [:] }
        let results = await tests.concurrentMap(limit: tests.count) { test in
            await tryOrLog {
                let request: KubeletRequest = test.kind == .logs ? .logs : .stream
                let hasArrived = try await api.send(request, toProbePod: pod, timeout: .seconds(4 * timeout))
                return ConnectionAnswer(hasArrived.map { $0 ? .open : .lost } ?? .untestable)
            }
        }
        return zip(tests, results).reduce(into: [:]) { $0[$1.0] = $1.1 }
    }

    func disconnect(_ node: Node) async { await tester.disconnect(resolve(node)) }

    func serviceTargets() async -> ServiceTargets {
        if services == nil, let api, let read = await tryOrLog({ try await api.serviceTargets() }) {
            (services, firstServices) = (read, read)
        }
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
