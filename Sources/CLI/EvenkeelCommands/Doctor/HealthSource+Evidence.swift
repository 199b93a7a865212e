import BackendAPI
import ClusterModel

extension HealthSource {
    /// What only an upgrade needs to know. A plan can do without a part of it, and then says which check it has not made.
    func upgradeEvidence() async throws -> PreUpgradeClusterFacts {
        var evidence = try await configuration()
        do {
            evidence.deprecatedAPIs = try await deprecatedAPIs()
        } catch let error as ClusterAPIError {
            evidence.unreadParts[.requestedAPIs] = "\(error)"
        }
        return evidence
    }
}
