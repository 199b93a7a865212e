import BackendAPI
import ClusterModel
import Planning
import Rollout
import Support

extension RunExecutor {
    /// Reads the API server's version again if it seems too old for the present wave.
    ///
    /// The watch shows an upgrade only in the image of a server's pod. Some servers have no pod, as in k3s.
    func refreshServerVersion() async {
        guard let target = stateMachine.run.currentWave?.version ?? stateMachine.run.spec.targetVersion,
            let known = stateMachine.run.cluster?.snapshot.serverVersion, known < target,
            let current = await tryOrLog({ try await control.readServerVersion() }), known < current
        else { return }
        stateMachine.receive(.clusterChanged(.serverVersion(current)), at: time.now)
    }
}
