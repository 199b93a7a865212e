package import BackendAPI
package import ClusterModel
import Planning
package import Rollout
package import Support

/// Empties one node whose machine is proven off, and leaves it cordoned, or deletes it.
package struct PoweredOffNodeDrain: Sendable {
    private let node: Node
    private let backend: any ClusterBackend
    private let control: any DeadNodeCleanupOperations
    private let proof: String
    private let deletesNode: Bool
    private let journal: any RunJournal
    private let record: RunRecord
    private let time: any WallClock

    /// - Parameters:
    ///   - control: empties the node.
    ///   - proof: why its machine counts as off, in words.
    ///   - cluster: the name that it is recorded under.
    ///   - person: USER@HOST, whose cordon it is.
    package init(
        _ node: Node,
        on backend: any ClusterBackend,
        _ control: any DeadNodeCleanupOperations,
        proof: String,
        deletesNode: Bool,
        journal: any RunJournal,
        cluster: String,
        by person: String,
        process: Int,
        time: any WallClock
    ) throws {
        (self.node, self.backend, self.control, self.proof) = (node, backend, control, proof)
        (self.deletesNode, self.journal, self.time) = (deletesNode, journal, time)
        let plan = Plan(
            request: PlanRequest(purpose: .replace(node: node.name, with: nil), deletesNode: deletesNode),
            policy: MaintenancePolicy(),
            createdAt: time.now,
            waves: [Wave(number: 1, rounds: 1, nodes: [node.name], moves: [])],
            findings: [],
            bounds: PlanCostLowerBounds(waves: 1, rounds: 1, evictions: 0)
        )
        record = try RunRecord(drainOf: node.name, plan, cluster: cluster, by: person, process: process, at: time.now)
    }

    /// - Parameters:
    ///   - goesOn: asked every second while the node empties; false gives up.
    ///   - note: told of the member that was taken out of etcd.
    /// - Throws: ``OffNodeDrainStop`` where it was given up, and what the ports throw.
    package func run(
        while shouldContinue: () async throws -> Bool,
        note: (String) -> Void
    ) async throws -> PoweredOffNodeDrainResult {
        try await journal.begin(record)
        // Whose word it is stands on the disk before anything follows from it.
        try await write(.declaredOff(node: node.name, proof: proof))
        do {
            if let member = try await control.removeMember(of: node.name) {
                try await write(.memberRemoved(node: node.name, member: member))
                note(member)
            }
            let pods = try await empty(while: shouldContinue)
            if deletesNode { try await backend.poweredOffNodes?.deleteNode(node.name, uid: node.uid) }
            try await write(deletesNode ? .deleted(node: node.name) : .retired(node: node.name))
            try await write(.finished)
            return PoweredOffNodeDrainResult(
                node: node.name,
                proof: proof,
                podsRemoved: pods.map { "\($0.id)" },
                isDeleted: deletesNode,
                seconds: time.now.since(record.startedAt).seconds
            )
        } catch {
            try await write(.halted(reason: "\(error)"))
            throw error
        }
    }

    private func write(_ event: RunEvent) async throws { try await journal.record(event, run: record.id, at: time.now) }

    /// - Returns: the pods that are gone.
    private func empty(while shouldContinue: () async throws -> Bool) async throws -> [Pod] {
        if case .cordoned = try await backend.cordon(node: node.name, owner: record.startedBy) {
            try await write(.cordoned(node: node.name))
        }
        let evacuation = DeadNodeEvacuation(of: node.name, owner: record.startedBy, control: control, time: time)
        guard let pods = try await evacuation.run(while: shouldContinue) else { throw await makeStopError() }
        for pod in pods { try await write(.podGone(node: node.name, pod: pod.id, uid: pod.uid)) }
        try await write(.evacuated(node: node.name))
        return pods
    }

    private func makeStopError() async -> PoweredOffNodeDrainError {
        let (left, volumes) = await tryOrLog { try await control.remainingResources(on: node.name) } ?? ([], 0)
        let names = left.prefix(5).map { "\($0.id)" }.joined(separator: ", ")
        let what =
            left.isEmpty ? "\(volumes.counted("volume")) still attached" : "\(left.count.counted("pod")) left: \(names)"
        return PoweredOffNodeDrainError(
            description: "\(what); \(node.name) stays cordoned, and the out-of-service taint is taken away again"
        )
    }
}

/// A node whose machine is off was not emptied in time, or somebody broke it off.
package struct PoweredOffNodeDrainError: Error, CustomStringConvertible {
    /// What is left, and how the node is.
    package var description: String
}

/// What came of a node whose machine is off.
package struct PoweredOffNodeDrainResult: Encodable, Sendable {
    var apiVersion = "evenkeel/v1"
    var kind = "DeadNode"
    var node: String
    /// Why its machine counts as off.
    var proof: String
    var podsRemoved: [String]
    /// The node is gone from the cluster.
    var isDeleted: Bool
    var seconds: Double

    package var text: String {
        let end =
            isDeleted
            ? "its Node object is deleted; a machine that joins in its place gets its labels and taints by `evenkeel copy-node-metadata`"
            : "it stays cordoned: uncordon it with `evenkeel uncordon \(node)` once its machine runs again"
        return "\(node) is off (\(proof)): \(podsRemoved.count.counted("pod")) removed; \(end)"
    }
}
