import BackendAPI
import Rollout

/// What becomes of a node that leaves for good.
extension RunExecutor {
    func inherit(from node: String, by heir: String) async throws -> [RunEvent] {
        guard let register else { return [Self.unable(node, .admitted)] }
        do {
            let gained = try await register.inherit(from: node, by: heir)
            return [.inherited(node: node, heir: heir, gained: gained)]
        } catch ClusterAPIError.unexpected(let reason) {
            return [.nodeFailed(node: node, phase: .admitted, reason: reason)]
        }
    }

    /// Only while the cordon is this run's: a machine that has joined anew under the name is not the one that left.
    func delete(_ node: String) async throws -> [RunEvent] {
        guard let register else { return [Self.unable(node, .returning)] }
        if try await register.deleteNode(node, cordonedBy: setup.run.id) { return [.deleted(node: node)] }
        let reason = "is not cordoned by this run any more, so its Node object is not deleted"
        return [.nodeFailed(node: node, phase: .returning, reason: reason)]
    }

    private static func unable(_ node: String, _ phase: NodePhase) -> RunEvent {
        .nodeFailed(node: node, phase: phase, reason: "this cluster's nodes cannot be replaced from here")
    }
}
