import BackendAPI
import ClusterModel
import Rollout
import Support

/// Compares the connections of maintained nodes with the baseline.
extension RunExecutor {
    private static let pollInterval: Duration = .milliseconds(100)
    private static let retryInterval: Duration = .seconds(2)
    private static let shortestCheckInterval: Duration = .seconds(5)
    private static let maxNodesPerRound = 8
    /// The number of attempts after which a check that gives no result is reported as not made.
    private static let maxAttempts = 3

    var connections: ConnectionChecker? { if case .made(let checker) = connectionChecks { checker } else { nil } }

    /// The nodes that can open connections now, those without maintenance first.
    func sources(except node: String?) -> [Node] {
        let all = (stateMachine.recorded.baseline?.sources ?? []).compactMap { stateMachine.cluster?.node($0) }
            .filter { $0.ready && $0.name != node }
        return all.filter {
            stateMachine.nodes[$0.name]?.isUntouched != false && !stateMachine.isBackInService($0.name)
        }
            + all.filter { stateMachine.isBackInService($0.name) }
    }

    // MARK: The probe pod

    /// Describes a connection that the probe pod had before the maintenance, and lacks now.
    func lostConnection(of pod: PodID, on name: String) async throws -> LocalizableMessage? {
        guard let connections, let baseline = stateMachine.recorded.baseline else { return nil }
        let before = baseline.connections(on: name)
        var open: Set<SkippedCheck> = before.ports.isEmpty ? [] : [.connectionsToPods]
        if before.reachesAPI || before.dnsServer != nil { open.insert(.connectionsFromPods) }
        for attempt in 0..<Self.maxAttempts where !open.isEmpty {
            if attempt > 0 { try await time.sleep(until: time.now + Self.retryInterval * attempt) }
            guard let node = stateMachine.cluster?.node(name),
                let address = await connections.address(of: pod, on: name)
            else { continue }
            let (sources, isSource) = (sources(except: name), baseline.sources.contains(name))
            async let outgoing = connections.connect(from: address, on: node, keepsLogin: isSource)
            let endpoints = before.ports.map { TCPEndpoint(address.host, port: $0) }
            let answers = await connections.connect(to: endpoints, from: sources) { $0 != .lost }
            let now = await outgoing
            if let (endpoint, answer) = answers.filter({ $0.value.result == .lost }).min(by: {
                $0.key.port < $1.key.port
            }) {
                return "the probe pod cannot be reached: \(answer.failureText(port: endpoint.port))"
            }
            if !answers.isEmpty { open.remove(.connectionsToPods) }
            guard let now else { continue }
            if before.reachesAPI, !now.reachesAPI { return "the probe pod cannot reach the Service of the API" }
            if let server = before.dnsServer, !now.reachesDNS {
                // The DNS pods might wait for this very node. Then no other node gets an answer either.
                if await connections.isAnswering(dnsServer: server, from: sources) {
                    return "the probe pod gets no answer from the DNS server \(now.dnsServer)"
                }
                try await skip(.connectionsFromPods, because: "DNS answered no other node while \(name) was tested")
            }
            open.remove(.connectionsFromPods)
        }
        for check in SkippedCheck.allCases.filter(open.contains) {
            try await skip(check, because: "they could not be tried for \(name)")
        }
        return nil
    }

    // MARK: Real pods

    /// Connects to each new pod on a maintained node, and again to all pods there at growing intervals. The number of
    /// connections stays small, because a server such as MySQL blocks a host after a hundred empty ones.
    func watchConnections() async throws {
        var lastChecks: [String: Instant] = [:]
        var nextRound = time.now
        while true {
            try await time.sleep(until: time.now + Self.pollInterval)
            guard stateMachine.cluster != nil, !stateMachine.isIdle(at: time.now, for: .zero) else { continue }
            let isRound = time.now >= nextRound
            let pods = stateMachine.podsToReach.filter { $0.isNew || isRound }.map(\.pod)
            var work = Dictionary(grouping: pods) { $0.node ?? "" }
            if isRound {
                nextRound = time.now + Self.retryInterval
                let due = stateMachine.nodes.filter { node, progress in
                    guard stateMachine.isBackInService(node) else { return false }
                    let last = max(lastChecks[node] ?? progress.phaseStartedAt, progress.phaseStartedAt)
                    return time.now >= last + max(Self.shortestCheckInterval, last.since(progress.phaseStartedAt) / 2)
                }
                for node in due.keys.prefix(Self.maxNodesPerRound) {
                    (work[node], lastChecks[node]) = (comparedPods(on: node), time.now)
                }
            }
            _ = try await Array(work).concurrentMap(limit: Self.maxNodesPerRound) {
                try await self.reach($0.value, on: $0.key)
            }
        }
    }

