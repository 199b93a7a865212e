import ClusterModel
import Operations
import Orders
import PlanModel
import Reporting
import Rollout
import Scheduler
import Support

/// Executes the orders that stop, resume or change a run.
extension RemoteSiteAgent {
    typealias CommandResult = EvenkeelSubprocessRunner.CommandResult

    /// Returns the result of the last command. Nil if the order needed none here.
    func actOnTarget(
        of work: PersistedAgentState.ActiveWorkOrder,
        _ record: inout PersistedAgentState
    ) async throws -> CommandResult? {
        let order = work.order
        guard let status = try await status(), !status.hasEnded, record.isTarget(RunSeenByOrder(status), of: order)
        else { return try await actWithoutRun(order, &record) }

        let isPausedByPeople = RunSeenByOrder(status).isPausedByPeople
        switch order.action {
        case .pause: return try await pause(by: order)
        case .abort:
            if status.state == .running { _ = try await pause(by: order, waits: true) }
            return try await scheduler.execute(RunJob(.abort, approvedBy: work.approval))
        case _ where isPausedByPeople:
            return refuse("\(status.run) was paused locally at the site, so it must be resumed there")
        case .undo:
            for node in order.nodes ?? [] {
                let result = try await scheduler.execute(RunJob(.undo(node: node), approvedBy: work.approval))
                if result.failure != nil { return result }
            }
            return nil
        case .skip:
            if let failure = try await skipNodes(of: order, &record) {
                return CommandResult(output: "", failure: failure)
            }
            let isStopped =
                record.stagedIndex(ofPlan: status.plan).map { record.stop(of: record.stagedOrders[$0]) != nil }
                ?? (record.pausedSerial ?? -1 >= record.lastStartSerial)
            guard status.state == .halted, !isStopped, try await !hasPendingStop(record) else { return nil }
            return try await schedule(.resume(), for: work, &record)
        default: return try await schedule(.resume(), for: work, &record)
        }
    }

    /// Gives the scheduler a job that can take long. A stop order may end it meanwhile.
    func schedule(
        _ job: RunJob.Work,
        for work: PersistedAgentState.ActiveWorkOrder,
        _ record: inout PersistedAgentState
    ) async throws -> CommandResult {
        try await withStopOrderPolling(&record) { [scheduler, approval = work.approval] in
            try await scheduler.execute(RunJob(job, approvedBy: approval))
        }
    }

    /// Tells the last run to continue without the order's nodes. Safe to repeat. Returns why that has failed.
    func skipNodes(of order: WorkOrder, _ record: inout PersistedAgentState) async throws -> String? {
        for node in order.nodes ?? [] {
            guard let status = try await status() else { return "this site has no recorded run" }
            if !status.skippedNodes.contains(where: { $0.node == node }),
                let failure = try await program.run(["skip"] + program.stateOptions + ["--", node]).failure
            {
                return failure
            }
            if let index = record.stagedIndex(ofPlan: status.plan) { record.stagedOrders[index].giveUp([node]) }
            try record.write(to: recordFile)
        }
        return nil
    }

    private func actWithoutRun(_ order: WorkOrder, _ record: inout PersistedAgentState) async throws -> CommandResult? {
        let (target, status) = (order.recipient?.targetOrder, try await status())
        if order.action == .skip {
            let lastRun = status.flatMap {
                $0.run == order.recipient?.targetRun ? record.stagedIndex(ofPlan: $0.plan) : nil
            }
            let index = record.stagedOrders.firstIndex { $0.progress.order == target } ?? lastRun
            if let index, record.stagedOrders[index].progress.hasBegun {
                record.stagedOrders[index].giveUp(order.nodes ?? [])
                return nil
            }
        }
        if order.action == .pause, target == nil, standingSerial != nil, status?.hasEnded != false {
            let result = try await pause(by: order)
            return order.isForGroup == nil ? result : nil
        }
        // A stop for a group of sites, or for a staged order that waits, also reaches sites without a run.
        let needsNoRun = order.isForGroup != nil || target != nil || record.stagedOrders.contains(where: \.isOpen)
        return needsNoRun && !order.action.needsNodes
            ? nil : refuse("the order was not carried out, because this site has no unfinished run that it applies to")
    }

    func refuse(_ reason: String) -> CommandResult {
        note("evenkeel: \(reason)")
        return CommandResult(output: "", failure: reason)
    }
}

extension RunStatusReport {
    var hasEnded: Bool { [.finished, .aborted].contains(state) }
}
