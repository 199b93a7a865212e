import BackendAPI
import ClusterModel
import Config
import Support

extension Cluster {
    /// Finds out how a run can wait for the health of data owners: by a gate, or by reading their health.
    ///
    /// - Parameter api: nil for a snapshot.
    mutating func findOwnersWithHealthCheck(_ settings: Settings, through api: (any OwnerHealthAPI)?) async {
        hasGateBeforeWaves = settings.gates.contains { $0.phases.contains(.waves) }
        guard let api else { return }
        var reader = OwnerHealthReader(api)
        for owner in nodesByDataOwner.keys {
            do {
                let cells = try await reader.cells(of: owner)
                if !cells.isEmpty { ownersWithReadableHealth.insert(owner) }
                if cells.contains(where: \.isBad) { badHealth[owner] = cells.filter(\.isBad) }
            } catch {
                DebugLog.dropped(error)
            }
        }
    }
}
