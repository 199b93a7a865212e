package import ClusterModel

/// The operations of a cluster's API that a run needs. Every call is idempotent.
///
/// Calls throw `ClusterAPIError` for failures that the caller must handle.
package protocol ClusterMaintenanceAPI: Sendable {
    /// Reads everything that the planner needs, as consistently as the API allows.
    func snapshot() async throws -> Cluster

    /// Watches the cluster. The stream starts with `.snapshot`, followed by the changes.
    ///
    /// A lost watch is restarted, but may have missed changes. If only one kind of object is affected, that kind is
    /// listed again and sent as `.relisted`. Otherwise a new `.snapshot` replaces the whole state. The stream ends only
    /// by cancellation or by throwing.
    func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error>

    /// Marks the node unschedulable, and records on the node that `owner` (a run or a user) has cordoned it. Both
    /// changes are one conditional write.
    func cordon(node: String, owner: String) async throws -> CordonOutcome

    /// Protects a node in maintenance from removal by autoscalers. Evenkeel removes its protection when it uncordons
    /// the node. A protection that another tool has set is never removed.
    func disableScaleDown(node: String) async throws

    /// Gracefully stops the containers that are still on the node, unless the orchestrator stops them by itself. Called
    /// after the drain, just before the maintenance of the node's machine.
    func closeForMaintenance(node: String, owner: String) async throws

    /// Uncordons the node, but only if `owner` (a run or a user) has cordoned it. Also removes the annotation that
    /// records who cordoned the node.
    func uncordon(node: String, owner: String) async throws -> UncordonOutcome

    /// Called when a drain is abandoned. Reverts the temporary changes that Evenkeel made to move pods off the node.
    /// The node stays cordoned, and keeps the record of who cordoned it.
    func revertDrain(node: String) async throws

    /// Evicts the pod with this UID through the Eviction API.
    func evict(pod: PodID, uid: String) async throws -> EvictionOutcome

    /// Deletes the pod with this UID and ignores all PDBs. Only used if the user has explicitly allowed the deletion.
    ///
    /// Returns `admitted`, `gone`, `overloaded` or `namespaceTerminating`.
    func delete(pod: PodID, uid: String) async throws -> EvictionOutcome

    /// Adds Evenkeel's `PreferNoSchedule` taint to the node, so that the scheduler prefers other nodes. `owner` names
    /// the run that sets the taint, and is stored in an annotation.
    ///
    /// If an earlier run left this taint, only the annotation is updated. If another tool has set the taint, nothing
    /// changes. A missing node is not an error.
    func addSteeringTaint(node: String, owner: String) async throws

    /// Removes the `PreferNoSchedule` taint that `addSteeringTaint` has added to the node. The taint stays if another
    /// tool has set it.
    func removeSteeringTaint(node: String) async throws

    /// Waits until all uncordoned nodes accept pods again. On some orchestrators, a node needs further work and time
    /// after the uncordon. If this run stops waiting early, the next run in the cluster completes that work.
    ///
    /// - Throws: `ClusterAPIError.unexpected` if a node does not accept pods in time.
    func waitForReturningNodes() async throws

    /// Returns the nodes that were uncordoned but do not accept pods yet. The run that holds the cluster's Lease must
    /// finish bringing these nodes back into service.
    func returningNodes() async throws -> [String]

    /// Makes the backend stop all waiting, for example for replacement pods to start. Called when the user wants to
    /// stop the run at once. The next run completes the work that stays unfinished.
    func cancelWaits()

    /// Acquires or renews the cluster's Lease for `holder`.
    func acquireLease(holder: String, duration: Duration) async throws -> LeaseAcquisitionResult

    /// Returns when the present holder acquired the Lease. Each new holder has a later acquire time than all earlier
    /// holders, even with clock skew.
    ///
    /// - Returns: nil if the Lease is free, or if the orchestrator does not store the acquire time.
    func leaseAcquireTime() async throws -> Instant?

    /// Releases the Lease at once, if `holder` holds it.
    func releaseLease(holder: String) async throws
}

