/// Decides which nodes get a taint because they are drained in a later wave. The taint makes the scheduler prefer other
/// nodes for evicted pods.
package enum NodesToTaint {
    /// Returns the nodes to taint while the wave at `index` is drained. These are the nodes of later waves that install
    /// the same version. The taint keeps evicted pods away from these nodes, so that the pods need not move again.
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
