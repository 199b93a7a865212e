import ClusterModel
import Execution
import NodeAPI
import NodeAccess
import PlanModel
import Planning
import Support

extension PreparedRun {
    /// Runs the playbook's preflight checks on the remaining nodes, and reports the findings.
    ///
    /// - Parameter unreached: the nodes where SSH or sudo failed.
    /// - Returns: the nodes to skip, each with the reason, and what the other machines have told.
    /// - Throws: ``CommandError`` if a new run would skip all nodes, or would leave an upgrade incomplete.
    func preflight(
        through shell: SSHNodeShell,
        in cluster: Cluster,
        without unreached: Set<String>,
        isQuiet: Bool
    ) async throws -> (skips: [String: String], observations: [String: MachineObservation]) {
        let plan = choice.plan
        let nodes = Set(machines.jobs.byNode.keys).subtracting(startedNodes).subtracting(preparedNodes).subtracting(
            unreached
        )
        let hasChecks = machines.jobs.jobsWithWork.contains { nodes.contains($0.target.node) && !$0.preflight.isEmpty }
        if hasChecks, !isQuiet {
            context.note("checking \(nodes.count.counted("machine")) before the first cordon")
        }
        let results = try await machines.preflightBeforeRun(
            of: nodes,
            in: plan,
            changes,
            through: shell,
            asksNeeded: hasChecks
        )
        let now = context.time.now
        let findings = MachinePreflightFindings(results, of: playbook, in: cluster).findings.filter {
            !plan.policy.waives(machineFinding: $0, at: now)
        }
        if !findings.isEmpty { context.notify(.machineFindings(findings)) }
        let obstacles = Dictionary(grouping: findings.filter { $0.severity == .obstacle }) { $0.node ?? "" }
        let observations = results.filter { obstacles[$0.key] == nil }.mapValues(\.observation)
        if obstacles.isEmpty { return ([:], observations) }
        let isAnyLeft = results.contains { !$0.value.needsNoMaintenance && obstacles[$0.key] == nil }
        if choice.isNew, plan.request.installedVersion != nil || !isAnyLeft { throw Self.preflightFailure(obstacles) }
        return (obstacles.mapValues { $0.map(\.message).joined(separator: "; ") }, observations)
    }

    /// Returns the error for failed preflight checks. It names the first cause, because a webhook or log might get only
    /// this line.
    private static func preflightFailure(_ obstacles: [String: [Finding]]) -> CommandError {
        let first = obstacles.min { $0.key < $1.key }.map { "\($0.key): \($0.value[0].message)" } ?? ""
        return CommandError(
            "the run did not start, because \(obstacles.count.counted("machine")) failed preflight checks. The first "
                + "failure was on \(first). No node was cordoned; resolve the failures and retry",
            code: .nothingPlanned
        )
    }
}
