package import ClusterModel

/// The phase of a node's maintenance, from pending through drain and playbook to recovery.
package enum NodePhase: String, Hashable, Sendable, Codable, CaseIterable {
    case pending = "waiting"
    case admitted, draining
    case inMaintenance = "servicing"
    case verifying, returning, returned, recovered, failed
    /// The run continues without the node, for example because it was deleted or is already up to date.
    case skipped

    /// The phase as text for messages such as "failed while …". A pending node can fail only while "being prepared".
    package var text: LocalizableMessage {
        switch self {
        case .pending: "being prepared"
        case .inMaintenance: "in maintenance"
        case .admitted: "admitted"
        case .draining: "draining"
        case .verifying: "verifying"
        case .returning: "returning"
        case .returned: "returned"
        case .recovered: "recovered"
        case .failed: "failed"
        case .skipped: "skipped"
        }
    }
}
