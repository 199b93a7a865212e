import Availability
package import ClusterModel
import Execution
import PlanModel
import Rollout
import Storage
import Support

extension JournalLocation {
    /// When a run of `plan maintenance` last completed a node. Upgrades and replacements do not count.
    package func lastMaintenance() async throws -> Instant? {
        let journal = try journal()
        defer { tryOrLog { try journal.close() } }
        for run in try await journal.runs() {
            let plan = try ParsedPlanWithRawJSON(of: run).plan
            guard plan.request.returnsNodes, plan.request.installedVersion == nil else { continue }
            let nodes = RunTimeline(run, plan, events: try await journal.events(of: run.id)).nodes.filter(
                \.isMaintained
            )
            if let last = nodes.compactMap(\.outOfServicePeriods.last?.interval.end).max() { return last }
        }
        return nil
    }
}
