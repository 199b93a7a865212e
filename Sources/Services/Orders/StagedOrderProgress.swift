package import ClusterModel
package import PlanModel

/// What a site reports about a staged order.
package struct StagedOrderProgress: Hashable, Sendable, Codable {
    package enum State: String, Sendable, Codable {
        case ready, blocked, running, done
        /// The run has halted, was aborted, has left nodes out, or could not begin.
        case failed
        /// A person or an order has paused it, before or during its run.
        case paused
        /// It has not begun, and never will.
        case cancelled
    }

    /// The digest of the order.
    package var order: String
    package var title: String
    package var stage: Int
    package var stages: Int
    package var state = State.blocked
    package var hasBegun = false
    /// Why the site waits or has failed. If it is done: what worked before, and does not work now.
    package var reasons: [LocalizableMessage] = []
    /// How long the site has been done and healthy, without a break. Nil if it is not.
    package var healthySeconds: Int?
    /// The desk's clock showed at least this time when the site wrote the report. A wrong clock at the site cannot make
    /// it later.
    package var deskTime: Instant?
    /// The ``StageSignal/sequence`` of the newest signal that the site has.
    package var lastSignal: Instant?
    /// The nodes that a signed order has skipped. They count as done.
    package var skippedNodes: [String]?
    /// The first nodes without which the run has ended, and which no signed order has skipped.
    package var unfinishedNodes: [String]?
    /// The kinds of nodes and the package versions in the site's last plan. When the site is done, it has only those
    /// that have passed there. Nil before the first plan.
    package var changes: ChangesByKind?

    package init(order: String, title: String, stage: Int, stages: Int) {
        (self.order, self.title, self.stage, self.stages) = (order, title, stage, stages)
    }

    package var needsPerson: Bool {
        [.blocked, .failed, .paused].contains(state) || state == .done && !reasons.isEmpty
    }

    package var stateText: LocalizableMessage {
        switch state {
        case .ready: "ready"
        case .blocked: "blocked"
        case .running: "running"
        case .done: reasons.isEmpty ? "done" : "done, but not healthy"
        case .failed: "failed"
        case .paused: "paused"
        case .cancelled: "cancelled"
        }
    }
}

extension ChangesByKind {
    private static let maxNamed = 3

    /// Names these changes as untested, with one message for each kind.
    package var untestedTexts: [LocalizableMessage] {
        targets.sorted { $0.key < $1.key }.map { kind, targets in
            if targets.isEmpty {
                return "no site in an earlier stage has tested the playbook on this node type (\(kind))"
            }
            let first = targets.sorted().prefix(Self.maxNamed).joined(separator: ", ")
            let names: LocalizableMessage =
                targets.count > Self.maxNamed ? "\(first) and \(targets.count - Self.maxNamed) more" : "\(first)"
            return "the update to \(names) has not been tested on this node type (\(kind)) at any earlier site"
        }
    }
}
