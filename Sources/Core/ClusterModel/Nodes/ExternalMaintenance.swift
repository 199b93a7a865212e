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
    package var worker: String
    /// What tells it, as `machineconfiguration.openshift.io/state=Working`.
    package var sign: String
    package var stage: State
    /// When it ends by itself; nil where nobody says.
    package var until: Instant?

    package init(by worker: String, sign: String, stage: State = .working) {
        self.worker = worker
        self.sign = sign
        self.stage = stage
    }

    /// It has come to a stop, and somebody has to help.
    package var hasFailed: Bool { Self.failures.contains { sign.hasSuffix("=\($0)") } }

    static let failures: Set<String> = [
        "Degraded", "Unreconcilable", "upgrade-failed", "drain-failed", "remediation-failed",
    ]

    /// Whether others must leave the node alone until it is over.
    package var isCertain: Bool { stage != .maybeDeleting }

    /// Whether the node cannot be counted on to serve. A hold keeps it in service.
    package var takesNodeOut: Bool { isCertain && stage != .holding }

    /// - Parameter moment: nil for one that nobody knows: then nothing is over.
    package func isOver(at moment: Instant?) -> Bool {
        guard let until, let moment else { return false }
        return until <= moment
    }

    /// Whether the other one is a hold that must not hide this one, which takes the node out or holds it for longer.
    func outweighs(_ other: ExternalMaintenance) -> Bool {
        guard other.stage == .holding else { return false }
        guard stage == .holding else { return takesNodeOut }
        return until.map { end in other.until.map { end > $0 } ?? false } ?? true
    }

    package func description(on node: String) -> LocalizableMessage {
        let end: LocalizableMessage = until.map { " until \($0)" } ?? ""
        return switch stage {
        case .working: "\(worker) is at work on \(node) (\(sign))"
        case .cordoned: "\(node) was cordoned by \(worker)"
        case .deleting: "\(worker) is about to delete \(node) (\(sign))"
        case .maybeDeleting: "\(worker) may be about to delete \(node) (\(sign))"
        case .holding:
            "\(node) is to stay in service\(end)"
                + "\(worker.isEmpty ? "" : ": \(worker)") (\(sign))"
        }
    }
}
