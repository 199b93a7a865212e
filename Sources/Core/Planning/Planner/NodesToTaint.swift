/// Decides which nodes get a taint because they are drained in a later wave. The taint makes the scheduler prefer other
/// nodes for evicted pods.
package enum NodesToTaint {
    /// The nodes to taint while the wave at `index` is drained: those of later waves with the same target version. A
    /// pod that moved to such a node would have to move again.
    ///
    /// The current wave is excluded, because its nodes are about to be cordoned. Waves for later versions are excluded,
    /// because they drain every node again anyway.
    package static func nodes(of waves: [Wave], at index: Int) -> Set<String> {
        guard waves.indices.contains(index) else { return [] }
        let present = waves[index]
        let later = waves[(index + 1)...].filter { $0.version == present.version }.flatMap(\.nodes)
        return Set(later).subtracting(present.nodes)
    }
}
