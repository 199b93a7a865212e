package import ClusterModel
package import Config

/// Checks once whether a gate passes. A gate is a health check from the settings. A run waits until its gates pass.
package protocol HealthGateChecker: Sendable {
    /// Runs a gate (a configured health check) once. Throws only on cancellation.
    ///
    /// - Parameters:
    ///   - variables: the environment variables for a gate's command, such as `NODE`.
    ///   - cluster: the latest known state of the cluster.
    /// - Returns: the reason why the check fails; nil if the check passes.
    func obstacle(
        at gate: HealthGateSettings,
        variables: [String: String],
        in cluster: Cluster?
    ) async throws -> String?
}
