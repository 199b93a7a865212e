import BackendAPI
package import ClusterModel
import PlanModel
import Rollout

/// The cluster API for a manual drain. It records the user, not a run, as having cordoned the node. The node stays
/// cordoned afterwards.
struct ManualDrainClusterClient: ClusterMaintenanceAPI {
    let base: any ClusterMaintenanceAPI
    /// The user who is recorded as having cordoned the node.
    let user: String
    /// True if the node was cordoned before the drain.
    let wasCordoned: Bool

    func cordon(node: String, owner: String) async throws -> CordonOutcome {
        let outcome = try await base.cordon(node: node, owner: user)
        if case .cordonedByOther = outcome { return .alreadyOurs }
        return outcome
    }

    func uncordon(node: String, owner: String) async throws -> UncordonOutcome {
        if !wasCordoned { return try await base.uncordon(node: node, owner: user) }
        try await base.revertDrain(node: node)
        return .nothingToDo
    }

    func closeForMaintenance(node: String, owner: String) async throws {
        try await base.closeForMaintenance(node: node, owner: user)
    }
    func waitForReturningNodes() async throws { try await base.waitForReturningNodes() }
    func returningNodes() async throws -> [String] { try await base.returningNodes() }
    func cancelWaits() { base.cancelWaits() }

    var startFirstMoves: (any StartFirstMoveAPI)? { base.startFirstMoves }

    func snapshot() async throws -> Cluster { try await base.snapshot() }
    func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error> { base.observe() }
    func evict(pod: PodID, uid: String) async throws -> EvictionOutcome { try await base.evict(pod: pod, uid: uid) }
    func delete(pod: PodID, uid: String) async throws -> EvictionOutcome { try await base.delete(pod: pod, uid: uid) }
    func addPreferNoScheduleTaint(node: String, owner: String) async throws {
        try await base.addPreferNoScheduleTaint(node: node, owner: owner)
    }
    func removePreferNoScheduleTaint(node: String) async throws {
        try await base.removePreferNoScheduleTaint(node: node)
    }

    func acquireLease(holder: String, duration: Duration) async throws -> LeaseAcquisitionResult {
        try await base.acquireLease(holder: holder, duration: duration)
    }

    func releaseLease(holder: String) async throws { try await base.releaseLease(holder: holder) }
}

/// Checks against the live cluster that the node's pods fit on other nodes. The check also accepts a node that is
/// already cordoned.
struct ManualDrainValidator: WaveValidator {
    let node: String
    let proof: LiveWaveValidator

    func validate(_ wave: Wave, remaining: [String], settled: Set<String>, in cluster: Cluster) -> WaveValidationResult
    {
        proof.validate(wave, remaining: remaining, settled: settled, in: cluster.uncordoning(node))
    }
}

extension Cluster {
    /// Returns a copy of the cluster with the node uncordoned, so that a drain can be planned for an already cordoned
    /// node.
    package func uncordoning(_ name: String) -> Cluster {
        guard var node = node(name), node.unschedulable else { return self }
        node.unschedulable = false
        node.taints.removeAll { $0.key == Taint.unschedulableKey }
        var cluster = self
        cluster.apply(.node(node))
        return cluster
    }
}
