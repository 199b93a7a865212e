package import ClusterModel
package import PlanModel

/// A node that the user selected for maintenance, and that has not got it.
package struct SkippedNodeEntry: Hashable, Sendable, Codable {
    package var node: String
    package var reason: LocalizableMessage

    package init(node: String, reason: LocalizableMessage) { (self.node, self.reason) = (node, reason) }
}

extension Plan {
    /// The nodes that an obstacle keeps out of the plan.
    package var blockedNodes: [SkippedNodeEntry] {
        var named = Set(nodes + request.allMachines.map(\.name))
        return obstacles.compactMap { finding in
            guard let node = finding.node, named.insert(node).inserted else { return nil }
            return SkippedNodeEntry(node: node, reason: finding.problem)
        }
    }
}

extension [NodeTimeline] {
    package var skippedEntries: [SkippedNodeEntry] {
        sorted { $0.name < $1.name }.compactMap { node in
            (node.skipReason ?? node.rollback).map { SkippedNodeEntry(node: node.name, reason: $0) }
        }
    }
}
