/// Somebody else who is at work on a node, or about to delete it.
package struct ExternalMaintenance: Hashable, Sendable {
    package enum State: Hashable, Sendable {
        /// The node leaves service and comes back.
        case working
        case deleting
        /// The node may be deleted, or may stay.
        case maybeDeleting
        /// A run of ours or a colleague has cordoned it, and says so.
        case cordoned
        /// Somebody wants the node to stay in service for some time.
        case holding
    }

    /// As `the machine-config operator`.
    package var agent: String
    /// What tells it, as `machineconfiguration.openshift.io/state=Working`.
    package var marker: String
    package var state: State
    /// When it ends by itself; nil where nobody says.
    package var until: Instant?

    package init(by agent: String, marker: String, state: State = .working) {
        self.agent = agent
        self.marker = marker
        self.state = state
    }

    /// It has come to a stop, and somebody has to help.
    package var hasFailed: Bool { Self.failureValues.contains { marker.hasSuffix("=\($0)") } }

    static let failureValues: Set<String> = [
        "Degraded", "Unreconcilable", "upgrade-failed", "drain-failed", "remediation-failed",
    ]

    /// Whether others must leave the node alone until it is over.
    package var isCertain: Bool { state != .maybeDeleting }

    /// Whether the node cannot be counted on to serve. A hold keeps it in service.
    package var takesNodeOut: Bool { isCertain && state != .holding }

    /// - Parameter moment: nil for one that nobody knows: then nothing is over.
    package func isOver(at moment: Instant?) -> Bool {
        guard let until, let moment else { return false }
        return until <= moment
    }

    /// Whether the other one is a hold that must not hide this one, which takes the node out or holds it for longer.
    func takesPrecedence(_ other: ExternalMaintenance) -> Bool {
        guard other.state == .holding else { return false }
        guard state == .holding else { return takesNodeOut }
        return until.map { end in other.until.map { end > $0 } ?? false } ?? true
    }

    package func description(on node: String) -> LocalizableMessage {
        let end: LocalizableMessage = until.map { " until \($0)" } ?? ""
        return switch state {
        case .working: "\(agent) is at work on \(node) (\(marker))"
        case .cordoned: "\(node) was cordoned by \(agent)"
        case .deleting: "\(agent) is about to delete \(node) (\(marker))"
        case .maybeDeleting: "\(agent) may be about to delete \(node) (\(marker))"
        case .holding:
            "\(node) is to stay in service\(end)"
                + "\(agent.isEmpty ? "" : ": \(agent)") (\(marker))"
        }
    }
}
