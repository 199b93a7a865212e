package import ClusterModel

/// The outcome of a wave's validation against the live cluster.
package enum WaveVerdict: Sendable {
    /// The wave starts, loses nodes, or gives way to others.
    case record([RunEvent])
    /// The validation cannot be made yet. The reason is nil if the wave is no longer the next one.
    case wait(LocalizableMessage?)
    case unsafe(LocalizableMessage, fix: LocalizableMessage?)
}
