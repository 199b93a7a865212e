package import ClusterModel
package import Planning
package import Rollout

/// A node that the user selected for maintenance, but that the plan or the run skipped.
package struct SkippedNodeEntry: Hashable, Sendable, Codable {
    package var node: String
    /// The reason why the node was skipped, in one line.
    package var reason: LocalizableMessage
}

extension SkippedNodeEntry {
    /// Lists the nodes that the plan skipped, then those that the run skipped. Leaves out deleted nodes, up-to-date
    /// nodes, and machines without a Node object.
    package static func all(of plan: Plan, _ events: [TimestampedRunEvent]) -> [SkippedNodeEntry] {
        let unlisted = Set(plan.nodes + plan.request.allMachines.map(\.name))
        var found: [SkippedNodeEntry] = []
        var named: Set<String> = []
        for finding in plan.obstacles {
            guard let node = finding.node, !unlisted.contains(node), named.insert(node).inserted else { continue }
            found.append(SkippedNodeEntry(node: node, reason: finding.problem))
        }
        // A node does not count as skipped if a resumed run has completed it later.
        var skipped: [String: LocalizableMessage] = [:]
        for entry in events {
            switch entry.event {
            case .skipped(let node, let reason, let code):
                skipped[node] = (code ?? SkipReasonCode(legacyReason: reason)).leavesNothingToDo ? nil : reason
            case .verified(let node): skipped[node] = nil
            default: continue
            }
        }
        for (node, reason) in skipped.sorted(by: { $0.key < $1.key }) where named.insert(node).inserted {
            found.append(SkippedNodeEntry(node: node, reason: reason))
        }
        return found
    }
}

extension SkippedNodeEntry {
    /// All requested work that a finished run has not done: its nodes, and then its tasks.
    package static func undoneWork(of plan: Plan, _ events: [TimestampedRunEvent]) -> [SkippedNodeEntry] {
        all(of: plan, events)
            + BetweenWavesTaskExecutionHistory.all(of: plan, events, isRunning: false).map(\.summary).skippedEntries
    }
}

extension [SkippedNodeEntry] {
    /// A text that names all skipped nodes, and gives the reasons for the first few. Nil if no node was skipped.
    package var summaryText: String? {
        if isEmpty { return nil }
        let maxReasons = 5
        let first = prefix(maxReasons).map { "\($0.node) (\($0.reason))" }.joined(separator: "; ")
        let others = dropFirst(maxReasons).map(\.node)
        return "left out: \(first)" + (others.isEmpty ? "" : "; and \(others.joined(separator: ", "))")
    }
}
