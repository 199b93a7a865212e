/// Decides which nodes get a taint because they are drained in a later wave. The taint makes the scheduler prefer other
/// nodes for evicted pods.
package enum PreferNoScheduleTaintPlanner {
    /// Returns the nodes of later waves to taint, so that evicted pods avoid them and need not move twice.
    ///
    /// Waves that install a later version are skipped, because they drain every node again anyway.
    package static func nodes(of waves: [Wave], at index: Int) -> Set<String> {
        guard waves.indices.contains(index) else { return [] }
        let present = waves[index]
        let later = waves[(index + 1)...].filter { $0.version == present.version }.flatMap(\.nodes)
        return Set(later).subtracting(present.nodes)
    }
}
