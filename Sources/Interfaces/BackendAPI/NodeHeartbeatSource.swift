package import ClusterModel

/// Tells when the agent of a node has last reported. A cluster calls a silent node NotReady only much later.
package protocol NodeHeartbeatSource: Sendable {
    /// The time is that of the node's clock. Nil if the node has never reported.
    ///
    /// - Throws: `ClusterAPIError`.
    func lastHeartbeat(of node: String) async throws -> Instant?
}
