package import ClusterModel
import Rollout

/// Lets another pod of its workload lead in place of this one, for example another database replica. The successor is
/// healthy, and if possible on a node that need not leave service any more; nil where there is none.
///
/// Returns why that has failed; nil once it is done.
package typealias PrimarySwitchover = @Sendable (_ leader: Pod, _ successor: Pod?) async throws -> String?

extension RunExecutor {
    /// A planned switch-over takes less time than a failure that the others have to notice. Each pod hands over once.
    func handOver(_ pod: PodID, _ uid: String) async throws -> String? {
        guard let switchOver, !succeeded.contains(uid) else { return nil }
        guard let leader = rollout.view?.picture.pod(pod), leader.uid == uid, leader.leads else { return nil }
        if let reason = try await switchOver(leader, successor(to: leader)) {
            return "its switch-over failed: \(reason)"
        }
        succeeded.insert(uid)
        return nil
    }

    /// One that will not have to hand over itself, if there is one.
    private func successor(to leader: Pod) -> Pod? {
        let others = (rollout.view?.picture.pods ?? []).filter { pod in
            pod.workload == leader.workload && pod.id != leader.id && pod.isHealthy
                && rollout.nodes[pod.node ?? ""]?.isCordoned != true
        }
        let settled = others.first { pod in
            rollout.nodes[pod.node ?? ""].map { [.returned, .recovered, .skipped].contains($0.phase) } ?? true
        }
        return settled ?? others.first
    }
}
