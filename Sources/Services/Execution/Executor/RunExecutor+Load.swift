import BackendAPI
import ClusterModel
import Rollout
import Support

/// Keeps a run light on this computer and on the API server.
extension RunExecutor {

    /// A rehearsal has no store, and needs no pauses.
    var isLarge: Bool { store != nil && stateMachine.run.nodes.count >= RunView.nodesOfLargeRun }

    /// Lets inputs collect. A decision looks at all nodes that are out, so more of them mean fewer decisions.
    func pauseBetweenDecisions() async throws {
        guard isLarge else { return }
        try await time.sleep(until: time.now + .milliseconds(min(500, 5 * stateMachine.run.nodeCounts.unavailable)))
    }

    var slowServerWait: WaitDescription? {
        stateMachine.run.serverSlowSince.map { WaitDescription(RunView.slowServerReason, since: $0, until: nil) }
    }

    func checkServerSpeed() {
        guard control.isSlow else { return }
        stateMachine.receive(.serverIsSlow, at: time.now)
        reportWait(.run(reason: RunView.slowServerReason, until: nil))
    }
}
