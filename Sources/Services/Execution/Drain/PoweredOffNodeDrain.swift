package import BackendAPI
package import ClusterModel
import PlanModel
package import Rollout
package import Support

/// Removes the pods from one node whose machine is proven to be powered off. Then leaves the node cordoned, or deletes
/// it.
package struct PoweredOffNodeDrain: Sendable {
    private let node: Node
    private let backend: any ClusterBackend
    private let control: any DeadNodeCleanupOperations
    private let proof: String
    private let deletesNode: Bool
    private let journal: any RunJournal
    private let record: RunMetadata
    private let time: any WallClock

    /// Prepares the drain of a powered-off node. `proof` describes the evidence that the machine is off. `person` is
    /// the user, as `USER@HOST`.
    package init(
        _ node: Node,
        on backend: any ClusterBackend,
        _ control: any DeadNodeCleanupOperations,
        proof: String,
        deletesNode: Bool,
        reason: String? = nil,
        journal: any RunJournal,
        cluster: String,
        by person: String,
        process: Int,
        time: any WallClock
    ) throws {
        (self.node, self.backend, self.control, self.proof) = (node, backend, control, proof)
        (self.deletesNode, self.journal, self.time) = (deletesNode, journal, time)
        var request = PlanRequest(purpose: .replace(node: node.name, with: nil), deletesNode: deletesNode)
        request.reason = reason
        let plan = Plan(
            request: request,
            policy: MaintenancePolicy(),
            createdAt: time.now,
            waves: [Wave(number: 1, rounds: 1, nodes: [node.name], moves: [])],
            findings: [],
            bounds: WaveAndEvictionLowerBounds(waves: 1, rounds: 1, evictions: 0)
        )
        record = try RunMetadata(drainOf: node.name, plan, cluster: cluster, by: person, process: process, at: time.now)
    }

    /// Performs the drain, and records it in the journal.
    ///
    /// - Parameters:
    ///   - shouldContinue: called every second while the pods are removed. Returning false ends the drain.
    ///   - note: receives a message if the node's etcd member was removed.
    /// - Throws: ``PoweredOffNodeDrainError`` if the drain was ended early, and errors from the backend and the
    ///   journal.
    package func run(
        while shouldContinue: () async throws -> Bool,
        note: (String) -> Void
    ) async throws -> PoweredOffNodeDrainResult {
        try await journal.begin(record)
        // The later actions are safe only if the node is powered off. So first record the evidence for that in the
        // journal.
        try await write(.declaredPoweredOff(node: node.name, evidence: proof))
        do {
            if let member = try await control.removeMember(of: node.name) {
                try await write(.etcdMemberRemoved(node: node.name, member: member))
                note(member)
            }
            let pods = try await cordonAndRemovePods(while: shouldContinue)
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
            try await write(ProcessVerdict.halt(afterAPIError: "\(error)", isUnreachable: false))
            throw error
        }
    }

    private func write(_ event: RunEvent) async throws { try await journal.record(event, run: record.id, at: time.now) }

    /// Returns the removed pods.
    private func cordonAndRemovePods(while shouldContinue: () async throws -> Bool) async throws -> [Pod] {
        if case .cordoned = try await backend.cordon(node: node.name, owner: record.startedBy) {
            try await write(.cordoned(node: node.name))
        }
        let evacuation = PoweredOffNodePodCleanup(of: node.name, owner: record.startedBy, control: control, time: time)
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
            description:
                "the drain stopped with \(what); \(node.name) stays cordoned, and its out-of-service taint was removed"
        )
    }
}

/// The drain of a powered-off node timed out, or was interrupted.
package struct PoweredOffNodeDrainError: Error, CustomStringConvertible {
    /// The error message. It names the pods or volumes that remain on the node, and the state of the node.
    package var description: String
}

/// The result of draining a powered-off node.
package struct PoweredOffNodeDrainResult: Encodable, Sendable {
    var apiVersion = "evenkeel/v1"
    var kind = "DeadNode"
    var node: String
    /// A description of the evidence that the node is powered off.
    var proof: String
    var podsRemoved: [String]
    /// True if the Node object was deleted.
    var isDeleted: Bool
    var seconds: Double

    package var text: String {
        let end =
            isDeleted
            ? "the Node object was deleted. To copy its labels and taints to a replacement, use `evenkeel copy-node-metadata`"
            : "the node stays cordoned. Run `evenkeel uncordon \(node)` once the machine is back up"
        return "\(node) is powered off (\(proof)): \(podsRemoved.count.counted("pod")) removed; \(end)"
    }
}
