package import Planning
package import Rollout

/// A node that a campaign was about and that it has not served.
package struct SkippedNodeEntry: Hashable, Sendable, Codable {
    package var node: String
    /// Why, in one line.
    package var reason: String
}

extension SkippedNodeEntry {
    /// Nodes that the plan left out for an obstacle, then those that the run skipped. A node that is gone, or was there
    /// already, is none of them: nothing is left to do on it.
    package static func all(of plan: Plan, _ events: [RecordedEvent]) -> [SkippedNodeEntry] {
        let planned = Set(plan.nodes)
        var found: [SkippedNodeEntry] = []
        var named: Set<String> = []
        for finding in plan.obstacles {
            guard let node = finding.node, !planned.contains(node), named.insert(node).inserted else { continue }
            found.append(SkippedNodeEntry(node: node, reason: finding.message))
        }
        // One that a resumed run has served after all is not left out.
        var skipped: [String: String] = [:]
        for entry in events {
            switch entry.event {
            case .skipped(let node, let reason, let code):
                skipped[node] = (code ?? SkipCode(legacyReason: reason)).leavesNothingToDo ? nil : reason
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

extension [SkippedNodeEntry] {
    /// For people: every name, and the reasons of the first ones. Nil where there is none.
    package var words: String? {
        if isEmpty { return nil }
        let maxReasons = 5
        let first = prefix(maxReasons).map { "\($0.node) (\($0.reason))" }.joined(separator: "; ")
        let others = dropFirst(maxReasons).map(\.node)
        return "left out: \(first)" + (others.isEmpty ? "" : "; and \(others.joined(separator: ", "))")
    }
}
