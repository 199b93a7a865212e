import BackendAPI
import ClusterModel
import Rollout

/// Handles nodes that are replaced or removed permanently.
extension RunExecutor {
    func copyNodeMetadata(from node: String, to replacementNode: String) async throws -> [RunEvent] {
        guard let nodeReplacement else { return [Self.unsupportedFailure(node, .admitted)] }
        do {
            let gained = try await nodeReplacement.copyNodeMetadata(from: node, to: replacementNode)
            return [.metadataCopied(node: node, replacementNode: replacementNode, added: gained)]
        } catch ClusterAPIError.unexpected(let reason) {
            return [.nodeFailed(node: node, phase: .admitted, reason: LocalizableMessage(reason))]
        }
    }

    /// Deletes the Node object, but only if it is still cordoned by this run. Otherwise the object might belong to a
    /// new server that has joined the cluster under the same name.
    func delete(_ node: String) async throws -> [RunEvent] {
        guard let nodeReplacement else { return [Self.unsupportedFailure(node, .returning)] }
        if try await nodeReplacement.deleteNode(node, cordonedBy: setup.run.id) { return [.deleted(node: node)] }
        let reason: LocalizableMessage = "is not cordoned by this run any more, so its Node object is not deleted"
        return [.nodeFailed(node: node, phase: .returning, reason: reason)]
    }

    private static func unsupportedFailure(_ node: String, _ phase: NodePhase) -> RunEvent {
        .nodeFailed(node: node, phase: phase, reason: "this cluster's nodes cannot be replaced from here")
    }
}
