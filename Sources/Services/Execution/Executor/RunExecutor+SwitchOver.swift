package import ClusterModel
import Rollout

/// A function that moves the primary role to another pod, for example to another database replica. It returns the
/// reason for a failure, or nil on success.
///
/// `successor` is a healthy pod of the same workload, or nil if there is none. A pod is preferred as successor if its
/// node needs no more maintenance.
package typealias PrimarySwitchover = @Sendable (_ primary: Pod, _ successor: Pod?) async throws -> String?

extension RunExecutor {
    /// If the pod is a primary, as in a database, moves the primary role to another pod before the eviction. Such a
    /// planned switchover is faster than a failover. The switchover is not repeated when the eviction is retried.
    ///
    /// - Returns: the reason if the switchover has failed; otherwise nil.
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

    /// Chooses the new primary. Prefers a pod whose node needs no more maintenance.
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