    /// The node's Ready pods whose workloads were reached before the maintenance.
    func comparedPods(on node: String) -> [Pod] {
        let workloads = stateMachine.recorded.baseline?.workloads ?? [:]
        return stateMachine.cluster?.pods(on: node).filter {
            $0.isHealthy && $0.workload.flatMap { workloads[$0] } != nil
        } ?? []
    }

    /// Connects to the pods, and passes the results to the state machine and to the record of downtime.
    ///
    /// - Returns: false if a connection has failed.
    func reach(_ pods: [Pod], on node: String) async throws -> Bool {
        guard let connections, !pods.isEmpty else { return true }
        let (start, required) = (time.now, stateMachine.recorded.baseline?.workloads ?? [:])
        let answers = await connections.connect(to: pods, on: node, required: required, from: sources(except: node))
        var results: [PodReachability] = []
        for pod in pods where stateMachine.cluster?.pod(pod.id).map({ $0.isHealthy && $0.uid == pod.uid }) == true {
            results.append(PodReachability(of: pod, try await judge(answers[pod.id], of: pod, on: node)))
        }
        // The results of a cancelled check are dropped, because a failed connection counts only after a second node
        // has tried it too.
        try Task.checkCancellation()
        for result in results {
            // A new pod that is not reached has never served, so its time as a Ready pod does not end an outage.
            let readyAt = stateMachine.podsToReach.first { $0.isNew && $0.pod.uid == result.uid }?.since
            let since = readyAt.map { $0 + .seconds(-1) } ?? start
            try await recordSamples(healthSampler.samples(after: result, since: since))
        }
        stateMachine.receive(.podsChecked(results), at: time.now)
        enqueue(.outcome([], of: nil))
        return results.allSatisfy { $0.result == .reached || $0.result == .unknown }
    }

    private func judge(
        _ ports: [ConnectionChecker.PortAnswer]?,
        of pod: Pod,
        on node: String
    ) async throws -> PodReachability.Result {
        guard let ports else {
            try await skip(.connectionsToPods, because: "they could not be tried for \(pod.id)")
            return .unknown
        }
        guard let failed = ports.first(where: { $0.answer.result != .open }) else { return .reached }
        if let other = await unreachableSibling(of: pod, besides: node) {
            try await skip(
                .connectionsToPods,
                because: "\(other) cannot be reached either, on a node without maintenance"
            )
            return .unknown
        }
        let mayOpenLater = failed.answer.result == .refused && !failed.hasReadinessProbe
        return .failed(reason: failed.answer.failureText(port: failed.port), mayOpenLater: mayOpenLater)
    }

    /// A NetworkPolicy that is newer than the baseline blocks the workload's other pods too.
    private func unreachableSibling(of pod: Pod, besides node: String) async -> PodID? {
        guard let connections, !podsWithReachedSibling.contains(pod.uid) else { return nil }
        let sibling = stateMachine.cluster?.snapshot.pods.first { other in
            other.workload == pod.workload && other.isHealthy && other.node != node
                && other.node.flatMap { stateMachine.nodes[$0]?.isUntouched } != false
        }
        guard let sibling, let home = sibling.node else { return nil }
        let (required, sources) = (
            stateMachine.recorded.baseline?.workloads, sources(except: home).filter { $0.name != node }
        )
        let answers =
            await connections.connect(to: [sibling], on: home, required: required, from: sources)[sibling.id] ?? []
        if answers.contains(where: { $0.answer.result != .open }),
            stateMachine.cluster?.pod(sibling.id)?.isHealthy == true
        {
            return sibling.id
        }
        podsWithReachedSibling.insert(pod.uid)
        return nil
    }
}
