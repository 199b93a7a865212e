import BackendAPI
import ClusterModel
import Rollout
import Support

/// Handles failed API requests. A failure ends the run at once only if the run has lost its Lease (the lock on the
/// cluster).
extension RunExecutor {
    private static let pause: Duration = .seconds(5)

    /// Handles an API error during an action. Retries if the API was unreachable.
    ///
    /// Any other error stops the run in an orderly way, because the API might refuse further requests too.
    func handleError(_ error: ClusterAPIError, of effect: RunEffect) async throws {
        if case .unreachable(let reason) = error {
            reportWait(.watchLost(reason: LocalizableMessage(reason), since: watchLostAt))
            DebugLog.retry("run-action", delay: Self.pause, error: error)
            try await time.sleep(until: time.now + Self.pause)
        } else {
            // Check the Lease first. The API request might have failed because another run has taken the Lease in the
            // meantime.
            do { try await renewLease() } catch let loss as FatalRunError {
                return enqueue(.failed(loss))
            } catch {
                DebugLog.dropped(error)
            }
            enqueue(.outcome(consequences(of: error, for: effect), of: nil))
        }
        enqueue(.outcome([], of: effect))
    }

    private func consequences(of error: ClusterAPIError, for effect: RunEffect) -> [RunEvent] {
        if stateMachine.run.stopReason == nil { return [.drifted(reason: "\(error)")] }
        // The run is already stopping, so record the failed taint update (`.steer`) and do not retry it.
        if case .steer(let nodes, _, _) = effect { return [.steered(nodes: nodes, failure: "\(error)")] }
        guard let node = effect.node, let progress = stateMachine.run.nodes[node] else { return [] }
        if stateMachine.run.isAborting { return [.leftCordoned(node: node, reason: "\(error)")] }
        // An eviction for rebalancing is no part of the node's maintenance.
        if progress.phase == .recovered { return [] }
        // After a failure in the phase `returning`, the run makes no further attempt to give the node back.
        let isReturning = effect == .uncordon(node: node) || progress.phase == .failed
        let failure = RunEvent.nodeFailed(
            node: node,
            phase: isReturning ? .returning : progress.phase,
            reason: "\(error)"
        )
        if isReturning || progress.isUntouched { return [failure] }
        // The steps have not caused this failure, so they are not undone.
        return [failure, .leftCordoned(node: node, reason: "its maintenance is not finished")]
    }

    /// Stops the run because the Lease cannot be renewed. Without the Lease, the run must not change the cluster.
    func stop(because error: ClusterAPIError) {
        if stateMachine.run.stopReason == nil { enqueue(.outcome([.drifted(reason: "\(error)")], of: nil)) }
    }
}
