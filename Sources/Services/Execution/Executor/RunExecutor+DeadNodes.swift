import BackendAPI
import ClusterModel
import Rollout

/// Handles nodes whose machine is powered off.
extension RunExecutor {
    /// Returns the events for the journal, or none if the run cancels the removal.
    func removePodsFromPoweredOffNode(_ node: String) async throws -> [RunEvent] {
        guard let deadNodes else {
            let reason: LocalizableMessage =
                "its machine is off, and this cluster's dead nodes cannot be emptied from here"
            return [.nodeFailed(node: node, phase: .draining, reason: reason)]
        }
        do {
            if let member = try await deadNodes.removeMember(of: node) {
                try await recordEvent(.etcdMemberRemoved(node: node, member: member))
            }
            let evacuation = PoweredOffNodePodCleanup(of: node, owner: setup.run.id, control: deadNodes, time: time)
            guard let pods = try await evacuation.run(while: { DeadNodes.isEvacuating(node, in: stateMachine.run) })
            else { return [] }
            return pods.map { .podGone(node: node, pod: $0.id, uid: $0.uid) } + [.evacuated(node: node)]
        } catch ClusterAPIError.unexpected(let reason) {
            return [.nodeFailed(node: node, phase: .draining, reason: LocalizableMessage(reason))]
        }
    }

    /// Cleans up after an Evenkeel process that crashed while removing the pods of a powered-off node.
    func removeLeftoverOutOfServiceTaints() async throws {
        guard let deadNodes else { return }
        for (node, progress) in stateMachine.run.nodes where progress.isPoweredOff {
            try await deadNodes.unmarkOutOfService(node, owner: setup.run.id)
        }
    }
}
