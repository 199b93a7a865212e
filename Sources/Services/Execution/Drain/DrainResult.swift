package import ClusterModel
package import Rollout

/// What a drain came to.
package struct DrainResult: Encodable, Sendable {
    var apiVersion = "evenkeel/v1"
    var kind = "Drain"
    var node: String
    /// In the order in which they were gone.
    var podsGone: [String]
    /// Past their budgets, by a waiver.
    var podsDeleted: [String]
    /// Evictions that the API refused for a while.
    var refusals: Int
    var seconds: Double
    /// What the readers call things.
    private let terms: OrchestratorWording

    private enum CodingKeys: CodingKey {
        case apiVersion, kind, node, podsGone, podsDeleted, refusals, seconds
    }

    package init(
        _ node: String,
        _ events: [RecordedEvent],
        since start: Instant,
        in terms: OrchestratorWording = OrchestratorWording()
    ) {
        (self.node, self.terms) = (node, terms)
        podsGone = events.compactMap { if case .podGone(_, let pod, _) = $0.event { "\(pod)" } else { nil } }
        podsDeleted = events.compactMap {
            if case .deletionAdmitted(_, let pod, _, _) = $0.event { "\(pod)" } else { nil }
        }
        refusals = events.count { if case .evictionRefused = $0.event { true } else { false } }
        seconds = (events.last?.at ?? start).since(start).seconds
    }

    /// - Parameter command: gives the node back.
    package func text(_ command: String) -> String {
        let deleted =
            podsDeleted.isEmpty ? "" : ", \(podsDeleted.count) of them deleted past their \(terms.limit)s by waivers"
        let pods = "\(podsGone.count.counted(terms.pod)) \(terms.evicted)"
        return "\(node) is drained and stays \(terms.closed): \(pods)\(deleted). "
            + "Uncordon it with: \(command)"
    }
}
