import BackendAPI
import ClusterModel
import NodeAPI
import Rollout
import Support

/// Tries the connections of a node before its steps, and again afterwards.
actor ConnectionCheck: RunPart {
    unowned let executor: RunExecutor
    private let machines: MachineCheck
    private let probePods: ProbePodCheck
    private let peers: PeerFinder
    /// The paths of each drained machine that have worked, while its probe pod still starts.
    private var machinePaths: [String: (around: NodeSurroundings, paths: [NetworkPath])] = [:]
    /// The paths that have failed in the last comparison of each node.
    private var lostPaths: [String: [NetworkPath]] = [:]

    init(_ executor: RunExecutor, machines: MachineCheck, probePods: ProbePodCheck, peers: PeerFinder) {
        self.executor = executor
        self.machines = machines
        self.probePods = probePods
        self.peers = peers
    }

    private var connections: ConnectionChecker? { checks.connections.checker }
    private var waivers: MachineWaivers { MachineWaivers(of: run, at: time.now) }

    // MARK: Before the steps

    /// Lists the node's connections while its pods still use them. A node that a script has changed keeps its baseline.
    func recordNodeBaseline(of name: String) async throws {
        guard run.spec.returnsNodes, !run.recorded.needsChecks(name),
            setup.jobs[name]?.steps.isEmpty == false, let cluster = run.cluster,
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
                try await skip(.connectionsInUse, on: name, because: "cannot list connections on \(name): \(error)")
            }
        } else if connections != nil {
            let reason: LocalizableMessage =
                """
                this check needs perl, python3 or curl on \(name), and an SSH session that can see the pods' processes
                """
            try await skip(.connectionsInUse, on: name, because: reason)
        }
        guard baseline != run.recorded.nodeBaselines[name] ?? NodeBaseline() else { return }
        machinePaths[name] = nil
        try await record(.nodeBaselineRecorded(node: name, baseline: baseline))
    }

    /// Tries the connections of the drained node, and keeps those that work. Meanwhile, the probe pod starts
    /// and the machine's state is saved.
    func tryConnections(of name: String) async throws -> [RunEvent] {
        guard var baseline = run.recorded.nodeBaselines[name], let inUse = baseline.untried.take() else {
            return []
        }
        guard let connections else { return [.nodeBaselineRecorded(node: name, baseline: baseline)] }
        let effect = RunEffect.tryConnections(node: name)
        guard let node = run.cluster?.node(name) else {
            if run.attempts(of: effect)?.isLast != true {
                throw FailedAttempt.withoutCluster
            }
            try await skip(.connectionsInUse, on: name, because: "the cluster is unreachable")
            return [.nodeBaselineRecorded(node: name, baseline: baseline)]
        }
        // Swarm stops its global services only now. Their ports must be closed here, as they are in the comparison.
        if connections.api == nil { try await control.closeForMaintenance(node: name, owner: setup.run.id) }
        var hasProbePod = false
        if node.ready,
            case .created = try await probePods.findOrCreate(on: name)
        {
            hasProbePod = true
        }
        if run.attempts(of: effect) == nil { machinePaths[name] = nil }
        let waitsOnlyForProbePod = machinePaths[name] != nil
        async let isSaved: Void = waitsOnlyForProbePod ? () : machines.saveStateAhead(of: name)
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
            around = await peers.surroundings(of: name, with: inUse, connections)
            let candidates = around.machinePaths(for: inUse, hasProbePod: hasProbePod && connections.mayBecomeRoot)
            paths = try await workingPaths(among: candidates, on: node, probePod: nil, connections)
            machinePaths[name] = (around, paths)
        }
        if around.peers.isEmpty, run.cluster?.snapshot.onlyNode == nil {
            try await skip(.connectionsInUse, on: name, because: "no other node could test connectivity to \(name)")
        }
        guard hasProbePod else { return paths }
        let own = try await workingPodPaths(of: node, inUse, around, connections)
        try await record(ConnectionVerdict.gaps(inPodPaths: own, on: name, hasPeers: !around.peers.isEmpty, waivers))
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
                case .created(let pod) = try await probePods.start(on: node.name, for: effect),
                let address = await connections.address(of: pod, on: node.name)
            else { return [] }
            let hasResolver = machinePaths[node.name]?.paths.contains { $0.test.kind == .resolver } ?? true
            let candidates = around.podPaths(for: inUse, of: address, hasResolver: hasResolver)
            return try await workingPaths(among: candidates, on: node, probePod: address, connections)
        } catch is FailedAttempt where run.attempts(of: effect)?.isLast == true {
            return []
        }
    }

    private func workingPaths(
        among candidates: [NetworkPath],
        on node: Node,
        probePod: PodAddress?,
        _ connections: ConnectionChecker
    ) async throws -> [NetworkPath] {
        var places = await peers.pathSources(for: node, connections)
        places.probePod = probePod
        let working = await connections.workingPaths(
            among: ConnectionVerdict.withoutWaived(candidates, waivers),
            places
        )
        if !working.isComplete {
            try await record(ConnectionVerdict.event(afterErrorsOn: node.name, in: run))
        }
        return working.paths
    }

    // MARK: After the steps

    /// Throws a `FailedAttempt` unless the probe pod has each connection that it had before the maintenance.
    func compareConnections(of pod: PodID, on name: String) async throws {
        guard let connections else { return }
        let recorded = run.recorded
        let api = await connections.serviceTargets().api
        let all = recorded.nodeBaselines[name]?.paths ?? recorded.baseline?.earlierPaths(of: name, api: api) ?? []
        if all.isEmpty, recorded.nodeBaselines[name] == nil {
            try await skip(.connectionsInUse, on: name, because: "cannot read the pre-maintenance baseline of \(name)")
        }
        // The first comparison of the machine has the other paths. A later test of the node has only this one.
        let paths = all.filter { $0.needsProbePod || !recorded.machinesToCompare.contains(name) }
        if paths.isEmpty { return }
        guard let address = await connections.address(of: pod, on: name) else { throw ConnectionVerdict.untried }
        try await require(paths, on: name, probePod: address, connections)
    }

    /// Throws a `FailedAttempt` unless the machine has each connection that it had before the maintenance.
    func compareConnections(ofMachine name: String) async throws {
        let paths = run.recorded.nodeBaselines[name]?.paths.filter { !$0.needsProbePod } ?? []
        guard let connections, !paths.isEmpty else { return }
        try await require(paths, on: name, probePod: nil, connections)
    }

    private func require(
        _ paths: [NetworkPath],
        on name: String,
        probePod: PodAddress?,
        _ connections: ConnectionChecker
    ) async throws {
        guard let node = run.cluster?.node(name) else { throw ConnectionVerdict.untried }
        let required = ConnectionVerdict.withoutWaived(paths, waivers)
        var places = await peers.pathSources(for: node, connections)
        places.probePod = probePod
        // While a path is lost, only that one is tried again. So the other destinations get few connections.
        var comparison = await connections.compare(required.filter(lostPaths[name, default: []].contains), places)
        if comparison.losses.isEmpty { comparison = await connections.compare(required, places) }
        try Task.checkCancellation()
        lostPaths[name] = comparison.losses.isEmpty ? nil : comparison.losses.map(\.path)
        // A step that has taken the login or its sudo is the most likely cause of errors, and the user can repair that.
        if comparison.losses.isEmpty, !comparison.unanswered.isEmpty,
            PodStartCheck.waitBesideProbe(on: name, in: run) == nil
        {
            try await machines.requireNewLogin(on: name)
        }
        try await record(ConnectionVerdict.gaps(in: comparison, on: name, run))
    }
}
