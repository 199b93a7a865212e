import BackendAPI
package import ClusterModel

extension ClusterHealthSource {
    /// Collects the cluster data for the checks before an upgrade. If some data cannot be read, the checks that need it
    /// are skipped. The plan then lists the skipped checks.
    package func preUpgradeFacts() async throws -> PreUpgradeClusterFacts {
        var evidence = try await configuration()
        do {
            evidence.deprecatedAPIs = try await deprecatedAPIs()
        } catch let error as ClusterAPIError {
            evidence.failedQueries[.requestedAPIs] = "\(error)"
        }
        return evidence
    }
}
