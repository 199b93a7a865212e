import BackendAPI
import ClusterModel
import Planning
import Rollout
import Support

/// The measurements of a baseline that is not complete yet.
struct BaselineDraft {
    struct Measurement {
        enum ProbePodOutcome: Hashable {
            case passed
            case failed(reason: LocalizableMessage)
            case unavailable(reason: LocalizableMessage)
        }

        var node: Node
        var isPlanned: Bool
        var mightGetPods: Bool
        /// The nodes that try the connections, in this order.
        var sources: [Node]
        var start: ProbePodOutcome?
        /// The open ports of each pod of a Service.
        var pods: [(workload: WorkloadID, ports: Set<Int>)] = []
    }

    var nodes: [String: Measurement]
    var hasPlannedNodes: Bool
    var hasSources: Bool
    /// For each workload: whether a source has reached its pods.
    var reach: [WorkloadID: [String: Bool]] = [:]
}

/// Records what works before the first cordon, and checks that the nodes which will get pods can start one.
extension RunExecutor {
    private typealias Measurement = BaselineDraft.Measurement

    private static let maxSources = 4
    /// Of the nodes outside the plan, only those with the fewest pods are tried. The scheduler prefers them.
    private static let maxOtherNodes = 50

    func recordBaseline() async throws -> [RunEvent] {
        guard let cluster = stateMachine.run.cluster else { return [] }
        guard let draft = baselineDraft else {
            await planBaseline(cluster)
            return []
        }
        return try await finishBaseline(draft, cluster)
    }

    private func planBaseline(_ cluster: WatchedClusterCache) async {
        var seen: Set<String> = []
        let planned = stateMachine.run.spec.waves.dropFirst(stateMachine.run.waveIndex).flatMap(\.nodes)
            .filter { stateMachine.run.nodes[$0]?.phase == .pending && seen.insert($0).inserted }.compactMap(
                cluster.node
            )
        // The pods of a workload are alike, so two of them stand for all.
        let moving = Dictionary(
            grouping: planned.flatMap { cluster.pods(on: $0.name) }.filter(\.isEvictable),
            by: \.workload
        )
        .values.flatMap { $0.prefix(1) + $0.suffix(1) }
        let firstWave = Set(stateMachine.run.currentWave?.nodes ?? [])
        func mightGetPods(_ node: Node) -> Bool {
            !firstWave.contains(node.name)
                && moving.contains { $0.node != node.name && cluster.allowsSuccessor(of: $0, on: node) }
        }
        let others = cluster.nodes.filter {
            $0.takesProbePod && !seen.contains($0.name) && !stateMachine.run.isBackInService($0.name)
        }
        .sorted { cluster.pods(on: $0.name).count < cluster.pods(on: $1.name).count }
        var receivers: [Node] = []
        for node in others where receivers.count < Self.maxOtherNodes && mightGetPods(node) { receivers.append(node) }
        let sources =
            stateMachine.run.spec.returnsNodes ? await chooseSources(among: planned, orElse: others, cluster) : []
        let own = planned.filter { $0.takesProbePod && (!sources.isEmpty || mightGetPods($0)) }
        let work = own.enumerated().map { ($1, sources.rotated(by: $0)) } + receivers.map { ($0, []) }
        let nodes = work.map { node, sources in
            (
                node.name,
                Measurement(
                    node: node,
                    isPlanned: seen.contains(node.name),
                    mightGetPods: mightGetPods(node),
                    sources: sources
                )
            )
        }
        baselineDraft = BaselineDraft(
            nodes: Dictionary(uniqueKeysWithValues: nodes),
            hasPlannedNodes: !planned.isEmpty,
            hasSources: !sources.isEmpty
        )
        stateMachine.receive(.baselinePlanned(nodes: work.map(\.0.name)), at: time.now)
    }

    private func finishBaseline(_ draft: BaselineDraft, _ cluster: WatchedClusterCache) async throws -> [RunEvent] {
        let results = draft.nodes.values.sorted { $0.node.name < $1.node.name }
        for result in results {
            if case .unavailable(let reason) = result.start { try await skip(.podStart, because: reason) }
            guard case .failed(let reason) = result.start, result.mightGetPods else { continue }
            let name = result.node.name
            return [
                .drifted(reason: "\(name) would get pods, but cannot start one: \(reason); repair it, or cordon it")
            ]
        }
        let measured = results.filter(\.isPlanned)
        var baseline = merged(measured, reach: draft.reach)
        baseline.pods = PodBaseline.podBaseline(in: cluster, stateMachine.run)
        if stateMachine.run.spec.returnsNodes {
            let services = try await nodeChecks.services.workingServices().union(
                stateMachine.run.recorded.baseline?.services ?? []
            )
            baseline.services = services.isEmpty ? nil : services.sorted { ($0.name, $0.source) < ($1.name, $1.source) }
        }
        if stateMachine.run.spec.returnsNodes, draft.hasPlannedNodes {
            try await reportGaps(of: baseline, measured, hasSources: draft.hasSources)
        }
        baselineDraft = nil
        return [.baselineRecorded(baseline: baseline)]
    }

    /// Records that a check is not made for the node, or for the whole run.
    func skip(_ check: SkippedCheck, on node: String? = nil, because reason: LocalizableMessage) async throws {
        // The end of a run cancels the checks in progress. Their missing answers say nothing about the cluster.
        try Task.checkCancellation()
        if stateMachine.run.recorded.skippedChecks[check]?.contains(node) == true { return }
        try await recordEvent(.checkSkipped(check: check, reason: reason, node: node))
    }

