import BackendAPI
import ClusterModel

extension ClusterHealthSource {
    /// Collects the data that only the checks before an upgrade need. If some data cannot be read, the plan lists the
    /// checks that were skipped for that reason.
    func preUpgradeFacts() async throws -> PreUpgradeClusterFacts {
        var evidence = try await configuration()
        do {
            evidence.deprecatedAPIs = try await deprecatedAPIs()
        } catch let error as ClusterAPIError {
            evidence.unreadParts[.requestedAPIs] = "\(error)"
        }
        return evidence
    }
}
