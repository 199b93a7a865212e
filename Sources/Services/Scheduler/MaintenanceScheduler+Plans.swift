import ClusterModel
import Config
import Execution
import PlanModel
import Support

/// Makes a plan while a maintenance window is open, and starts the run.
///
/// Finishing all nodes might take several windows, so the finished nodes are saved. No node is maintained twice in one
/// window.
extension MaintenanceScheduler {
    /// The maximum number of blocking findings to send as notifications. `evenkeel plan` shows all of them.
    static let maxReportedBlockers = 20

    /// True if the scheduled maintenance may start now. It must be due, the settings must be readable, and the retry
    /// delay after its last failure must have passed.
    func mayStart(_ entry: ScheduledMaintenance) -> Bool {
        isDue(entry) && !areEntriesStale && record.open[entry.name]?.retry.allowsRetry(at: time.now) == true
    }

    /// Plans the scheduled maintenance, and runs the plan if it has any nodes.
    ///
    /// - Parameter waiting: a stopped run. It is aborted and replaced only if the new plan has nodes.
    mutating func start(_ entry: ScheduledMaintenance, inPlaceOf waiting: UnattendedRunSummary?) async throws {
        guard let window = record.open[entry.name] else { return }
        if window.isWorkDone { return try await checkDoneNodes(of: entry, window) }
        let finishedNodes = Set(record.maintainedNodes[entry.name] ?? [])
        let plan = try await actions.plan(entry, excluding: finishedNodes.union(window.skippedNodes).sorted())
        // Decide whether to start over with all nodes, because those finished in an earlier window might need
        // maintenance again.
        let startsOver =
            !finishedNodes.isSubset(of: window.nodesDone) && (plan.usesNeededScript || window.nodesDone.isEmpty)
        if plan.nodes.isEmpty, startsOver {
            return record.maintainedNodes[entry.name] = window.nodesDone.sorted()
        }
        if plan.isUnknown, window.nodesDone.isEmpty {
            throw UserError(plan.blockingFindings.joined(separator: "; ").description)
        }
        recordPlan(plan, of: entry.name)
        if !plan.blockingFindings.isEmpty, entry.entry.onObstacle == .halt { return endWindow(ofFinished: entry.name) }
        if plan.nodes.isEmpty {
            if !finishedNodes.isEmpty || !window.skippedNodes.isEmpty || !plan.blockingFindings.isEmpty
                || !plan.upToDate.isEmpty
            {
                return finishWork(of: entry.name)
            }
            let selector: LocalizableMessage = entry.entry.selector.map { " the selector `\($0)`" } ?? ""
            return endWindow(
                of: entry.name,
                .failed,
                "no nodes match\(selector); correct the `maintenance` entry",
                notifies: true
            )
        }
        if let aborted = try await abortedPatch(repeatedBy: plan, of: entry) {
            let text: LocalizableMessage =
                "skipping the scheduled run, because \(aborted.run) was aborted and the playbook and pending package updates have not changed since. To resume scheduled runs, run the playbook manually on one node"
            return endWindow(of: entry.name, .failed, text, notifies: true)
        }
        await saveAndDeliver()
        // Check again that the run may start. During planning, the user might have changed the settings or requested a
        // pause, or the maintenance window might have closed.
        guard try await refreshState() == waiting, entries.contains(where: entry.isSame), mayStart(entry),
            record.open[entry.name]?.closing == window.closing, record.pause == nil
        else { return }
        if let waiting {
            try await discard(waiting, as: "the next scheduled run of \u{201C}\(entry.name)\u{201D} is due")
        }
        record.open[entry.name]?.hasMoreParts = plan.hasMoreParts || startsOver && plan.usesNeededScript
        actions.log(
            "\(entry.name): starting a run on \(plan.nodes.count.counted("node")); follow it with `evenkeel status`"
        )
        try await superviseRun(entry) { [actions] in try await actions.run(entry) }
    }

    /// Looks at the patches of all entries, because several entries can have the same playbook.
    private func abortedPatch(
        repeatedBy plan: MaintenancePlanSummary,
        of entry: ScheduledMaintenance
    ) async throws -> AbortedPatch? {
        let patches = record.abortedPatches.values.filter { $0.playbookDigest == plan.playbookDigest }
        let pending = patches.contains { $0.updates != nil } ? try await actions.pendingUpdates(of: entry) : nil
        return patches.filter { $0.isRepeated(by: pending) }.max { $0.run < $1.run }
    }

    private mutating func recordPlan(_ plan: MaintenancePlanSummary, of name: String) {
        let obstacles = plan.blockingFindings.prefix(Self.maxReportedBlockers)
        for obstacle in obstacles { notifyBlocked(obstacle, of: name) }
        record.open[name]?.problem = nil
        record.open[name]?.hasNeededScript = plan.usesNeededScript
        record.open[name]?.obstacles = obstacles.map(\.truncatedForRecord)
        record.open[name]?.nodesLeft.formUnion(plan.nodes + plan.blockedNodes)
        record.open[name]?.nodesLeft.subtract(plan.upToDate)
    }

    /// Records that this scheduled maintenance has no more nodes to plan in the current maintenance window.
    mutating func finishWork(of name: String) {
        guard let window = record.open[name] else { return }
        record.open[name]?.isWorkDone = true
        record.maintainedNodes[name] = nil
        if !window.hasNeededScript || window.nodesDone.isEmpty { endWindow(ofFinished: name) }
    }

    /// Checks whether the nodes maintained in this window still need maintenance. If so, only sends a notification.
    private mutating func checkDoneNodes(
        of entry: ScheduledMaintenance,
        _ window: UnattendedMaintenanceState.CurrentWindowProgress
    ) async throws {
        let plan = try await actions.plan(entry, excluding: window.skippedNodes.sorted())
        let reason: LocalizableMessage =
            """
            the playbook ran, but its `needed` script still reports pending work; check the script's output on that \
            node
            """
        recordSkippedNodes(window.nodesDone.intersection(plan.nodes).map { ($0, reason) }, of: entry.name)
        endWindow(ofFinished: entry.name)
    }

    mutating func recordSkippedNodes(_ nodes: [(node: String, reason: LocalizableMessage)], of name: String) {
        let texts = nodes.map {
            LocalizableMessage("maintenance of \($0.node) was not completed: \($0.reason)").truncatedForRecord
        }
        .sorted().prefix(
            Self.maxReportedBlockers
        )
        for text in texts { notifyBlocked(text, of: name) }
        record.open[name]?.skipReasons += texts
        record.open[name]?.nodesLeft.formUnion(nodes.map(\.node))
    }
}
