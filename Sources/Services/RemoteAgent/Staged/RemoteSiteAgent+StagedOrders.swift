import ClusterModel
import Config
import Execution
import Foundation
import Operations
import Planning
import Reporting
import Rollout
import Support

/// Plans and runs staged orders. ``StagedOrderRecord`` decides when.
extension RemoteSiteAgent {
    private static let maxReportedObstacles = 5

    /// Call this after all other orders of a poll, so that a stop comes first.
    func follow(
        staged orders: [VerifiedWorkOrder],
        among files: [WorkOrderAwaitingSignatureCheck],
        _ record: inout PersistedAgentState
    ) async throws {
        var indices: [Int] = []
        for verified in orders {
            indices.append(record.track(verified.order, digest: verified.text.digest, site: site, uptime: uptime()))
        }
        receiveSignals(in: files, &record)
        for (verified, index) in zip(orders, indices) where cluster.connectionError == nil {
            let step = try nextStep(of: record.stagedOrders[index], verified.order)
            if step != .nothing, let plan = try await check(verified, step, index, &record), step == .start {
                try await start(verified, plan, index, &record)
            }
            let staged = record.stagedOrders[index]
            guard staged.progress.state == .ready else { continue }
            let reason: LocalizableMessage =
                staged.isSignalRecent(now: time.now, silentAfter: settings.silentAfter)
                ? "it waits for the next window" : "its permission to start is too old: repeat `evenkeel order deliver`"
            record.stagedOrders[index].set(.ready, staged.isReleased ? [reason] : [])
        }
    }

    private func receiveSignals(in files: [WorkOrderAwaitingSignatureCheck], _ record: inout PersistedAgentState) {
        let signals = files.filter(\.isSignal).compactMap { file in
            tryOrLog { try SignedDocument(fileContents: file.text).read(StageSignal.self) }
        }
        record.updateStagedOrders(signals.filter { $0.site == site }, now: time.now, uptime: uptime())
    }

    /// The agent waits for the window itself. A run that waited would start without asking the desk again.
    private func nextStep(of staged: StagedOrderRecord, _ order: WorkOrder) throws -> StagedOrderRecord.Step {
        let (now, windows) = (time.now, try maintenance.settings().windows)
        let isOpen = try windows.isEmpty || MaintenanceWindowSchedule(windows, from: now).closingTime(after: now) != nil
        return staged.nextStep(
            now: now,
            silentAfter: settings.silentAfter,
            isWindowOpen: isOpen && now >= order.notBefore ?? now
        )
    }

    // MARK: Planning

    /// Plans the order, and records whether the site is ready. Returns nil if it is blocked.
    private func check(
        _ verified: VerifiedWorkOrder,
        _ step: StagedOrderRecord.Step,
        _ index: Int,
        _ record: inout PersistedAgentState
    ) async throws -> PlanFileContent? {
        var obstacles: [LocalizableMessage]
        record.stagedOrders[index].needsCheck = false
        do {
            let tested = record.stagedOrders[index].testedByEarlierSites
            let (document, changes) = try await plan(verified, tested: tested, record)
            obstacles =
                document.plan.obstacleTexts
                + record.stagedOrders[index].admit(changes, untested: verified.order.staged?.untested)
            if obstacles.isEmpty {
                if step != .check, document.plan.hasWork { try await save(plan: document.text, of: verified.order) }
                record.stagedOrders[index].isPrepared = step != .check
                record.stagedOrders[index].set(.ready)
                note(
                    "evenkeel: \(verified.incoming.name): \(document.plan.hasWork ? "its plan has no obstacle" : "nothing is to be done here")"
                )
                return document
            }
        } catch {
            try Task.checkCancellation()
            obstacles = [(error as? WorkOrderRejectedError)?.message ?? LocalizableMessage("\(error)" as String)]
        }
        for obstacle in obstacles { note("evenkeel: \(verified.incoming.name): blocked: \(obstacle)") }
        let more = obstacles.count - Self.maxReportedObstacles
        if more > 0 { obstacles = obstacles.dropLast(more) + ["and \(more) more"] }
        record.stagedOrders[index].set(.blocked, obstacles)
        return nil
    }

