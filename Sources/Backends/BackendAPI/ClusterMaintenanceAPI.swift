package import ClusterModel

/// What a run needs of a cluster's API. Every call can be repeated without harm.
///
/// Calls throw `ControlError` for what the caller must react to.
package protocol ClusterMaintenanceAPI: Sendable {
    /// Reads everything the planner needs, at one moment as near as the API allows.
    func snapshot() async throws -> Cluster

    /// Follows the cluster: first `.snapshot`, then changes as they come.
    ///
    /// Lost watches are taken up again; where history of one kind is missing, that kind is `.relisted`, and where more is, a
    /// new `.snapshot` replaces everything. Ends only by cancellation or by throwing.
    func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error>

    /// Marks the node unschedulable and writes down that `owner` did it, in one conditional write.
    func cordon(node: String, owner: String) async throws -> CordonOutcome

    /// Asks autoscalers to leave a node alone that is in work. What somebody else has asked of them stays, and an uncordon
    /// ends it.
    func disableScaleDown(node: String) async throws

    /// Everything that can move has left the node, and its machine is about to be worked on: ends what goes down with it in
    /// good order, as far as the orchestrator does not see to that by itself.
    func closeForMaintenance(node: String, owner: String) async throws

    /// Makes the node schedulable again if `owner` had cordoned it, and takes the annotation away.
    func uncordon(node: String, owner: String) async throws -> UncordonOutcome

    /// Takes back what was lent so that pods leave the node, for a drain that is given up; whose cordon there is stays.
    func revertDrain(node: String) async throws

    /// Asks the Eviction API to let the pod with this UID go.
    func evict(pod: PodID, uid: String) async throws -> EvictionOutcome

    /// Deletes the pod with this UID, past every budget; for waivers only.
    ///
    /// Answers `admitted`, `gone`, `overloaded` or `namespaceTerminating`.
    func delete(pod: PodID, uid: String) async throws -> EvictionOutcome

    /// Puts the steering mark on the node, with an annotation that names `owner`; one that an earlier run of ours left
    /// there is taken over, and somebody else's is left as it is. A node that is gone is no failure.
    func addSteeringTaint(node: String, owner: String) async throws

    /// Takes the steering mark from the node, unless it is somebody else's.
    func removeSteeringTaint(node: String) async throws

    /// Waits until all that was given back takes pods again, where that needs a while. Whoever ends the wait before leaves the
    /// rest to who has the lease next.
    ///
    /// - Throws: `ControlError.unexpected` for what has not come back in its time.
    func waitForReturningNodes() async throws

    /// Nodes that were given back and do not take pods yet, but will if somebody with the lease sees to it.
    func returningNodes() async throws -> [String]

    /// Somebody wants to end the run at once: whatever waits for pods elsewhere gives up, and leaves the rest to the next run.
    func cancelWaits()

    /// Takes the cluster's lease, or renews it, for `holder`.
    func acquireLease(holder: String, duration: Duration) async throws -> LeaseOutcome

    /// Since when the present holder has the lease: later than for every holder before, whatever the clocks say.
    ///
    /// - Returns: nil where nobody has it, or where the orchestrator keeps no such time.
    func leaseAcquireTime() async throws -> Instant?

    /// Gives the lease back at once, if `holder` has it.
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

    /// Most schedulers know no preference among nodes.
    package func addSteeringTaint(node: String, owner: String) async throws {}
    package func removeSteeringTaint(node: String) async throws {}
}

extension AsyncThrowingStream<ClusterWatchEvent, any Error> {
    /// What `body` tells, which is cancelled as soon as nobody listens any more.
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

/// What following a cluster brings.
package enum ClusterWatchEvent: Sendable {
    case snapshot(Cluster)
    case change(ClusterChange)
    /// One kind of objects was listed anew: all there is of it, and what has gone unseen. What lies between these changes
    /// never was.
    case relisted([ClusterChange])
    /// Changes may have been missed, until the next `.snapshot`: from the given moment on, or from now.
    case interrupted(reason: String, since: Instant? = nil)
    /// All that happened before this moment has been told.
    case upToDate(Instant)
}

package enum CordonOutcome: Hashable, Sendable, Codable {
    case cordoned
    /// This owner had done it before.
    case alreadyOurs
    /// Somebody else's; nothing was written. `owner` is the run that did it, where our annotation says so.
    case foreign(owner: String?)
    /// The cluster has no such node any more.
    case gone
}

package enum UncordonOutcome: Hashable, Sendable, Codable {
    case uncordoned
    /// The node was schedulable already, or is gone.
    case nothingToDo
    /// Not this owner's cordon; nothing was written.
    case foreign(owner: String?)
}

package enum EvictionOutcome: Hashable, Sendable, Codable {
    /// 201: it will go, but still runs.
    case admitted
    /// 404, or another pod has its name by now.
    case gone
    /// 429 with a DisruptionBudget cause: the budget is spent for now.
    case budgetSpent(message: String)
    /// 429 while the controller has not counted the budget.
    case budgetNotCounted(retryAfter: Duration)
    /// 429 of an overloaded server; says nothing of the pod.
    case overloaded(retryAfter: Duration)
    /// An admission webhook or policy said no, whatever the code. Its operator may be moving the pod.
    case denied(message: String)
    /// 500 for a pod under two budgets: never goes away by itself.
    case impossible(message: String)
    /// The pod's namespace is on its way out; the pod goes with it.
    case namespaceTerminating
}

package enum LeaseOutcome: Hashable, Sendable {
    case held
    /// Another holder has it, and renewed it last at this moment.
    case heldBy(String, renewed: Instant?)
}

/// Why the cluster's API did not do what was asked of it.
package enum ClusterAPIError: Error, Hashable, Sendable {
    /// The server cannot be reached, or did not answer in time: what was asked may or may not have happened.
    case unreachable(String)
    /// 401, 403, bad certificates, a missing kubeconfig: asking again brings nothing.
    case refused(String)
    /// An admission webhook or policy said no to this one request.
    case denied(String)
    /// An answer that makes no sense here.
    case unexpected(String)
}

extension ClusterAPIError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unreachable(let text), .refused(let text), .denied(let text), .unexpected(let text): text
        }
    }
}