    /// Chooses nodes of different waves, so that one of them is always in service.
    private func chooseSources(
        among planned: [Node],
        orElse others: [Node],
        _ cluster: WatchedClusterCache
    ) async -> [Node] {
        guard let connections, connections.api != nil else { return [] }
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
        // A login to a node outside the plan might be refused, so it is tried only if it is needed. Three sources are not
        // enough: one has the pod, and two can be in maintenance.
        guard (1..<Self.maxSources).contains(known.count) else { return known }
        // Only a running pod shows that a login has reached the right machine.
        let outside = others.filter { other in
            !known.contains { $0.name == other.name } && cluster.pods(on: other.name).contains(where: \.isHealthy)
        }
        return known + (await usable(outside.prefix(min(2, Self.maxSources - known.count))))
    }

    func measure(_ node: String) async throws -> [RunEvent] {
        if var result = baselineDraft?.nodes[node] {
            try await measureProbePod(&result)
            await measurePods(&result)
            baselineDraft?.nodes[node] = result
        }
        stateMachine.receive(.nodeMeasured(node), at: time.now)
        return []
    }

    private func measureProbePod(_ result: inout Measurement) async throws {

        let effect = RunEffect.measureNode(node: result.node.name)
        do {
            switch try await nodeChecks.probePods.start(on: result.node.name, for: effect) {
            case .refused(let reason): result.start = .unavailable(reason: LocalizableMessage(reason))
            case .created: result.start = .passed
            case nil: break
            }
        } catch let attempt as FailedAttempt where stateMachine.run.attempts(of: effect)?.isLast == true {
            result.start = .failed(reason: attempt.reason)
        }
    }

    /// The first source tries all pods. Each other source tries a workload once, unless the first has failed.
    private func measurePods(_ result: inout Measurement) async {
        let node = result.node.name
        guard let connections, stateMachine.run.stopReason == nil else { return }
        let pods = stateMachine.run.cluster?.pods(on: node).filter { $0.isHealthy && !$0.isBatch && !$0.isMirror } ?? []
        var (openPorts, complete) = ([PodID: Set<Int>](), Set<PodID>())
        for source in result.sources where source.name != node {
            let due = pods.filter { pod in
                guard let workload = pod.workload else { return false }
                return !complete.contains(pod.id)
                    || openPorts[pod.id] != nil && baselineDraft?.reach[workload]?[source.name] == nil
            }
            let answers = await connections.connect(to: due, on: node, required: nil, from: [source])
            for pod in due {
                guard let workload = pod.workload, let ports = answers[pod.id] else { continue }
                let open = Set(ports.filter { $0.answer.result == .open }.map(\.port))
                if open.count == ports.count { complete.insert(pod.id) }
                if ports.isEmpty { continue }
                openPorts[pod.id, default: []].formUnion(open)
                let hasReached = !open.isEmpty && open == openPorts[pod.id]
                let earlier = baselineDraft?.reach[workload]?[source.name]
                baselineDraft?.reach[workload, default: [:]][source.name] = hasReached && earlier != false
            }
        }
        result.pods = pods.compactMap { pod in
            pod.workload.flatMap { workload in openPorts[pod.id].map { (workload, $0) } }
        }
    }

    /// A resumed run keeps what an earlier process has recorded.
    private func merged(_ results: [Measurement], reach: [WorkloadID: [String: Bool]]) -> RunBaseline {
        var baseline = stateMachine.run.recorded.baseline ?? RunBaseline()
        let ports = Dictionary(results.flatMap(\.pods).map { ($0.workload, $0.ports) }) { $0.intersection($1) }
        var limited = baseline.limitedSources ?? [:]
        for (workload, answers) in reach where answers.values.contains(false) && ports[workload]?.isEmpty == false {
            // A workload that all sources have reached before must not lose one through a step of this run.
            guard baseline.workloads[workload] == nil || limited[workload] != nil else { continue }
            limited[workload, default: []].formUnion(answers.filter(\.value).keys)
        }
        baseline.limitedSources = limited.isEmpty ? nil : limited
        baseline.workloads = baseline.workloads.merging(ports) { $0.union($1) }.filter { !$0.value.isEmpty }
        baseline.sources = Set(reach.values.flatMap { $0.filter(\.value).keys } + baseline.sources).sorted()
        return baseline
    }

    private func reportGaps(of baseline: RunBaseline, _ results: [Measurement], hasSources: Bool) async throws {
        if case .skipped(let reason) = checks.connections { return try await skip(.connectionsToPods, because: reason) }
        guard hasSources else {
            let reason: LocalizableMessage = "no node can open them over SSH, with perl, python3 or curl"
            return try await skip(
                .connectionsToPods,
                because: connections?.api == nil ? ConnectionChecker.noPodNetwork : reason
            )
        }
        let unreached = Set(results.flatMap(\.pods).map(\.workload)).filter { baseline.workloads[$0] == nil }
        if unreached.isEmpty { return }
        let names = LocalizableMessage.list(unreached.sorted().map { "\($0)" })
        try await skip(.connectionsToPods, because: "they could not be made before the maintenance, for \(names)")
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
