import BackendAPI
import ClusterModel
import Planning
import Rollout
import Support

/// Records what works before the first cordon, and checks that the nodes which will get pods can start one.
extension RunExecutor {
    private struct NodeBaseline: Sendable {
        var node: Node
        var start: ProbePodOutcome?
        var probePod = ProbePodConnections()
        /// The open ports of each pod of a Service.
        var pods: [(workload: WorkloadID, ports: Set<Int>)] = []
        var workingSources: Set<String> = []
    }

    /// With four sources, this stays below the ten sessions that sshd allows on one connection.
    private static let maxConcurrentNodes = 24
    private static let maxSources = 4
    /// Of the nodes outside the plan, only those with the fewest pods are tried. The scheduler prefers them.
    private static let maxOtherNodes = 50

    func recordBaseline() async throws -> [RunEvent] {
        guard let cluster = stateMachine.cluster else { return [] }
        var seen: Set<String> = []
        let planned = stateMachine.spec.waves.dropFirst(stateMachine.waveIndex).flatMap(\.nodes)
            .filter { stateMachine.nodes[$0]?.phase == .pending && seen.insert($0).inserted }.compactMap(cluster.node)
        // The pods of a workload are alike, so two of them stand for all.
        let moving = Dictionary(
            grouping: planned.flatMap { cluster.pods(on: $0.name) }.filter(\.isEvictable),
            by: \.workload
        )
        .values.flatMap { $0.prefix(1) + $0.suffix(1) }
        let firstWave = Set(stateMachine.currentWave?.nodes ?? [])
        func mightGetPods(_ node: Node) -> Bool {
            !firstWave.contains(node.name)
                && moving.contains { $0.node != node.name && cluster.allowsSuccessor(of: $0, on: node) }
        }
        let others = cluster.nodes.filter {
            $0.takesProbePod && !seen.contains($0.name) && !stateMachine.isBackInService($0.name)
        }
        .sorted { cluster.pods(on: $0.name).count < cluster.pods(on: $1.name).count }
        var receivers: [Node] = []
        for node in others where receivers.count < Self.maxOtherNodes && mightGetPods(node) { receivers.append(node) }
        let sources = stateMachine.spec.returnsNodes ? await chooseSources(among: planned, orElse: others, cluster) : []
        let own = planned.filter { $0.takesProbePod && (!sources.isEmpty || mightGetPods($0)) }
        let work = own.enumerated().map { ($1, sources.rotated(by: $0)) } + receivers.map { ($0, []) }
        let results = try await work.concurrentMap(limit: Self.maxConcurrentNodes) {
            try await self.baseline(of: $0.0, from: $0.1)
        }
        guard stateMachine.stopReason == nil else { return [] }
        for result in results.sorted(by: { $0.node.name < $1.node.name }) {
            let name = result.node.name
            if case .unavailable(let reason?) = result.start { try await skip(.podStart, because: reason) }
            guard case .failed(let reason, _) = result.start, mightGetPods(result.node) else { continue }
            return [
                .drifted(reason: "\(name) would get pods, but cannot start one: \(reason); repair it, or cordon it")
            ]
        }
        let measured = results.filter { seen.contains($0.node.name) }
        let baseline = merged(measured)
        if stateMachine.spec.returnsNodes, !planned.isEmpty {
            try await reportGaps(of: baseline, measured, hasSources: !sources.isEmpty)
        }
        return [.baselineRecorded(baseline: baseline)]
    }

    /// Says once in a run that a check is not made.
    func skip(_ check: SkippedCheck, because reason: LocalizableMessage) async throws {
        // The end of a run cancels the checks in progress. Their missing answers say nothing about the cluster.
        try Task.checkCancellation()
        if stateMachine.recorded.skippedChecks.contains(check) { return }
        try await recordEvent(.checkSkipped(check: check, reason: reason))
    }

    /// Chooses nodes of different waves, so that one of them is always in service.
    private func chooseSources(
        among planned: [Node],
        orElse others: [Node],
        _ cluster: WatchedClusterCache
    ) async -> [Node] {
        guard let connections else { return [] }
        func usable(_ nodes: some Sequence<Node>) async -> [Node] {
            await Array(nodes).concurrentMap(limit: Self.maxSources) { node in
                await connections.canTest(from: node, running: cluster.pods(on: node.name)) ? node : nil
            }.compactMap(\.self)
        }
        let candidates = planned.filter { $0.takesProbePod && setup.jobs[$0.name]?.usesSSH == true }
        let indices = Set((0..<Self.maxSources).map { $0 * (candidates.count - 1) / (Self.maxSources - 1) })
        let own = await usable(candidates.indices.filter(indices.contains).map { candidates[$0] })
        let earlier = self.sources(except: nil).filter { source in !own.contains { $0.name == source.name } }
        let known = own + earlier
        // A login to a node outside the plan might be refused, so it is tried only if it is needed.
        guard (1...2).contains(known.count) else { return known }
        return known + (await usable(others.filter { other in !known.contains { $0.name == other.name } }.prefix(2)))
    }

