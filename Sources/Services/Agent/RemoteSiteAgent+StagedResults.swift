import ClusterModel
import Config
import Execution
import Operations
import Orders
import PlanModel
import Reporting
import Rollout
import Scheduler
import Support

/// Finds out how a staged order has ended at this site, and whether the site stays well after it.
extension RemoteSiteAgent {
    /// Copies the state of each order's run into its record. People at the site may have resumed that run, or may have
    /// finished its nodes with a plan of their own.
    func recordStagedRun(_ status: RunStatusReport?, _ record: inout PersistedAgentState) async throws {
        for (index, staged) in record.stagedOrders.enumerated() where staged.progress.state != .done {
            guard let digest = staged.planDigest else { continue }
            let skipped = Set(staged.progress.skippedNodes ?? [])
            if let status, status.plan == digest {
                record.stagedOrders[index].record(status, finishedOtherwise: skipped)
            } else if staged.progress.hasBegun, record.work == nil, time.now < staged.notAfter,
                let runs = try await maintenance.operations.runs(ofPlan: digest, withLater: true), let own = runs.first
            {
                let later = runs.dropFirst().filter { $0.state == .finished && $0.plan.hasSameWork(as: own.plan) }
                let finished = skipped.union(
                    later.flatMap { $0.summary.doneNodes + $0.timeline.nodes.filter(\.isDone).map(\.name) }
                )
                record.stagedOrders[index].record(RunStatusReport(own), finishedOtherwise: finished)
            } else if staged.progress.state == .running, record.work == nil {
                record.stagedOrders[index].set(.failed, [record.failures?.last?.reason ?? "the run stopped"])
            }
        }
    }

    /// Checks a site that is done for as long as other sites may depend on it.
    func checkHealthAfterStagedOrders(_ status: RunStatusReport?, _ record: inout PersistedAgentState) async throws {
        // A later run may restart the nodes that it has cordoned.
        let inMaintenance = Set(
            status.flatMap { $0.state == .running ? $0.nodes.filter(\.cordoned).map(\.node) : nil } ?? []
        )
        for index in record.stagedOrders.indices {
            record.stagedOrders[index].advance(toUptime: uptime(), now: time.now)
            let staged = record.stagedOrders[index]
            guard staged.progress.state == .done else { continue }
            guard time.now < staged.notAfter else {
                record.stagedOrders[index].set(.done)
                record.stagedOrders[index].progress.healthySeconds = nil
                record.stagedOrders[index].progress.changes = nil
                continue
            }
            let losses = try await maintenance.operations.losses(
                afterPlan: staged.planDigest,
                maintenance.settings,
                inLast: staged.progress.healthySeconds.map { _ in .seconds(staged.secondsSinceHealthCheck) }
            ) { staged.requires(node: $0) && !inMaintenance.contains($0) }
            record.stagedOrders[index].checkHealth(
                losses,
                every: settings.pollInterval,
                silentAfter: settings.silentAfter
            )
        }
    }
}

extension StagedOrderRecord {
    private static let maxUnfinishedNodes = 20

    /// - Parameter finishedOtherwise: the nodes that a signed order has skipped, or that a later run has maintained.
    fileprivate mutating func record(_ status: RunStatusReport, finishedOtherwise: Set<String>) {
        progress.hasBegun = true
        let skipped = status.skippedNodes.map { ($0.node, $0.reason) }
        let open = status.nodes.filter { ![.returned, .recovered, .skipped].contains($0.phase) }.map {
            ($0.node, $0.explanation)
        }
        let left = (skipped + open).filter { !finishedOtherwise.contains($0.0) }
        progress.unfinishedNodes =
            status.hasEnded && !left.isEmpty ? left.prefix(Self.maxUnfinishedNodes).map(\.0) : nil
        switch status.state {
        case .running: set(.running)
        case .paused, .stopping: set(.paused, [status.reason ?? "the run was paused"])
        case .finished where left.isEmpty, .aborted where left.isEmpty && !finishedOtherwise.isEmpty:
            set(.done)
            progress.changes = status.testedChanges
        case .finished: set(.failed, left.prefix(RemoteSiteAgent.maxReportedObstacles).map { "\($0): \($1)" })
        case .aborted: set(.failed, ["the run was aborted"])
        default: set(.failed, [status.reason ?? "the run stopped"])
        }
    }
}

extension Plan {
    /// People usually correct a playbook before they run it again, so only its name counts.
    fileprivate func hasSameWork(as other: Plan) -> Bool {
        playbook?.parsed?.name == other.playbook?.parsed?.name && request.targetVersion == other.request.targetVersion
    }
}
