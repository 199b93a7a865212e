import BackendAPI
import ClusterModel
import Rollout
import Support

/// What becomes of a run where one request fails. Only a lost lease ends it at once.
extension RunExecutor {
    private static let pause: Duration = .seconds(5)

    /// An effect that the cluster did not answer is asked for again. One that it refuses is a reason to stop, as nobody knows
    /// what else it will refuse: nodes that are at work end that, and the others go back.
    func handleError(_ error: ClusterAPIError, of effect: RunEffect) async throws {
        if case .unreachable(let reason) = error {
            reportWait(.unreadable(reason: reason))
            DebugLog.retry("run-action", delay: Self.pause, error: error)
            try await time.sleep(until: time.now + Self.pause)
        } else {
            // The refusal may be that of a cluster which is somebody else's by now.
            let outcome = await tryOrLog {
                try await control.acquireLease(holder: setup.holder, duration: setup.leaseDuration)
            }
            if case .heldBy(let holder, _) = outcome { return enqueue(.failed(ExecutionError.leaseLost(to: holder))) }
            enqueue(.outcome(consequences(of: error, for: effect), of: nil))
        }
        enqueue(.outcome([], of: effect))
    }

    private func consequences(of error: ClusterAPIError, for effect: RunEffect) -> [RunEvent] {
        if stateMachine.stopReason == nil { return [.drifted(reason: "\(error)")] }
        // On the way to its halt the run asks once for each thing.
        if case .steer(let nodes, _, _) = effect { return [.steered(nodes: nodes, trouble: "\(error)")] }
        guard let node = effect.node else { return [] }
        if stateMachine.isAborting { return [.left(node: node, reason: "\(error)")] }
        return [.nodeFailed(node: node, phase: .returning, reason: "\(error)")]
    }

    /// The lease cannot be renewed, and no write passes without it.
    func stop(because error: ClusterAPIError) {
        if stateMachine.stopReason == nil { enqueue(.outcome([.drifted(reason: "\(error)")], of: nil)) }
    }
}
