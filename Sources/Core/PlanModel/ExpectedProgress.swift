/// A moment of a run as its plan expects it. A run compares its real progress with it, to correct the estimate.
package struct ExpectedProgress: Hashable, Sendable, Codable {
    /// The number of finished maintenances. A node counts once for each version of an upgrade.
    package var nodes: Int
    /// The time since the start of the run.
    package var seconds: Double

    package init(nodes: Int, seconds: Double) { (self.nodes, self.seconds) = (nodes, seconds) }
}
