package import PlanModel

/// Chooses the nodes that get a `PreferNoSchedule` taint. Evicted pods should avoid these nodes, because a later wave
/// drains them.
package enum PreferNoScheduleTaintPlanner {
    /// Returns the nodes to taint: those of the later waves. Evicted pods then avoid them, and need not move twice.
    ///
    /// Only waves for the current version count. The next version drains every node again anyway.
    package static func nodes(of waves: [Wave], at index: Int) -> Set<String> {
        guard waves.indices.contains(index) else { return [] }
        let present = waves[index]
        let later = waves[(index + 1)...].filter { $0.version == present.version }.flatMap(\.nodes)
        return Set(later).subtracting(present.nodes)
    }
}
