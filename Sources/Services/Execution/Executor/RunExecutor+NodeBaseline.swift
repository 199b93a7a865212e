import BackendAPI
import ClusterModel
import Planning
import Rollout
import Support

/// Records what a node has in use and offers, before its steps.
extension RunExecutor {
    private static let retryTimeout: Duration = .seconds(8)

    /// Lists the node's connections while its pods still use them. A node that a script has changed keeps its baseline.
    func recordNodeBaseline(of name: String) async throws {
        guard stateMachine.run.spec.returnsNodes, !stateMachine.run.recorded.needsChecks(name),
            setup.jobs[name]?.steps.isEmpty == false, let cluster = stateMachine.run.cluster,
            let node = cluster.node(name)
        else { return }
        let pods = cluster.pods(on: name)
        var baseline = NodeBaseline()
        if let podNetwork = checks.podNetwork {
            baseline.offer = NodeOfferComparison.offer(
                of: node,
                facts: try await podNetwork.nodeFacts(of: name),
                pods: pods
            )
        }
        if let connections, await connections.canTest(from: node, running: pods) {
            do {
                let kubeletPort = baseline.offer["kubelet-port"].flatMap { Int($0) }
                baseline.untried = try await connections.connectionsInUse(
                    on: node,
                    running: pods,
                    kubeletPort: kubeletPort
                )
            } catch {
                try await skip(.connectionsInUse, on: name, because: "they cannot be listed on \(name): \(error)")
            }
        } else if connections != nil {
            let reason: LocalizableMessage = "\(name) shows none of its pods over SSH, or has no perl, python3 or curl"
            try await skip(.connectionsInUse, on: name, because: reason)
        }
        guard baseline != stateMachine.run.recorded.nodeBaselines[name] ?? NodeBaseline() else { return }
        machinePaths[name] = nil
        try await recordEvent(.nodeBaselineRecorded(node: name, baseline: baseline))
    }

    /// Tries the connections of the drained node, and keeps those that work. Meanwhile, the probe pod starts
    /// and the machine's state is saved.
    func tryConnections(of name: String) async throws -> [RunEvent] {
        guard var baseline = stateMachine.run.recorded.nodeBaselines[name], let inUse = baseline.untried.take() else {
            return []
        }
        guard let connections else { return [.nodeBaselineRecorded(node: name, baseline: baseline)] }
        let effect = RunEffect.tryConnections(node: name)
        guard let node = stateMachine.run.cluster?.node(name) else {
            if stateMachine.run.attempts(of: effect)?.isLast != true {
                throw FailedAttempt(.noData, "the cluster cannot be seen")
            }
            try await skip(.connectionsInUse, on: name, because: "the cluster cannot be seen")
            return [.nodeBaselineRecorded(node: name, baseline: baseline)]
        }
        // Swarm stops its global services only now. Their ports must be closed here, as they are in the comparison.
        if connections.api == nil { try await control.closeForMaintenance(node: name, owner: setup.run.id) }
        var hasProbePod = false
        if node.ready,
            case .created = try await nodeChecks.probePods.findOrCreate(on: name)
        {
            hasProbePod = true
        }
        if stateMachine.run.attempts(of: effect) == nil { machinePaths[name] = nil }
        let waitsOnlyForProbePod = machinePaths[name] != nil
        async let isSaved: Void = waitsOnlyForProbePod ? () : nodeChecks.machines.saveStateAhead(of: name)
        do {
            baseline.paths = try await workingPaths(of: node, inUse, hasProbePod: hasProbePod, connections)
        } catch let attempt as FailedAttempt {
            // A retry for the probe pod does not save the machine's state again, so the saving must not be cancelled.
            await isSaved
            throw attempt
        }
        await isSaved
        try Task.checkCancellation()
        machinePaths[name] = nil
        return [.nodeBaselineRecorded(node: name, baseline: baseline)]
    }

