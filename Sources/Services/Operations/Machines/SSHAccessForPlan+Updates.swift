import ClusterModel
import Execution
import NodeAPI
package import NodeAccess
import PlanModel
import Support

extension SSHAccessForPlan {
    private static let maxConcurrentRemovals = 32

    /// Runs the preflight checks of a run. For machines whose updates are not planned, the first machine of each kind
    /// decides the versions. A machine that is offered other ones is checked again with those.
    func preflightBeforeRun(
        of nodes: Set<String>,
        in plan: Plan,
        _ changes: PlannedChanges,
        through shell: SSHNodeShell,
        asksNeeded: Bool
    ) async throws -> [String: PlaybookPreflightResult] {
        let results = try await preflight(
            of: nodes,
            in: plan,
            through: shell,
            asksNeeded: asksNeeded,
            keepsUploads: true
        ).refusingUnmatchedSelection
        let planned = changes.updates?.byNode ?? [:]
        let unplanned = results.compactMapValues(\.observation.packages).filter { planned[$0.key] == nil }
        if unplanned.isEmpty { return results }
        let names = plan.nodes + plan.request.machines.map(\.name)
        let kinds = changes.kinds(of: names)
        var first: [String: [String: String]] = [:]
        var differing: [String: String] = [:]
        for node in names.filter({ planned[$0] != nil }) + names.filter({ unplanned[$0] != nil }) {
            let kind = kinds[node, default: ""]
            for update in planned[node] ?? unplanned[node] ?? [] {
                let target = first[kind]?[update.name] ?? update.target
                first[kind, default: [:]][update.name] = target
                if target != update.target, planned[node] == nil { differing[node] = kind }
            }
        }
        if differing.isEmpty { return results }
        var limited = self
        limited.jobs.preferUpdates(
            PreferredVersions(ChangesByKind(first.mapValues { Set($0.values) })),
            kinds: differing
        )
        let again = try await limited.preflight(
            of: Set(differing.keys),
            in: plan,
            through: shell,
            asksNeeded: asksNeeded,
            keepsUploads: true
        )
        return results.merging(again) { $1 }.refusingUnmatchedSelection
    }

    /// Removes the package files that the machines have kept for an undo, and their old kernels.
    ///
    /// - Returns: the machines that still have them, sorted.
    package func cleanUpAfterUpdates(on nodes: Set<String>, through shell: SSHNodeShell) async -> [String] {
        let machines = jobs.jobsWithWork.filter { nodes.contains($0.target.node) }
        let failed = await machines.concurrentMap(limit: Self.maxConcurrentRemovals) { job -> String? in
            let removal: Void? = await tryOrLog { try await shell.cleanUpAfterUpdates(of: job) }
            await shell.closeConnection(job.target)
            return removal == nil ? job.target.node : nil
        }
        return failed.compactMap(\.self).sorted()
    }
}
