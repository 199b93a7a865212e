package import ClusterModel
package import Config

/// Checks once whether a gate passes. A gate is a health check from the settings. A run waits until its gates pass.
package protocol HealthGateChecker: Sendable {
    /// Runs a health check once, and returns why it fails, or nil. Throws only on cancellation.
    ///
    /// - Parameter variables: the environment for the check's command, such as `NODE`.
    func failureReason(
        of gate: HealthGateSettings,
        variables: [String: String],
        in cluster: Cluster?
    ) async throws -> String?
}
