package import ClusterModel
import Rollout

/// Lets another pod of its workload lead in place of this one, for example another database replica. The successor is
/// healthy, and if possible on a node that need not leave service any more; nil where there is none.
///
/// Returns why that has failed; nil once it is done.
package typealias PrimarySwitchover = @Sendable (_ primary: Pod, _ successor: Pod?) async throws -> String?

extension RunExecutor {
    /// A planned switch-over takes less time than a failure that the others have to notice. Each pod hands over once.
    func switchPrimary(_ pod: PodID, _ uid: String) async throws -> String? {
        guard let switchOver, !formerPrimaries.contains(uid) else { return nil }
        guard let primary = stateMachine.cluster?.snapshot.pod(pod), primary.uid == uid, primary.isPrimary else {
            return nil
        }
        if let reason = try await switchOver(primary, newPrimary(replacing: primary)) {
            return "its switch-over failed: \(reason)"
        }
        formerPrimaries.insert(uid)
        return nil
    }

    /// One that will not have to hand over itself, if there is one.
    private func newPrimary(replacing primary: Pod) -> Pod? {
        let others = (stateMachine.cluster?.snapshot.pods ?? []).filter { pod in
            pod.workload == primary.workload && pod.id != primary.id && pod.isHealthy
                && stateMachine.nodes[pod.node ?? ""]?.isCordoned != true
        }
        let settled = others.first { pod in
            stateMachine.nodes[pod.node ?? ""].map { [.returned, .recovered, .skipped].contains($0.phase) } ?? true
        }
        return settled ?? others.first
    }
}
