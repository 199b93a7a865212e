package import ClusterModel

/// For each node: the last pod whose eviction was refused, until that pod leaves.
package struct RefusedEvictions: Sendable {
    private var refusals: [String: (pod: PodID, uid: String, reason: LocalizableMessage)] = [:]

    package init() {}

    package func last(on node: String) -> (pod: PodID, reason: LocalizableMessage)? {
        refusals[node].map { ($0.pod, $0.reason) }
    }

    package mutating func apply(_ event: RunEvent) {
        switch event {
        case .evictionRefused(let node, let pod, let uid, let reason, _): refusals[node] = (pod, uid, reason)
        case .evictionAdmitted(let node, _, let uid), .podGone(let node, _, let uid),
            .deletionAdmitted(let node, _, let uid, _):
            if refusals[node]?.uid == uid { refusals[node] = nil }
        case .drained(let node), .uncordoned(let node): refusals[node] = nil
        default: break
        }
    }
}
