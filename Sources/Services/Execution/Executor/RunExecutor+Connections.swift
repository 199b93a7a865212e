import BackendAPI
import ClusterModel
import Rollout
import Support

/// Compares the connections of maintained nodes with the baseline.
extension RunExecutor {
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

    /// Throws a `FailedAttempt` unless the probe pod has each connection that it had before the maintenance.
    func compareConnections(of pod: PodID, on name: String) async throws {
        guard let connections, let baseline = stateMachine.recorded.baseline else { return }
        let before = baseline.connections(on: name)
        guard before != ProbePodConnections() else { return }
        let noData = FailedAttempt(.noData, "the connections of its probe pod could not be tried")
        guard let node = stateMachine.cluster?.node(name), let address = await connections.address(of: pod, on: name)
        else {
            throw noData
        }
        let (sources, isSource) = (sources(except: name), baseline.sources.contains(name))
        async let outgoing = connections.connect(from: address, on: node, keepsLogin: isSource)
        let endpoints = before.ports.map { TCPEndpoint(address.host, port: $0) }
        let answers = await connections.connect(to: endpoints, from: sources) { $0 != .lost }
        let now = await outgoing
        let lost = answers.filter { $0.value.result == .lost }
        if let (endpoint, answer) = lost.min(by: { $0.key.port < $1.key.port }) {
            let text: LocalizableMessage =
                lost.count > 1 && lost.count == answers.count
                ? "none of \(lost.count) ports answers \(answer.source)" : answer.failureText(port: endpoint.port)
            throw FailedAttempt(.loss, "the probe pod cannot be reached: \(text)")
        }
        if answers.count < endpoints.count {
            guard sources.isEmpty else { throw noData }
            try await skip(.connectionsToPods, on: name, because: "no other node could try them for \(name)")
        }
        guard before.reachesAPI || before.dnsServer != nil else { return }
        guard let now else {
            if connections.mayBecomeRoot { throw noData }
            return try await skip(.connectionsFromPods, on: name, because: "they need root on \(name)")
        }
        if before.reachesAPI, !now.reachesAPI {
            throw FailedAttempt(.loss, "the probe pod cannot reach the Service of the API")
        }
        guard let server = before.dnsServer, !now.reachesDNS else { return }
        // The DNS pods might wait for this very node. Then no other node gets an answer either.
        if await connections.isAnswering(dnsServer: server, from: sources) {
            throw FailedAttempt(.loss, "the probe pod gets no answer from the DNS server \(now.dnsServer)")
        }
        try await skip(.connectionsFromPods, on: name, because: "DNS answered no other node while \(name) was tested")
    }

    // MARK: Real pods

    func reach(_ pods: [PodID], on node: String) async throws -> [RunEvent] {
        _ = try await connect(to: pods.compactMap { stateMachine.cluster?.pod($0) }, on: node)
        return []
    }

    /// Connects to the pods, and passes the results to the state machine and to the record of downtime.
    func connect(to pods: [Pod], on node: String) async throws -> [PodReachability] {
        guard let connections, !pods.isEmpty else { return [] }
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
        return results
    }

    private func judge(
        _ ports: [ConnectionChecker.PortAnswer]?,
        of pod: Pod,
        on node: String
    ) async throws -> PodReachability.Result {
        guard let ports else {
            let noData = PodReachability.Result.noData(reason: "no connection to it could be tried")
            guard sources(except: node).isEmpty else { return noData }
            // All other nodes are in maintenance. A pod that has an answer already keeps it.
            guard let waiting = stateMachine.podsToReach.first(where: { $0.pod.uid == pod.uid }) else {
                return .unknown
            }
            guard waiting.isNew else { return noData }
            try await skip(.connectionsToPods, on: node, because: "no other node could try them for \(node)")
            return .unknown
        }
        guard let failed = ports.first(where: { $0.answer.result != .open }) else { return .reached }
        if let other = await unreachableSibling(of: pod, besides: node) {
            try await skip(
                .connectionsToPods,
                on: node,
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
