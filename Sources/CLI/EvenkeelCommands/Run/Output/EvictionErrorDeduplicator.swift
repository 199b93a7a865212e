import Rollout

/// Filters repeated eviction refusals. An eviction is retried many times, and only a changed reason is worth printing.
struct EvictionErrorDeduplicator: Sendable {
    private var lastReasonByPodUID: [String: String] = [:]

    init() {}

    /// True if the event repeats an earlier eviction refusal: the same pod, and the same reason as last time.
    mutating func repeats(_ event: RunEvent) -> Bool {
        guard case .evictionRefused(_, _, let uid, let reason, _) = event else { return false }
        return lastReasonByPodUID.updateValue("\(reason)", forKey: uid) == "\(reason)"
    }
}
