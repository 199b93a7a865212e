import BackendAPI
import ClusterModel
import Rollout
import Support

/// Connects to the real pods on maintained nodes.
extension RunExecutor {
    var connections: ConnectionChecker? { if case .made(let checker) = checks.connections { checker } else { nil } }

    /// The nodes that can open connections now, those without maintenance first.
    func sources(except node: String?) -> [Node] {
        let all = (stateMachine.run.recorded.baseline?.sources ?? []).compactMap { stateMachine.run.cluster?.node($0) }
            .filter { $0.ready && $0.name != node }
        return all.filter {
            stateMachine.run.nodes[$0.name]?.isUntouched != false && !stateMachine.run.isBackInService($0.name)
        }
            + all.filter { stateMachine.run.isBackInService($0.name) }
    }

    /// The sources that have reached the pod's workload before. A NetworkPolicy might keep the others out.
    private func sources(for pod: Pod, except node: String) -> [Node] {
        let limited = pod.workload.flatMap { stateMachine.run.recorded.baseline?.limitedSources?[$0] }
        return sources(except: node).filter { limited?.contains($0.name) ?? true }
    }

    func reach(_ pods: [PodID], on node: String) async throws -> [RunEvent] {
        _ = try await connect(to: pods.compactMap { stateMachine.run.cluster?.pod($0) }, on: node)
        return []
    }

    /// Connects to the pods, and passes the results to the state machine and to the record of downtime.
    func connect(to pods: [Pod], on node: String) async throws -> [PodReachability] {
        guard let connections, !pods.isEmpty else { return [] }
        let (start, required) = (time.now, stateMachine.run.recorded.baseline?.workloads ?? [:])
        var answers: [PodID: [ConnectionChecker.PortAnswer]] = [:]
        let groups = Dictionary(grouping: pods) { sources(for: $0, except: node) }
        for (sources, pods) in groups.sorted(by: { $0.value[0].id < $1.value[0].id }) {
            answers.merge(await connections.connect(to: pods, on: node, required: required, from: sources)) { $1 }
        }
        var results: [PodReachability] = []
        for pod in pods where stateMachine.run.cluster?.pod(pod.id).map({ $0.isHealthy && $0.uid == pod.uid }) == true {
            results.append(PodReachability(of: pod, try await judge(answers[pod.id], of: pod, on: node)))
        }
        // The results of a cancelled check are dropped, because a failed connection counts only after a second node
        // has tried it too.
        try Task.checkCancellation()
        for result in results {
            // A new pod that is not reached has never served, so its time as a Ready pod does not end an outage.
            let readyAt = FailingPods.podsToReach(in: stateMachine.run).first { $0.isNew && $0.pod.uid == result.uid }?
                .since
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
            guard sources(for: pod, except: node).isEmpty else { return noData }
            // All its sources are in maintenance. A pod that has an answer already keeps it.
            guard let waiting = FailingPods.podsToReach(in: stateMachine.run).first(where: { $0.pod.uid == pod.uid })
            else {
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
        let sibling = stateMachine.run.cluster?.snapshot.pods.first { other in
            other.workload == pod.workload && other.isHealthy && other.node != node
                && other.node.flatMap { stateMachine.run.nodes[$0]?.isUntouched } != false
        }
        guard let sibling, let home = sibling.node else { return nil }
        let (required, sources) = (
            stateMachine.run.recorded.baseline?.workloads,
            sources(for: sibling, except: home).filter { $0.name != node }
        )
        let answers =
            await connections.connect(to: [sibling], on: home, required: required, from: sources)[sibling.id] ?? []
        if answers.contains(where: { $0.answer.result != .open }),
            stateMachine.run.cluster?.pod(sibling.id)?.isHealthy == true
        {
            return sibling.id
        }
        podsWithReachedSibling.insert(pod.uid)
        return nil
    }
}
