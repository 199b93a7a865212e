import BackendAPI
import ClusterModel
import Rollout
import Support

/// Compares the connections of a maintained node with its baseline.
extension RunExecutor {
    /// Throws a `FailedAttempt` unless the probe pod has each connection that it had before the maintenance.
    func compareConnections(of pod: PodID, on name: String) async throws {
        guard let connections else { return }
        let recorded = stateMachine.run.recorded
        let api = await connections.serviceTargets().api
        let all = recorded.nodeBaselines[name]?.paths ?? recorded.baseline?.earlierPaths(of: name, api: api) ?? []
        if all.isEmpty, recorded.nodeBaselines[name] == nil {
            try await skip(.connectionsInUse, on: name, because: "the earlier state of \(name) cannot be read")
        }
        // The first comparison of the machine has the other paths. A later test of the node has only this one.
        let paths = all.filter { $0.needsProbePod || !recorded.machinesToCompare.contains(name) }
        if paths.isEmpty { return }
        guard let address = await connections.address(of: pod, on: name) else { throw Self.untriedConnections }
        try await require(paths, on: name, probePod: address, connections)
    }

    /// Throws a `FailedAttempt` unless the machine has each connection that it had before the maintenance.
    func compareConnections(ofMachine name: String) async throws {
        let paths = stateMachine.run.recorded.nodeBaselines[name]?.paths.filter { !$0.needsProbePod } ?? []
        guard let connections, !paths.isEmpty else { return }
        try await require(paths, on: name, probePod: nil, connections)
    }

    func withoutWaived(_ paths: [NetworkPath]) -> [NetworkPath] { paths.filter { !isWaived(code: $0.code) } }

    static let untriedConnections = FailedAttempt(.noData, "its connections could not be tried")

    private func require(
        _ paths: [NetworkPath],
        on name: String,
        probePod: PodAddress?,
        _ connections: ConnectionChecker
    ) async throws {
        guard let node = stateMachine.run.cluster?.node(name) else { throw Self.untriedConnections }
        let required = withoutWaived(paths)
        var places = await pathSources(for: node, connections)
        places.probePod = probePod
        // While a path is lost, only that one is tried again. So the other destinations get few connections.
        var comparison = await connections.compare(required.filter(lostPaths[name, default: []].contains), places)
        if comparison.losses.isEmpty { comparison = await connections.compare(required, places) }
        try Task.checkCancellation()
        lostPaths[name] = comparison.losses.isEmpty ? nil : comparison.losses.map(\.path)
        if let first = comparison.losses.first {
            let texts = LostPath.texts(of: comparison.losses, on: name)
            let shown = Array(texts.prefix(3)).joined(separator: "; ")
            let list: LocalizableMessage = texts.count > 3 ? "\(shown); and \(texts.count - 3) more" : shown
            let reason: LocalizableMessage =
                first.path.test.kind == .podEnvironment
                ? "its pods get less than before its maintenance: \(list) (\(first.path.code))"
                : "a connection that worked before its maintenance fails: \(list) (\(first.path.code))"
            throw FailedAttempt(.loss, reason)
        }
        guard comparison.unanswered.isEmpty else {
            // A step that has taken the login or its sudo is the most likely cause, and the user can repair that.
            if PodStartCheck.waitBesideProbe(on: name, in: stateMachine.run) == nil {
                try await nodeChecks.machines.requireNewLogin(on: name)
            }
            throw Self.untriedConnections
        }
        // A node in service has had its comparison. Since then, the next drain has moved the pods that it was tried with.
        if stateMachine.run.isBackInService(name) { return }
        for (path, reason) in comparison.notCompared { try await skip(path.check, on: name, because: reason) }
    }
}
