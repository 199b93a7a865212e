package import ClusterModel
package import Config

/// Checks once whether a gate is open. A gate is a condition, set by the user, that a run waits for.
package protocol HealthGateChecker: Sendable {
    /// Checks once whether a gate (a condition, set by the user, that a run waits for) is met.
    ///
    /// - Parameters:
    ///   - variables: the environment variables for a gate's command, such as `NODE`.
    ///   - cluster: the latest known state of the cluster.
    /// - Returns: nil if the condition is met, otherwise the reason why it is not. Throws only on cancellation.
    func obstacle(
        at gate: HealthGateSettings,
        variables: [String: String],
        in cluster: Cluster?
    ) async throws -> String?
}
