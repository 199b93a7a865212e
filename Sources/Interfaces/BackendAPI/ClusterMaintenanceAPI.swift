package import ClusterModel

/// The operations of a cluster's API that a run needs. Every call is idempotent.
///
/// Calls throw `ClusterAPIError` for failures that the caller must handle.
package protocol ClusterMaintenanceAPI: Sendable {
    /// Reads everything that the planner needs, as consistently as the API allows.
    func snapshot() async throws -> Cluster

    /// Watches the cluster: sends a `.snapshot`, and then the changes, until it is cancelled or throws.
    ///
    /// A lost watch might have missed changes. So it restarts with a new `.snapshot`, or with `.relisted` if only one
    /// kind of object is affected.
    func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error>

    /// Marks the node unschedulable, and records who cordoned it, in one conditional write.
    func cordon(node: String, owner: String) async throws -> CordonOutcome

    /// Cordons the node, and protects it from removal by autoscalers until the uncordon. A protection that another tool
    /// has set is never removed.
    func cordonAndDisableScaleDown(node: String, owner: String) async throws -> CordonOutcome

    /// Gracefully stops the containers that are still on the node, unless the orchestrator stops them by itself. Called
    /// after the drain, just before the maintenance of the node's machine.
    func closeForMaintenance(node: String, owner: String) async throws

    /// Uncordons the node, but only if `owner` (a run or a user) has cordoned it. Also removes the annotation that
    /// records who cordoned the node.
    func uncordon(node: String, owner: String) async throws -> UncordonOutcome

    /// Reverts Evenkeel's temporary changes after an abandoned drain. The node stays cordoned.
    func revertDrain(node: String) async throws

    /// Evicts the pod with this UID through the Eviction API.
    func evict(pod: PodID, uid: String) async throws -> EvictionOutcome

    /// Nil if the orchestrator completes a start-first move by itself.
    var startFirstMoves: (any StartFirstMoveAPI)? { get }

    /// Nil if the orchestrator has no custom resources.
    var ownerHealth: (any OwnerHealthAPI)? { get }

    /// Nil if the orchestrator has no dry runs.
    var podAdmission: (any PodAdmissionAPI)? { get }

    /// Asks the API server for its version. Nil for an orchestrator that Evenkeel does not upgrade.
    func readServerVersion() async throws -> Version?

    /// True while the API takes seconds for a write.
    var isSlow: Bool { get }

    /// Deletes the pod with this UID and ignores all PDBs. Only used if the user has explicitly allowed the deletion.
    ///
    /// Returns `admitted`, `gone`, `overloaded` or `namespaceTerminating`.
    func delete(pod: PodID, uid: String) async throws -> EvictionOutcome

    /// Taints the node so that the scheduler prefers other nodes. An annotation records the run's name, `owner`.
    ///
    /// A taint from another tool stays unchanged. A missing node is not an error.
    func addPreferNoScheduleTaint(node: String, owner: String) async throws

    /// Removes the taint, unless another tool has set it.
    func removePreferNoScheduleTaint(node: String) async throws

    /// Waits until all uncordoned nodes accept pods again, which takes time on some orchestrators.
    ///
    /// - Throws: `ClusterAPIError.unexpected` after a timeout.
    func waitForReturningNodes() async throws

    /// Returns the nodes that were uncordoned but do not accept pods yet. The current run must bring them back into
    /// service.
    func returningNodes() async throws -> [String]

    /// Ends all waits, because the user wants to stop the run at once. The next run completes the unfinished work.
    func cancelWaits()

    /// Acquires or renews the cluster's Lease for `holder`.
    func acquireLease(holder: String, duration: Duration) async throws -> LeaseAcquisitionResult

    /// Returns when the current holder acquired the Lease. Nil if the Lease is free, or the time is not stored.
    ///
    /// A later holder always has a later time, even with clock skew.
    func leaseAcquireTime() async throws -> Instant?

    /// Releases the Lease at once, if `holder` holds it.
    func releaseLease(holder: String) async throws
}

extension ClusterMaintenanceAPI {
    package var startFirstMoves: (any StartFirstMoveAPI)? { nil }
    package var ownerHealth: (any OwnerHealthAPI)? { nil }
    package var podAdmission: (any PodAdmissionAPI)? { nil }
    package func readServerVersion() async throws -> Version? { nil }
    package var isSlow: Bool { false }
    package func leaseAcquireTime() async throws -> Instant? { nil }
    package func cordonAndDisableScaleDown(node: String, owner: String) async throws -> CordonOutcome {
        try await cordon(node: node, owner: owner)
    }
    package func closeForMaintenance(node: String, owner: String) async throws {}
    package func revertDrain(node: String) async throws {}
    package func waitForReturningNodes() async throws {}
    package func returningNodes() async throws -> [String] { [] }
    package func cancelWaits() {}

    /// Does nothing by default: most orchestrators cannot tell their scheduler to prefer other nodes.
    package func addPreferNoScheduleTaint(node: String, owner: String) async throws {}
    package func removePreferNoScheduleTaint(node: String) async throws {}
}

extension AsyncThrowingStream<ClusterWatchEvent, any Error> {
    /// Creates a stream of the events that `body` emits. `body` is cancelled when the consumer stops reading.
    package static func emitting(
        _ body: @escaping @Sendable (_ emit: @escaping @Sendable (ClusterWatchEvent) -> Void) async throws -> Void
    ) -> AsyncThrowingStream<ClusterWatchEvent, any Error> {
        AsyncThrowingStream { continuation in
            let task = Task {
                do {
                    try await body { continuation.yield($0) }
                    continuation.finish()
                } catch {
                    continuation.finish(throwing: error)
                }
            }
            continuation.onTermination = { _ in task.cancel() }
        }
    }
}

/// An event from the watch of a cluster.
package enum ClusterWatchEvent: Sendable {
    case snapshot(Cluster)
    case change(ClusterChange)
    /// A new list of all objects of one kind, plus the deletions that the watch missed. Apply these changes together: a
    /// part of them gives a state that never existed.
    case relisted([ClusterChange])
    /// The watch was interrupted. `since` is the start of the interruption; nil means now. Changes might be missed
    /// until the next `.snapshot`.
    case interrupted(reason: String, since: Instant? = nil)
    /// The watch has delivered all changes of the cluster that happened before this time.
    case upToDate(Instant)
}

package enum LeaseAcquisitionResult: Hashable, Sendable {
    case held
    /// Another holder has the Lease. `renewed` is the time of its last renewal.
    case heldBy(String, renewed: Instant?)
}

/// The reason why a request to the cluster's API failed.
package enum ClusterAPIError: Error, Hashable, Sendable {
    /// The server cannot be reached, or did not answer in time. The request might or might not have taken effect.
    case unreachable(String)
    /// HTTP 401 or 403, bad certificates, or a missing kubeconfig. Retrying does not help.
    case refused(String)
    /// An admission webhook or policy denied this request.
    case denied(String)
    /// The API returned a response that the caller cannot use.
    case unexpected(String)
}

extension ClusterAPIError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unreachable(let text), .refused(let text), .denied(let text), .unexpected(let text): text
        }
    }
}
