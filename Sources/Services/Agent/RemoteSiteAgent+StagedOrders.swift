import ClusterModel
import Config
import Execution
import Foundation
import Operations
import Orders
import PlanModel
import Rollout
import Scheduler
import Support

/// Plans and runs staged orders. ``StagedOrderRecord`` decides when.
extension RemoteSiteAgent {
    static let maxReportedObstacles = 5

    /// Call this after all other orders of a poll, so that a stop comes first.
    func follow(
        staged orders: [VerifiedWorkOrder],
        among files: [WorkOrderAwaitingSignatureCheck],
        _ record: inout PersistedAgentState
    ) async throws {
        var indices: [Int] = []
        for verified in orders {
            indices.append(record.track(verified.order, digest: verified.text.digest, uptime: uptime()))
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
                ? "ready to start in the next maintenance window"
                : """
                the site cannot start, because its go-ahead has expired; send a new one with `evenkeel order \
                deliver`
                """
            record.stagedOrders[index].set(.ready, staged.isReleased ? [reason] : [])
        }
    }

    private func receiveSignals(in files: [WorkOrderAwaitingSignatureCheck], _ record: inout PersistedAgentState) {
        let signals = files.filter(\.isSignal).map { StageSignalFile(name: $0.name, contents: $0.text) }
        record.updateStagedOrders(signals, site: site, now: time.now, uptime: uptime())
    }

    /// The agent waits for the window itself. A run that waited would start without asking the desk again.
    private func nextStep(of staged: StagedOrderRecord, _ order: WorkOrder) throws -> StagedOrderRecord.Step {
        let now = time.now

        return staged.nextStep(
            now: now,
            silentAfter: settings.silentAfter,
            isWindowOpen: try scheduler.isWindowOpen(at: now) && now >= order.notBefore ?? now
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
        let start = uptime()
        do {
            let tested = record.stagedOrders[index].preferredVersions(untested: verified.order.staged?.untested)
            let (document, changes) = try await plan(verified, tested: tested, record)
            try queue(document, changes, of: verified, index, &record)
            obstacles =
                document.plan.obstacleTexts
                + record.stagedOrders[index].admit(changes, untested: verified.order.staged?.untested)
            if try scheduler.earliestStart(of: document, from: time.now) == nil {
                obstacles.append("the first wave does not fit in any maintenance window: add a longer or later window")
            }
            if obstacles.isEmpty {
                if step != .check, document.plan.hasWork { try await save(plan: document.text, of: verified.order) }
                record.stagedOrders[index].isPrepared = step != .check
                record.stagedOrders[index].set(.ready)
                note(
                    "evenkeel: \(verified.incoming.name): \(document.plan.hasWork ? "the plan has no obstacles" : "nothing to do at this site")"
                )
                return document
            }
        } catch {
            try Task.checkCancellation()
            obstacles = [(error as? WorkOrderRejectedError)?.message ?? LocalizableMessage("\(error)" as String)]
        }
        for obstacle in obstacles { note("evenkeel: \(verified.incoming.name) is blocked: \(obstacle)") }
        let more = obstacles.count - Self.maxReportedObstacles
        if more > 0 { obstacles = obstacles.dropLast(more) + ["and \(more) more"] }
        record.stagedOrders[index].block(by: obstacles, afterCheckOf: uptime() - start)
        return nil
    }

    /// Sends the plan to the desk for its change request, if it has changed.
    private func queue(
        _ document: PlanFileContent,
        _ changes: ChangesByKind,
        of verified: VerifiedWorkOrder,
        _ index: Int,
        _ record: inout PersistedAgentState
    ) throws {
        guard settings.sendsPlans else { return }
        var document = document
        (document.notes.reason, document.notes.isOfOrder, document.notes.runOptions) = (verified.order.note, true, nil)
        let plan = document.plan
        let facts = [
            plan.obstacleTexts.map(\.description), document.notes.windows?.map(\.closes) ?? [],
            changes.targets.values.joined().sorted(),
        ]
        let digest = ParsedPlanWithRawJSON.digest(of: "\(plan.waves.map(\.nodes) + facts)")
        if digest == record.stagedOrders[index].sentPlan { return }
        try AtomicFile.write(
            Data(try document.text.utf8),
            to: "\(outbox)/\(SiteFileNames.planFileName(of: verified.text.digest))"
        )
        record.stagedOrders[index].sentPlan = digest
    }

    private func plan(
        _ verified: VerifiedWorkOrder,
        tested: PreferredVersions?,
        _ record: PersistedAgentState
    ) async throws -> (PlanFileContent, ChangesByKind) {
        guard var work = verified.order.staged else { throw WorkOrderRejectedError("the order contains no plan") }
        try verified.order.validate(validationContext(record))
        try requirePermissions(for: verified.order)
        if let last = try await status(), !last.hasEnded {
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
        guard let start = try scheduler.earliestStart(of: document, from: time.now), start <= time.now else { return }
        guard let nodes = try await maintenance.operations.cluster(maintenance.settings)?.nodes else {
            return record.stagedOrders[index].set(.blocked, ["the cluster's health cannot be checked"])
        }
        // Planning and uploading can take long, so the desk may have stopped the order since.
        let files = try await transport.orders()
        receiveSignals(in: files, &record)
        guard await !urgentOrders(among: files, record).contains(where: \.order.action.isStopOrder),
            try nextStep(of: record.stagedOrders[index], verified.order) == .start
        else { return }
        let digest = document.plan.hasWork ? ParsedPlanWithRawJSON.digest(of: try document.text) : nil
        record.stagedOrders[index].begin(plan: digest, readyNodes: Set(nodes.filter(\.ready).map(\.name)))
        if digest == nil {
            record.markAccepted(verified.order, verified.text)
            try await finish(&record)
        } else {
            _ = try await accept(verified, &record)
        }
    }
}
