import BackendAPI
import ClusterModel
import Planning
import Rollout
import Support

/// Evicts and deletes the pods of a node in a drain.
extension RunExecutor {
    func evict(_ pod: PodID, _ uid: String, from node: String) async throws -> [RunEvent] {
        let admitted = RunEvent.evictionAdmitted(node: node, pod: pod, uid: uid)
        if let reason = try await nodeChecks.dataOwners.problem(beforeEvicting: pod) {
            return refusal(of: pod, uid, on: node, reason)
        }
        if let reason = try await switchPrimary(pod, uid) {
            return refusal(of: pod, uid, on: node, reason)
        }
        if try await beginStartFirstMove(of: pod, uid) { return [admitted] }
        return outcome(of: try await control.evict(pod: pod, uid: uid), node, pod, uid, ifAdmitted: admitted)
    }

    func delete(
        _ pod: PodID,
        _ uid: String,
        from node: String,
        by waiver: LocalizableMessage
    ) async throws -> [RunEvent] {
        let admitted = RunEvent.deletionAdmitted(node: node, pod: pod, uid: uid, waiver: waiver)
        return outcome(of: try await control.delete(pod: pod, uid: uid), node, pod, uid, ifAdmitted: admitted)
    }

    /// - Parameter pause: nil for a delay that grows with the time that the pod has waited.
    private func refusal(
        of pod: PodID,
        _ uid: String,
        on node: String,
        _ reason: LocalizableMessage,
        after pause: Duration? = nil
    ) -> [RunEvent] {
        let pause = pause ?? Self.retryDelay(after: refusalDuration(of: uid, on: node))
        DebugLog.retry("eviction", delay: pause, reason: "the eviction was refused", ["node": node, "pod": "\(pod)"])
        return [.evictionRefused(node: node, pod: pod, uid: uid, reason: reason, retryAt: time.now + pause)]
    }

    private func outcome(
        of answer: EvictionOutcome,
        _ node: String,
        _ pod: PodID,
        _ uid: String,
        ifAdmitted admitted: RunEvent
    ) -> [RunEvent] {
        switch answer {
        case .admitted, .namespaceTerminating: return [admitted]
        case .gone: return [.podGone(node: node, pod: pod, uid: uid)]
        case .blockedByBudget(let message):
            // The run often sees a Ready pod a moment before the PDB's status counts it, so the first retries come soon.
            let waited = refusalDuration(of: uid, on: node)
            return refusal(
                of: pod,
                uid,
                on: node,
                LocalizableMessage(message),
                after: min(max(.milliseconds(500), waited), Self.retryDelay(after: waited))
            )
        case .denied(let message):
            return refusal(of: pod, uid, on: node, LocalizableMessage(message))
        case .budgetNotProcessed(let pause):
            return refusal(of: pod, uid, on: node, "its budget has not been counted", after: pause)
        case .overloaded(let pause):
            return refusal(of: pod, uid, on: node, "the API server is overloaded", after: pause)
        case .impossible(let message) where stateMachine.run.isRelocating(uid):
            return refusal(of: pod, uid, on: node, LocalizableMessage(message), after: .zero)
        case .impossible(let message):
            return [.nodeFailed(node: node, phase: .draining, reason: "\(pod) can never be evicted: \(message)")]
        }
    }

    /// Returns the delay before the next attempt to evict the pod. The longer the eviction has been refused, the longer
    /// the delay, from 5 to 30 seconds.
    private static func retryDelay(after waited: Duration) -> Duration {
        min(max(.seconds(5), waited / 8), .seconds(30))
    }

    private func refusalDuration(of uid: String, on node: String) -> Duration {
        stateMachine.run.nodes[node]?.refusedSince[uid].map { time.now.since($0) } ?? .zero
    }
}