    /// Returns the connections that work, first those of the machine and then those of the probe pod. If that pod has
    /// not started yet, the next attempt takes the machine's results from `machinePaths`.
    private func workingPaths(
        of node: Node,
        _ inUse: ConnectionsInUse,
        hasProbePod: Bool,
        _ connections: ConnectionChecker
    ) async throws -> [NetworkPath] {
        let name = node.name
        let (around, paths): (NodeSurroundings, [NetworkPath])
        if let known = machinePaths[name] {
            (around, paths) = known
        } else {
            around = await surroundings(of: name, with: inUse, connections)
            let candidates = around.machinePaths(for: inUse, hasProbePod: hasProbePod && connections.mayBecomeRoot)
            paths = try await workingPaths(among: candidates, on: node, probePod: nil, connections)
            machinePaths[name] = (around, paths)
        }
        if around.peers.isEmpty, stateMachine.run.cluster?.snapshot.onlyNode == nil {
            try await skip(.connectionsInUse, on: name, because: "no other node could try them for \(name)")
        }
        guard hasProbePod else { return paths }
        let own = try await workingPodPaths(of: node, inUse, around, connections)
        try await reportGaps(in: own, on: name, hasPeers: !around.peers.isEmpty)
        return paths + own
    }

    private func workingPodPaths(
        of node: Node,
        _ inUse: ConnectionsInUse,
        _ around: NodeSurroundings,
        _ connections: ConnectionChecker
    ) async throws -> [NetworkPath] {
        let effect = RunEffect.tryConnections(node: node.name)
        do {
            guard
                case .created(let pod) = try await nodeChecks.probePods.start(on: node.name, for: effect),
                let address = await connections.address(of: pod, on: node.name)
            else { return [] }
            let hasResolver = machinePaths[node.name]?.paths.contains { $0.test.kind == .resolver } ?? true
            let candidates = around.podPaths(for: inUse, of: address, hasResolver: hasResolver)
            return try await workingPaths(among: candidates, on: node, probePod: address, connections)
        } catch is FailedAttempt where stateMachine.run.attempts(of: effect)?.isLast == true {
            return []
        }
    }

    /// Throws a `FailedAttempt` for some seconds if a test ends with an error. After that, it reports the gap.
    private func workingPaths(
        among candidates: [NetworkPath],
        on node: Node,
        probePod: PodAddress?,
        _ connections: ConnectionChecker
    ) async throws -> [NetworkPath] {
        var places = await pathSources(for: node, connections)
        places.probePod = probePod
        let working = await connections.workingPaths(among: withoutWaived(candidates), places)
        if working.isComplete { return working.paths }
        let check = stateMachine.run.attempts(of: .tryConnections(node: node.name))
        let hasTime = check.map { !$0.isLast && time.now.since($0.since) < Self.retryTimeout } ?? true
        if hasTime { throw Self.untriedConnections }
        try await skip(
            .connectionsInUse,
            on: node.name,
            because: "some tests have ended with an error for \(node.name)"
        )
        return working.paths
    }

    private func reportGaps(in podPaths: [NetworkPath], on node: String, hasPeers: Bool) async throws {
        let reason: LocalizableMessage = "they could not be made before the maintenance, for \(node)"
        if !podPaths.contains(where: { $0.check == .kubeletRequests }), !isWaived(code: "connection/kubelet") {
            let reason: LocalizableMessage = "they do not work for the probe pod, or need the present docs/rbac.yaml"
            try await skip(.kubeletRequests, on: node, because: reason)
        }
        if hasPeers, !podPaths.contains(where: { $0.check == .connectionsToPods }) {
            try await skip(.connectionsToPods, on: node, because: reason)
        }
        if !podPaths.contains(where: { $0.test.kind == .dns }) || !podPaths.contains(where: { $0.destination == .api })
        {
            try await skip(.connectionsFromPods, on: node, because: reason)
        }
    }
}
