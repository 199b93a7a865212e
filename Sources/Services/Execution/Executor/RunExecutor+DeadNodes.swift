import BackendAPI
import ClusterModel
import Rollout

/// What becomes of a node whose machine is off.
extension RunExecutor {
    /// No event where it was given up.
    func evacuate(_ node: String) async throws -> [RunEvent] {
        guard let deadNodes else {
            let reason = "its machine is off, and this cluster's dead nodes cannot be emptied from here"
            return [.nodeFailed(node: node, phase: .draining, reason: reason)]
        }
        do {
            if let member = try await deadNodes.removeMember(of: node) {
                try await recordEvent(.memberRemoved(node: node, member: member))
            }
            let evacuation = DeadNodeEvacuation(of: node, owner: setup.run.id, control: deadNodes, time: time)
            guard let pods = try await evacuation.run(while: { stateMachine.isEvacuating(node) }) else { return [] }
            return pods.map { .podGone(node: node, pod: $0.id, uid: $0.uid) } + [.evacuated(node: node)]
        } catch ClusterAPIError.unexpected(let reason) {
            return [.nodeFailed(node: node, phase: .draining, reason: reason)]
        }
    }

    /// A process that died while it emptied a node has left word that the machine is off.
    func endEvacuations() async throws {
        guard let deadNodes else { return }
        for (node, progress) in stateMachine.nodes where progress.isPoweredOff {
            try await deadNodes.unmarkOutOfService(node, owner: setup.run.id)
        }
    }
}