    private func baseline(of node: Node, from all: [Node]) async throws -> NodeBaseline {
        var result = NodeBaseline(node: node)
        let sources = all.filter { $0.name != node.name }
        let start = try await withProbePod(
            on: node.name,
            timeout: probeTimeoutInService,
            while: { stateMachine.stopReason == nil }
        ) { pod in
            guard let connections, !all.isEmpty, let address = await connections.address(of: pod, on: node.name) else {
                return nil
            }
            async let outgoing = connections.connect(from: address, on: node, keepsLogin: sources.count < all.count)
            let endpoints = await connections.portsForProbePod().map { TCPEndpoint(address.host, port: $0) }
            let answers = await connections.connect(to: endpoints, from: sources) { $0 != .lost }.filter {
                $0.value.result != .lost
            }
            result.probePod.ports = answers.keys.map(\.port).sorted()
            result.workingSources = Set(answers.values.map(\.source))
            if let outgoing = await outgoing {
                result.probePod.dnsServer = outgoing.reachesDNS ? outgoing.dnsServer : nil
                result.probePod.reachesAPI = outgoing.reachesAPI
            }
            return nil
        }
        result.start = start
        guard let connections, !sources.isEmpty, stateMachine.stopReason == nil else { return result }
        let pods =
            stateMachine.cluster?.pods(on: node.name).filter { $0.isHealthy && !$0.isBatch && !$0.isMirror } ?? []
        let answers = await connections.connect(to: pods, on: node.name, required: nil, from: sources)
        for pod in pods {
            guard let workload = pod.workload, let open = answers[pod.id]?.filter({ $0.answer.result == .open }) else {
                continue
            }
            result.pods.append((workload, Set(open.map(\.port))))
            result.workingSources.formUnion(open.map(\.answer.source))
        }
        // Only a source that has worked is used later. So all of them try one pod on each other.
        let reached = pods.first { answers[$0.id]?.contains { $0.answer.result == .open } == true }
        guard let reached, sources.count < all.count else { return result }
        for source in sources where !result.workingSources.contains(source.name) {
            let ports = await connections.connect(to: [reached], on: node.name, required: nil, from: [source])[
                reached.id
            ]
            if ports?.contains(where: { $0.answer.result == .open }) == true {
                result.workingSources.insert(source.name)
            }
        }
        return result
    }

    /// A resumed run keeps what an earlier process has recorded about the nodes that have begun.
    private func merged(_ results: [NodeBaseline]) -> RunBaseline {
        let earlier = stateMachine.recorded.baseline ?? RunBaseline()
        var nodes = Dictionary(uniqueKeysWithValues: stateMachine.nodes.keys.map { ($0, earlier.connections(on: $0)) })
        for result in results { nodes[result.node.name] = result.probePod }
        var baseline = RunBaseline(nodes: nodes)
        let ports = Dictionary(results.flatMap(\.pods).map { ($0.workload, $0.ports) }) { $0.intersection($1) }
        baseline.workloads = earlier.workloads.merging(ports) { $1 }.filter { !$0.value.isEmpty }
        baseline.sources = Set(results.flatMap(\.workingSources) + earlier.sources).sorted()
        return baseline
    }

    private func reportGaps(of baseline: RunBaseline, _ results: [NodeBaseline], hasSources: Bool) async throws {
        if case .skipped(let reason) = connectionChecks { return try await skip(.connectionsToPods, because: reason) }
        guard hasSources else {
            return try await skip(.connectionsToPods, because: "no node can open them over SSH, with bash and timeout")
        }
        let started = results.filter { $0.start == .passed }
        let workloads = Set(results.flatMap(\.pods).map(\.workload)).filter { baseline.workloads[$0] == nil }
        let unreached = workloads.sorted().map { "\($0)" } + started.filter(\.probePod.ports.isEmpty).map(\.node.name)
        let isolated = started.filter { $0.probePod.dnsServer == nil || !$0.probePod.reachesAPI }.map(\.node.name)
        for (check, names) in [(SkippedCheck.connectionsToPods, unreached), (.connectionsFromPods, isolated)]
        where !names.isEmpty {
            try await skip(check, because: "they could not be made before the maintenance, for \(Self.list(names))")
        }
    }
}

extension Node {
    /// The manifest of the probe pod is for Linux.
    fileprivate var takesProbePod: Bool { ready && !unschedulable && labels["kubernetes.io/os"] ?? "linux" == "linux" }
}

extension [Node] {
    fileprivate func rotated(by steps: Int) -> [Node] {
        isEmpty ? [] : Array(self[(steps % count)...] + self[..<(steps % count)])
    }
}
