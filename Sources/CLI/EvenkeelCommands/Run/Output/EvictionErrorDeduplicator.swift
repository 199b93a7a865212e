import ClusterModel
import Rollout

/// Filters repeated eviction refusals. An eviction is retried many times, and only a changed reason is worth printing.
struct EvictionErrorDeduplicator: Sendable {
    private var lastReasonByPodUID: [String: String] = [:]
    private var firstRefusalByPodUID: [String: Instant] = [:]

    private static let usualRefusalTime: Duration = .seconds(30)

    init() {}

    /// True if the event repeats an earlier eviction refusal: the same pod, and the same reason as last time.
    mutating func repeats(_ event: RunEvent) -> Bool {
        guard case .evictionRefused(_, _, let uid, let reason, _) = event else { return false }
        return lastReasonByPodUID.updateValue("\(reason)", forKey: uid) == "\(reason)"
    }

    /// True for a refusal that has only just begun. A large run has hundreds of them, which end by themselves.
    mutating func isRecent(_ event: RunEvent, at now: Instant) -> Bool {
        guard case .evictionRefused(_, _, let uid, _, _) = event else { return false }
        let first = firstRefusalByPodUID[uid] ?? now
        firstRefusalByPodUID[uid] = first
        return now.since(first) < Self.usualRefusalTime
    }
}
