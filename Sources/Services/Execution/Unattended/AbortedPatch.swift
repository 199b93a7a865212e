package import PlanModel

/// What a scheduled run was installing when a person or an order aborted it. The scheduler does not try it again.
package struct AbortedPatch: Hashable, Sendable, Codable {
    package let run: String
    package let playbookDigest: String
    /// Nil if the playbook lists no updates. Only another playbook is another patch then.
    package let updates: PlannedUpdates?
    /// The nodes whose list of updates may have changed through the run itself.
    private let touchedNodes: [String]

    /// Nil for a run without a playbook.
    package init?(_ run: UnattendedRunSummary) {
        guard let digest = run.playbookDigest else { return nil }
        (self.run, playbookDigest, updates) = (run.id, digest, run.updates)
        touchedNodes = Set(run.doneNodes + run.cordonedNodes + run.skippedNodes.keys).sorted()
    }

    /// True if the same playbook would install this patch again on some node.
    ///
    /// - Parameter pending: the updates that the nodes list now. Nil if they are unknown, which proves no change.
    package func isRepeated(by pending: PlannedUpdates?) -> Bool {
        guard let before = updates.map(Self.targets), let now = pending.map(Self.targets) else { return true }
        let untouched = Set(now.keys).intersection(before.keys).subtracting(touchedNodes).filter { before[$0] != [] }
        if !untouched.isEmpty { return untouched.contains { now[$0] == before[$0] } }
        let aborted = Set(before.values.joined())
        return now.contains { node, targets in
            // A node that the run did not have, such as one of another entry, gets other packages too.
            targets.isSubset(of: aborted) || before[node] == nil && !targets.isDisjoint(with: aborted)
        }
    }

    private static func targets(of updates: PlannedUpdates) -> [String: Set<String>] {
        updates.byNode.mapValues { Set($0.map(\.target)) }
    }
}
