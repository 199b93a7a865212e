import Rollout

/// A pod is asked again and again while it has to wait: only another reason is news.
struct RepeatedEvictionDenialFilter: Sendable {
    /// By the pods' UIDs.
    private var last: [String: String] = [:]

    init() {}

    /// Whether the event says once more what is known.
    mutating func repeats(_ event: RunEvent) -> Bool {
        guard case .evictionRefused(_, _, let uid, let reason, _) = event else { return false }
        return last.updateValue(reason, forKey: uid) == reason
    }
}