extension ClusterMaintenanceAPI {
    package func leaseAcquireTime() async throws -> Instant? { nil }
    package func disableScaleDown(node: String) async throws {}
    package func closeForMaintenance(node: String, owner: String) async throws {}
    package func revertDrain(node: String) async throws {}
    package func waitForReturningNodes() async throws {}
    package func returningNodes() async throws -> [String] { [] }
    package func cancelWaits() {}

    /// The default implementation adds no `PreferNoSchedule` taint. Most orchestrators cannot tell their scheduler to
    /// prefer other nodes.
    package func addSteeringTaint(node: String, owner: String) async throws {}
    package func removeSteeringTaint(node: String) async throws {}
}

extension AsyncThrowingStream<ClusterWatchEvent, any Error> {
    /// Creates a stream of the observations that `body` emits. `body` is cancelled when the consumer stops reading.
    package static func following(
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
    /// All objects of one kind were listed again. The changes contain every existing object of this kind, and the
    /// deletions that the watch missed. The receiver must apply all changes together. A part of them would give a state
    /// that the cluster never had.
    case relisted([ClusterChange])
    /// The watch was interrupted. `since` is the start of the interruption; nil means now. Changes may be missed until
    /// the next `.snapshot`.
    case interrupted(reason: String, since: Instant? = nil)
    /// The watch has delivered all changes of the cluster that happened before this time.
    case upToDate(Instant)
}

package enum CordonOutcome: Hashable, Sendable, Codable {
    case cordoned
    /// The node was already cordoned, by the same run or user as in this request.
    case alreadyOurs
    /// A user, another tool or another run has already cordoned the node, so nothing was written. `owner` is the run
    /// that cordoned the node, if Evenkeel's annotation names one.
    case cordonedByOther(owner: String?)
    /// The node no longer exists.
    case gone

    private enum CodingKeys: String, CodingKey {
        case cordoned, alreadyOurs
        case cordonedByOther = "foreign"
        case gone
    }
}

package enum UncordonOutcome: Hashable, Sendable, Codable {
    case uncordoned
    /// No uncordon was needed: the node was already schedulable, or no longer exists.
    case nothingToDo
    /// The node stays cordoned, because a different run, user or tool has cordoned it. `owner` names that run or user,
    /// if Evenkeel has recorded one.
    case cordonedByOther(owner: String?)

    private enum CodingKeys: String, CodingKey {
        case uncordoned, nothingToDo
        case cordonedByOther = "foreign"
    }
}

package enum EvictionOutcome: Hashable, Sendable, Codable {
    /// HTTP 201: the eviction was accepted, but the pod still runs.
    case admitted
    /// The pod to evict no longer exists: the server answered HTTP 404, or another pod now has the same name.
    case gone
    /// HTTP 429 with a DisruptionBudget cause: the PDB allows no more disruptions for now.
    case blockedByBudget(message: String)
    /// HTTP 429 because the disruption controller has not yet processed the PDB.
    case budgetNotProcessed(retryAfter: Duration)
    /// HTTP 429 from an overloaded API server. This says nothing about the pod.
    case overloaded(retryAfter: Duration)
    /// An admission webhook or policy denied the eviction, with any status code. For example, a Kubernetes operator may
    /// deny the eviction because it moves the pod itself.
    case denied(message: String)
    /// HTTP 500 for a pod that two PDBs select. Retrying does not help.
    case impossible(message: String)
    /// The pod's namespace is being deleted, and the pod with it.
    case namespaceTerminating

    private enum CodingKeys: String, CodingKey {
        case admitted, gone
        case blockedByBudget = "budgetSpent"
        case budgetNotProcessed = "budgetNotCounted"
        case overloaded, denied, impossible, namespaceTerminating
    }
}

package enum LeaseAcquisitionResult: Hashable, Sendable {
    case held
    /// Another holder has the Lease. `renewed` is the time of its last renewal.
    case heldBy(String, renewed: Instant?)
}

/// The reason why a request to the cluster's API failed.
package enum ClusterAPIError: Error, Hashable, Sendable {
    /// The server cannot be reached, or did not answer in time. The request may or may not have taken effect.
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
