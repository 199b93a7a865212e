import BackendAPI
import ClusterModel
import Rollout
import Support

/// Acts on nodes that are powered off, replaced, or removed for good.
actor NodeRemover: RunPart {
    unowned let executor: RunExecutor

    init(_ executor: RunExecutor) { self.executor = executor }

    func evacuate(_ node: String) async throws -> [RunEvent] {
        let answer = try await answer(of: executor.ports.deadNodes) { api in
            if let member = try await api.removeMember(of: node) {
                try await record(.etcdMemberRemoved(node: node, member: member))
            }
            let cleanup = PoweredOffNodePodCleanup(of: node, owner: setup.run.id, control: api, time: time)
            return try await cleanup.run { DeadNodes.isEvacuating(node, in: run) }
        }
        return RemovalVerdict.events(afterEvacuationOf: node, answer)
    }

    /// Cleans up after an Evenkeel process that crashed while removing the pods of a powered-off node.
    func removeLeftoverOutOfServiceTaints() async throws {
        guard let deadNodes = executor.ports.deadNodes else { return }
        for (node, progress) in run.nodes where progress.isPoweredOff {
            try await deadNodes.unmarkOutOfService(node, owner: setup.run.id)
        }
    }

    func copyMetadata(from node: String, to replacement: String) async throws -> [RunEvent] {
        let answer = try await answer(of: executor.ports.nodeReplacement) {
            try await $0.copyNodeMetadata(from: node, to: replacement)
        }
        return RemovalVerdict.events(afterCopyOf: node, to: replacement, answer)
    }

    /// Deletes the Node object, but only if it is still cordoned by this run. Otherwise the object might belong to a
    /// new server that has joined the cluster under the same name.
    func delete(_ node: String) async throws -> [RunEvent] {
        let isDeleted = try await executor.ports.nodeReplacement?.deleteNode(node, cordonedBy: setup.run.id)
        return RemovalVerdict.events(afterDeletionOf: node, isDeleted.map { .done($0) } ?? .unsupported)
    }

    private func answer<API, Value>(
        of api: API?,
        _ request: (API) async throws -> Value
    ) async throws -> RemovalVerdict.Answer<Value> {
        guard let api else { return .unsupported }
        do { return .done(try await request(api)) } catch ClusterAPIError.unexpected(let reason) {
            return .failed(reason)
        }
    }
}
