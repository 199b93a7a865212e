import Config
import Execution
import Support

/// Planning in an open window, and starting the run of that plan.
///
/// The nodes take turns in rounds. A round may take several runs and several windows, and `served` has the nodes that are
/// through with it. No node gets two turns in one window, whatever its `needed` says.
extension MaintenanceScheduler {
    /// So many obstacles of one plan become notices. `evenkeel plan` shows all of them.
    static let maxObstacles = 20

    /// Whether the entry is due, and neither unreadable settings nor its last failure keep it waiting.
    func mayStart(_ entry: ScheduledMaintenance) -> Bool {
        isDue(entry) && !areEntriesStale && record.open?[entry.name]?.retry.allowsRetry(at: time.now) == true
    }

    /// - Parameter waiting: a stopped run that keeps no node out of service. It is given up only if there is work to do.
    mutating func start(_ entry: ScheduledMaintenance, inPlaceOf waiting: RunSummary?) async throws {
        guard let window = record.open?[entry.name] else { return }
        if window.isWorkDone { return try await checkDoneNodes(of: entry, window) }
        let finishedNodes = Set(record.maintainedNodes?[entry.name] ?? [])
        let plan = try await actions.plan(entry, excluding: finishedNodes.union(window.skippedNodes).sorted())
        // Nodes that had their turn in an earlier window may need another one by now.
        let startsNewRound =
            !finishedNodes.isSubset(of: window.nodesDone) && (plan.usesNeededScript || window.nodesDone.isEmpty)
        if plan.nodes.isEmpty, startsNewRound {
            return record.maintainedNodes.set(window.nodesDone.sorted(), for: entry.name)
        }
        if plan.isUnknown, window.nodesDone.isEmpty { throw UserError(plan.obstacles.joined(separator: "; ")) }
        recordPlan(plan, of: entry.name)
        if !plan.obstacles.isEmpty, entry.entry.onObstacle == .halt { return endWindow(ofFinished: entry.name) }
        if plan.nodes.isEmpty {
            if !finishedNodes.isEmpty || !window.skippedNodes.isEmpty || !plan.obstacles.isEmpty
                || !plan.upToDate.isEmpty
            {
                return finishWork(of: entry.name)
            }
            let selector = entry.entry.selector.map { " by the selector \($0)" } ?? ""
            return endWindow(of: entry.name, .failed, "no node is chosen\(selector): correct the entry", notifies: true)
        }
        await saveAndDeliver()
        // Planning takes time, in which a person may have changed their mind, or the window may have closed.
        guard try await refreshState() == waiting, entries.contains(where: entry.isSame), mayStart(entry),
            record.open?[entry.name]?.closing == window.closing, record.pause == nil
        else { return }
        if let waiting { try await discard(waiting, as: "\(entry.name) is due") }
        record.open?[entry.name]?.hasMoreParts = plan.hasMoreParts || startsNewRound && plan.usesNeededScript
        try await superviseRun(entry) { [actions] in try await actions.run(entry) }
    }

    private mutating func recordPlan(_ plan: MaintenancePlanSummary, of name: String) {
        let obstacles = plan.obstacles.prefix(Self.maxObstacles)
        for obstacle in obstacles { notifyBlocked(obstacle, of: name) }
        record.open?[name]?.problem = nil
        record.open?[name]?.hasNeededScript = plan.usesNeededScript
        record.open?[name]?.obstacles = obstacles.map(\.truncatedForRecord)
        record.open?[name]?.nodesLeft.formUnion(plan.nodes + plan.blockedNodes)
        record.open?[name]?.nodesLeft.subtract(plan.upToDate)
    }

    /// Nothing is left that could be planned in this window.
    mutating func finishWork(of name: String) {
        guard let window = record.open?[name] else { return }
        record.open?[name]?.isWorkDone = true
        record.maintainedNodes?[name] = nil
        if !window.hasNeededScript || window.nodesDone.isEmpty { endWindow(ofFinished: name) }
    }

    /// A node that still says that it is needed after its turn gets a notice, and no second turn.
    private mutating func checkDoneNodes(
        of entry: ScheduledMaintenance,
        _ window: MaintenanceRecord.OpenWindow
    ) async throws {
        let plan = try await actions.plan(entry, excluding: window.skippedNodes.sorted())
        let reason = "it still needs the maintenance after its turn: look at what the playbook's `needed` finds there"
        recordSkippedNodes(window.nodesDone.intersection(plan.nodes).map { ($0, reason) }, of: entry.name)
        endWindow(ofFinished: entry.name)
    }

    mutating func recordSkippedNodes(_ nodes: [(node: String, reason: String)], of name: String) {
        let texts = nodes.map { "\($0.node) was not done: \($0.reason)".truncatedForRecord }.sorted().prefix(
            Self.maxObstacles
        )
        for text in texts { notifyBlocked(text, of: name) }
        record.open?[name]?.skipReasons += texts
        record.open?[name]?.nodesLeft.formUnion(nodes.map(\.node))
    }
}
