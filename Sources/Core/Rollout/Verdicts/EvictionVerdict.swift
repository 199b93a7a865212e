package import ClusterModel

/// Tells what follows from the request to evict or delete one pod.
package struct EvictionVerdict: Sendable {
    private let node: String
    private let pod: PodID
    private let uid: String
    private let admitted: RunEvent

    /// - Parameter waiver: the user's permission to delete the pod in spite of its PDBs. Nil for an eviction.
    package init(of pod: PodID, uid: String, on node: String, waiver: LocalizableMessage?) {
        (self.node, self.pod, self.uid) = (node, pod, uid)
        admitted =
            waiver.map { .deletionAdmitted(node: node, pod: pod, uid: uid, waiver: $0) }
            ?? .evictionAdmitted(node: node, pod: pod, uid: uid)
    }

    package func event(after answer: EvictionOutcome, in run: RunView, at now: Instant) -> RunEvent {
        switch answer {
        case .admitted, .namespaceTerminating: return admitted
        case .gone: return .podGone(node: node, pod: pod, uid: uid)
        case .blockedByBudget(let message):
            // The run often sees a Ready pod a moment before the PDB's status counts it, so the first retries come soon.
            let waited = refusalDuration(in: run, at: now)
            let pause = min(max(.milliseconds(500), waited), Self.retryDelay(after: waited))
            return refusal(LocalizableMessage(message), until: now + pause)
        case .denied(let message): return event(afterObjection: LocalizableMessage(message), in: run, at: now)
        case .budgetNotProcessed(let pause):
            return refusal("the pod's PDB has not been reconciled yet", until: now + pause)
        case .overloaded(let pause): return refusal("the API server is overloaded", until: now + pause)
        case .impossible(let message) where run.isRelocating(uid):
            return refusal(LocalizableMessage(message), until: now)
        case .impossible(let message):
            return .nodeFailed(node: node, phase: .draining, reason: "\(pod) can never be evicted: \(message)")
        }
    }

    /// The pod stays for now, because a webhook, its data owner or its switchover is against the eviction.
    package func event(afterObjection reason: LocalizableMessage, in run: RunView, at now: Instant) -> RunEvent {
        refusal(reason, until: now + Self.retryDelay(after: refusalDuration(in: run, at: now)))
    }

    private func refusal(_ reason: LocalizableMessage, until retry: Instant) -> RunEvent {
        .evictionRefused(node: node, pod: pod, uid: uid, reason: reason, retryAt: retry)
    }

    /// The longer the eviction has been refused, the longer the delay, from 5 to 30 seconds.
    private static func retryDelay(after waited: Duration) -> Duration {
        min(max(.seconds(5), waited / 8), .seconds(30))
    }

    private func refusalDuration(in run: RunView, at now: Instant) -> Duration {
        run.nodes[node]?.refusedSince[uid].map { now.since($0) } ?? .zero
    }
}