    private func plan(
        _ verified: VerifiedWorkOrder,
        tested: ChangesByKind?,
        _ record: PersistedAgentState
    ) async throws -> (PlanFileContent, ChangesByKind) {
        guard var work = verified.order.staged else { throw WorkOrderRejectedError("has no plan in it") }
        try verified.order.validate(validationContext(record))
        try requirePermissions(for: verified.order)
        if let last = try await status(), ![.finished, .aborted].contains(last.state) {
            throw WorkOrderRejectedError("\(last.run) is not finished: resume or abort it first")
        }
        work.playbook = try await unpackFiles(of: verified, for: work.playbook) ?? work.playbook
        let uploads = try work.uploads()
        try requirePermission(toUpload: uploads.paths.map(uploads.localPath))
        return try await maintenance.operations.plan(
            work,
            maintenance.settings(),
            tested: tested,
            runOptions: program.clusterOptions
        )
    }

    // MARK: Running

    private func start(
        _ verified: VerifiedWorkOrder,
        _ document: PlanFileContent,
        _ index: Int,
        _ record: inout PersistedAgentState
    ) async throws {
        let problems = try await maintenance.operations.problems(maintenance.settings, inLast: nil)
        guard let problems else { return record.stagedOrders[index].set(.blocked, ["its health cannot be checked"]) }
        // Planning and uploading can take long, so the desk may have stopped the order since.
        let files = try await transport.orders()
        receiveSignals(in: files, &record)
        recordStagedRun(try await status(), &record)
        guard await stopOrders(among: files, record).isEmpty,
            try nextStep(of: record.stagedOrders[index], verified.order) == .start
        else { return }
        let digest = document.plan.hasWork ? ParsedPlanWithRawJSON.digest(of: try document.text) : nil
        record.stagedOrders[index].begin(plan: digest, problems: problems)
        if digest == nil {
            record.markAccepted(verified.order, verified.text)
            try await finish(&record)
        } else {
            _ = try await accept(verified, &record)
        }
    }

    /// Copies the state of the last run into the record of its order. A person at the site may have resumed that run.
    func recordStagedRun(_ status: RunStatusReport?, _ record: inout PersistedAgentState) {
        for (index, staged) in record.stagedOrders.enumerated() where staged.progress.state != .done {
            if let status, status.plan == staged.planDigest {
                record.stagedOrders[index].progress.hasBegun = true
                let (state, reasons) = Self.outcome(of: status)
                record.stagedOrders[index].set(state, reasons)
                if state == .done { record.stagedOrders[index].progress.changes = status.testedChanges }
            } else if staged.progress.state == .running, record.work == nil {
                record.stagedOrders[index].set(.failed, [record.failures?.last?.reason ?? "the run has stopped"])
            }
        }
    }

    private static func outcome(of status: RunStatusReport) -> (StagedOrderProgress.State, [LocalizableMessage]) {
        switch status.state {
        case .running: (.running, [])
        case .paused, .stopping: (.paused, [status.reason ?? "it was paused"])
        case .finished where status.nodesDone == status.nodesTotal && status.skippedNodes.isEmpty: (.done, [])
        case .finished:
            (.failed, status.skippedNodes.prefix(maxReportedObstacles).map { "\($0.node): \($0.reason)" })
        default: (.failed, [status.reason ?? "the run has stopped"])
        }
    }

    /// Checks a site that is done for as long as other sites may depend on it.
    func checkHealthAfterStagedOrders(_ record: inout PersistedAgentState) async throws {
        for index in record.stagedOrders.indices {
            record.stagedOrders[index].advance(toUptime: uptime())
            let staged = record.stagedOrders[index]
            guard staged.progress.state == .done else { continue }
            guard time.now < staged.notAfter else {
                record.stagedOrders[index].set(.done)
                record.stagedOrders[index].progress.healthySeconds = nil
                record.stagedOrders[index].progress.changes = nil
                continue
            }
            let unchecked = staged.progress.healthySeconds.map { _ in Duration.seconds(staged.secondsSinceHealthCheck) }
            let problems = try await maintenance.operations.problems(maintenance.settings, inLast: unchecked)
            record.stagedOrders[index].checkHealth(problems, silentAfter: settings.silentAfter)
        }
    }
}
