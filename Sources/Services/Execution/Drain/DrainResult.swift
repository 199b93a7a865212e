package import ClusterModel
package import Rollout

/// The result of a manual drain.
package struct DrainResult: Encodable, Sendable {
    var apiVersion = "evenkeel/v1"
    var kind = "Drain"
    var node: String
    /// The removed pods, in the order in which they disappeared.
    var podsGone: [String]
    /// The pods that were deleted in spite of their PDBs. The user had explicitly accepted this risk.
    var podsDeleted: [String]
    /// The number of eviction requests that the API refused temporarily.
    var refusals: Int
    var seconds: Double
    /// The orchestrator's own words for pods, PDBs and so on, for use in messages. For example, Docker Swarm calls a
    /// pod a task.
    private let terms: PlatformSpecificTerminology

    private enum CodingKeys: CodingKey {
        case apiVersion, kind, node, podsGone, podsDeleted, refusals, seconds
    }

    package init(
        _ node: String,
        _ events: [TimestampedRunEvent],
        since start: Instant,
        in terms: PlatformSpecificTerminology = PlatformSpecificTerminology()
    ) {
        (self.node, self.terms) = (node, terms)
        podsGone = events.compactMap { if case .podGone(_, let pod, _) = $0.event { "\(pod)" } else { nil } }
        podsDeleted = events.compactMap {
            if case .deletionAdmitted(_, let pod, _, _) = $0.event { "\(pod)" } else { nil }
        }
        refusals = events.count { if case .evictionRefused = $0.event { true } else { false } }
        seconds = (events.last?.at ?? start).since(start).seconds
    }

    /// Returns a summary of the drain for the user.
    package func summary(uncordonCommand command: String) -> String {
        let deleted =
            podsDeleted.isEmpty
            ? "" : ", including \(podsDeleted.count) deleted under a waiver that bypasses \(terms.limit)s"
        let pods = "\(podsGone.count.counted(terms.pod)) \(terms.evicted)"
        return "\(node) is drained and remains \(terms.closed) (\(pods)\(deleted)). Uncordon it with: \(command)"
    }
}
