package import ClusterModel
import Execution
import Planning
import Rollout
import Storage
import Support

extension JournalLocation {
    /// When a run of `plan maintenance` last completed a node. Upgrades and replacements do not count.
    package func lastMaintenance() async throws -> Instant? {
        let journal = try journal()
        defer { tryOrLog { try journal.close() } }
        for run in try await journal.runs() {
            let request = try ParsedPlanWithRawJSON(of: run).plan.request
            guard request.returnsNodes, request.installedVersion == nil else { continue }
            for entry in try await journal.events(of: run.id).reversed() {
                if case .verified = entry.event { return entry.at }
            }
        }
        return nil
    }
}
