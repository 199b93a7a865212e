import BackendAPI
import ClusterModel
import Planning
import Rollout
import Support

/// Performs the actions (effects) that the run's state machine requests. Each method calls the cluster's API or a node,
/// and returns the resulting events. A check makes one attempt, and throws a `FailedAttempt` if that does not pass.
extension RunExecutor {
    func perform(_ effect: RunEffect) async throws -> [RunEvent] {
        switch effect {
        case .validateWave(let wave): try await validateWave(wave)
        case .validateEarlyStart(let nodes, _): try await validateEarlyStarts(nodes)
        case .checkGate(let gate, let position): try await checkGate(gate, position)
        case .prepare(let node): try await prepare(node)
        case .runBeforeDrain(let node): try await runBeforeDrain(on: node)
        case .runAfterReturn(let node): try await runAfterReturn(on: node)
        case .cordon(let node): try await cordon(node)
        case .evict(let node, let pod, let uid): try await evict(pod, uid, from: node)
        case .delete(let node, let pod, let uid, let waiver): try await delete(pod, uid, from: node, by: waiver)
        case .runStep(let node, let step, let bootID): try await performStep(step, on: node, rebootedFrom: bootID)
        case .undoStep(let node, let step): try await undo(step, on: node)
        case .runProbePod(let node): try await nodeChecks.verifier.probe(node)
        case .deleteProbePod(let node, let pod):
            try await without { try await nodeChecks.probePods.delete(pod, on: node) }
        case .reachPods(let node, let pods): try await without { try await nodeChecks.pods.reach(pods, on: node) }
        case .observeServices: try await without { try await nodeChecks.services.observe() }
        case .recordBaseline: try await nodeChecks.baseline.recordBaseline()
        case .measureNode(let node): try await without { try await nodeChecks.baseline.measure(node) }
        case .tryConnections(let node): try await nodeChecks.connections.tryConnections(of: node)
        case .retestNode(let node): try await nodeChecks.verifier.retest(node)
        case .compareMachine(let node): try await nodeChecks.verifier.compareMachine(of: node)
        case .uncordon(let node): try await uncordon(node)
        case .copyNodeMetadata(let node, let replacementNode):
            try await copyNodeMetadata(from: node, to: replacementNode)
        case .evacuate(let node): try await removePodsFromPoweredOffNode(node)
        case .deleteNode(let node): try await delete(node)
        case .steer(let nodes, let mark, let unmark): try await updateTaints(nodes, addTo: mark, removeFrom: unmark)
        case .rebalance(let mayMove):
            await inBackground { [stateMachine] in
                [Rebalancing.nextRelocation(mayMove: mayMove, in: stateMachine.run)].compactMap(\.self)
            }
        case .runTask(let task): try await run(task)
        case .awaitScript(let task): try await checkEarlierScript(of: task)
        case .record, .wake, .conclude, .recheckPermission: []
        }
    }

    /// Runs `body` outside the actor. Validating a large wave takes seconds, and the actor must stay free to renew the
    /// Lease.
    @concurrent nonisolated func inBackground<Value: Sendable>(_ body: @Sendable () -> Value) async -> Value { body() }

    /// Performs an action that has no event as its outcome.
    private func without(_ action: () async throws -> Void) async rethrows -> [RunEvent] {
        try await action()
        return []
    }
}
