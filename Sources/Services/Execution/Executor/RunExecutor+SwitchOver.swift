package import ClusterModel
import Rollout

/// Moves the primary role to another pod, such as a database replica. Returns the reason for a failure, or nil.
///
/// `successor` is a healthy pod of the same workload, if there is one.
package typealias PrimarySwitchover = @Sendable (_ primary: Pod, _ successor: Pod?) async throws -> String?

extension RunExecutor {
    /// If the pod is a database primary, moves that role to another pod before the eviction. A planned switchover is
    /// faster than a failover.
    ///
    /// - Returns: the reason for a failure, or nil.
    func switchPrimary(_ pod: PodID, _ uid: String) async throws -> LocalizableMessage? {
        guard let switchOver = checks.switchOver, !formerPrimaries.contains(uid) else { return nil }
        guard let primary = stateMachine.run.cluster?.snapshot.pod(pod), primary.uid == uid, primary.isPrimary else {
            return nil
        }
        if let reason = try await switchOver(primary, newPrimary(replacing: primary)) {
            return "its switch-over failed: \(reason)"
        }
        formerPrimaries.insert(uid)
        return nil
    }

    /// Chooses the new primary. Prefers a pod whose node needs no more maintenance.
    private func newPrimary(replacing primary: Pod) -> Pod? {
        let others = (stateMachine.run.cluster?.snapshot.pods ?? []).filter { pod in
            pod.workload == primary.workload && pod.id != primary.id && pod.isHealthy
                && stateMachine.run.nodes[pod.node ?? ""]?.isCordoned != true
        }
        let settled = others.first { pod in
            stateMachine.run.nodes[pod.node ?? ""].map { [.returned, .recovered, .skipped].contains($0.phase) } ?? true
        }
        return settled ?? others.first
    }
}
