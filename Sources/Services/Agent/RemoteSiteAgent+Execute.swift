import Availability
import BackendAPI
import ClusterModel
import Config
import Execution
import Foundation
import Operations
import Orders
import PlanModel
import Reporting
import Rollout
import Scheduler
import Support

extension RemoteSiteAgent {
    func planFile(_ serial: Int) -> String { "\(folder)/order-\(serial).json" }

    // MARK: Checks before an order is accepted

    /// Unpacks the files of a signed instruction, checks their digests, and uploads them to the nodes. Safe to repeat.
    func prepareFiles(of verified: VerifiedWorkOrder) async throws {
        let (order, files) = (verified.order, verified.order.files ?? [])
        if order.action == .renew {
            guard let bundle = verified.incoming.bundle else { throw Self.missingProgramError }
            try await bundle.fetch().unpack([(files[0], updates.executablePath(of: files[0].sha256))])
            return
        }
        if order.action == .maintain { return try savePendingStandingOrder(verified) }
        guard order.action == .run, let text = order.plan else { return }
        var source = try restoringRealNames(try Self.source(of: text))
        if let playbook = source.plan.playbook, let moved = try await unpackFiles(of: verified, for: playbook) {
            source.plan.playbook = moved
            source.text = try source.plan.text()
        }
        if let uploads = tryOrLog({
            try PlaybookFilesToUpload(of: source.plan, in: source.plan.playbook?.uploadFolder ?? ".")
        }) {
            try requirePermission(toUpload: uploads.paths.map(uploads.localPath))
        }
        try await save(plan: source.text, of: order)
    }

    /// Returns the playbook with the paths of the unpacked files. Nil if nothing had to be unpacked.
    func unpackFiles(
        of verified: VerifiedWorkOrder,
        for playbook: PlaybookStoredInPlan
    ) async throws -> PlaybookStoredInPlan? {
        guard let files = verified.order.files, !files.isEmpty else { return nil }
        guard let bundle = verified.incoming.bundle else {
            guard let file = files.first(where: { !$0.path.hasPrefix("/") || !$0.matchesFile(at: $0.path) }) else {
                return nil
            }
            throw WorkOrderRejectedError(
                "\(file.path) is missing. Deliver the order again, bundled with that file",
                isTemporary: true
            )
        }
        // Several staged orders can wait with the same serial number.
        let suffix = verified.order.staged == nil ? "" : "-\(verified.text.digest.prefix(10))"
        let folder = "\(folder)/files-\(verified.order.serial)\(suffix)"
        let places = files.map { ($0, PlaybookStoredInPlan.unpackedPath(of: $0.path, in: folder)) }
        if !places.allSatisfy({ $0.matchesFile(at: $1) }) { try await bundle.fetch().unpack(places) }
        let moved = try playbook.moved(to: folder)
        try Data(moved.text.utf8).write(to: URL(fileURLWithPath: moved.file), options: .atomic)
        return moved
    }

    /// Saves the plan for its run, and uploads the order's files to the nodes.
    func save(plan text: String, of order: WorkOrder) async throws {
        let plan = planFile(order.serial)
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        try Data(text.utf8).write(to: URL(fileURLWithPath: plan), options: .atomic)
        if order.files?.isEmpty != false { return }
        note("evenkeel: copying the files for order \(order.serial) to the nodes")
        if let failure = try await program.run(["stage", plan, "--quiet"] + program.clusterOptions).failure {
            throw WorkOrderRejectedError(LocalizableMessage(failure), isTemporary: true)
        }
    }

    /// The mappings between real and anonymous names, one for each snapshot that this agent took.
    func anonymizedNameMaps() throws -> [AnonymizedNameMap] {
        try FileManager.default.contentsOfDirectory(atPath: folder).filter { $0.hasPrefix(Self.nameMapFilePrefix) }
            .compactMap { FileManager.default.contents(atPath: "\(folder)/\($0)") }
            .compactMap { AnonymizedNameMap(text: String(decoding: $0, as: UTF8.self)) }
    }

    /// Restores the real names in a plan that was made from one of this agent's anonymous snapshots.
    private func restoringRealNames(_ source: ParsedPlanWithRawJSON) throws -> ParsedPlanWithRawJSON {
        guard let moment = source.plan.anonymizedAt else { return source }
        if let names = try anonymizedNameMaps().first(where: { $0.anonymizedAt == moment }) {
            return try source.restored(with: names)
        }
        throw WorkOrderRejectedError(
            "the plan uses an anonymized cluster snapshot that did not come from this agent. Request a new snapshot "
                + "with `evenkeel order make --action check`, then plan again from it"
        )
    }

    private static func source(of text: String) throws(WorkOrderRejectedError) -> ParsedPlanWithRawJSON {
        do { return try ParsedPlanWithRawJSON(text: text, named: "the order's plan") } catch {
            throw WorkOrderRejectedError("\(error)")
        }
    }

    // MARK: Watching

    /// Executes an accepted order (a signed instruction for the agent), such as an order to run a plan or to pause a
    /// run.
    ///
    /// - Returns: true if the order has replaced the agent's executable.
    func execute(_ work: PersistedAgentState.ActiveWorkOrder, _ record: inout PersistedAgentState) async throws -> Bool
    {
        var result: EvenkeelSubprocessRunner.CommandResult?
        switch work.order.action {
        case .note: result = try await addIncidentNote(of: work, &record)
        case .run:
            result = try await schedule(.start(planFile: planFile(work.order.serial)), for: work, &record)
        case .pause, .resume, .abort, .skip, .undo: result = try await actOnTarget(of: work, &record)
        case .check:
            let diagnosis = try await maintenance.operations.diagnose(maintenance.settings)
            record.findings = DoctorReportSummary(diagnosis?.findings).lines
            record.needsSnapshot = true
        case .renew:
            guard let file = work.order.files?.first else { return false }
            do { try await selfUpdate(by: file, of: work.order, &record) } catch let error as UserError {
                note("evenkeel: \(work.name): \(error)")
                record.addFailure(work.name, "\(error)")
                return false
            }
            return true
        case .maintain:
            try activate(standing: work.order)
            record.revocation = nil
        case .revoke: _ = try await stopWork(by: work.order, &record)
        }
        // Report the failure only if no run was started or resumed (`marker` is unchanged). A run records its own
        // failures.
        if let failure = result?.failure, try await status()?.marker == work.runBefore {
            record.addFailure(work.name, LocalizableMessage(failure))
            record.needsSnapshot = work.order.action == .run
        }
        return false
    }

    private func addIncidentNote(
        of work: PersistedAgentState.ActiveWorkOrder,
        _ record: inout PersistedAgentState
    ) async throws -> EvenkeelSubprocessRunner.CommandResult {
        guard let incidentNote = work.order.incidentNote, let id = IncidentID(incidentNote.incident) else {
            return refuse("the order's incident note was not added, because it has no valid incident ID")
        }
        record.notedIncidents = (record.notedIncidents ?? []) + [id.time.start]
        let author = "--author=\((work.approval?.approvers ?? []).joined(separator: ", "))"
        let settingsFile = maintenance.operations.access.settingsPath.map { ["--config", $0] } ?? []
        return try await program.run(
            ["history", "note", author] + incidentNote.arguments + settingsFile + program.stateOptions
        )
    }

    /// Continues the instruction that the previous agent process was executing when it died. A run that a user paused
    /// stays paused.
    func resumeInterrupted(
        _ work: PersistedAgentState.ActiveWorkOrder,
        _ record: inout PersistedAgentState
    ) async throws {
        let now = try await status()
        let hasBegun = now?.marker != work.runBefore
        // A user's later pause must not be mistaken for an exit of the agent.
        record.work?.isInterrupted = nil
        try record.write(to: recordFile)
        let wasInterrupted = work.isInterrupted == true && now?.stoppedBy == .person
        let mayResume = [.service, .crash].contains(now?.stoppedBy) || wasInterrupted
        let hasRun = hasBegun && work.order.action.executesRun
        switch (work.order.action, now?.state) {
        case _ where hasRun && mayResume:
            // Do not resume the run if a `pause` or `abort` instruction arrived while the agent was down.
            if try await hasPendingStop(record) { return }
            _ = try await schedule(.resume(), for: work, &record)
        case (_, .running) where hasRun:
            // The previous agent process has died, but its child process is still executing the run. Wait until the
            // child process ends.
            _ = try await withStopOrderPolling(&record, ["status", "--wait"] + program.stateOptions)
            // The run's process might have crashed while the agent was waiting for it to end. In that case, resume the
            // run.
            if let work = record.work, try await status()?.stoppedBy == .crash {
                try await resumeInterrupted(work, &record)
            }
        case _ where hasRun, (.abort, .aborted), (.abort, .finished): return
        // The desk may have stopped the order while the agent was down, so the order waits for its signal again.
        case (.run, _) where work.order.staged != nil: record.reopenStagedOrder()
        default:
            _ = try await execute(work, &record)
            // A leftover child process might have just started the same run. Then `execute` above has failed, so wait
            // for the child's run instead.
            guard work.order.action.executesRun, let after = try await status() else { return }
            if after.state == .running, after.marker != work.runBefore { try await resumeInterrupted(work, &record) }
        }
    }

    /// Removes a run's unpacked files once the run has finished or was aborted. A halted run needs them again when it
    /// is resumed.
    func removeFilesIfRunEnded() async throws {
        guard try await status()?.hasEnded == true else { return }
        for name in try FileManager.default.contentsOfDirectory(atPath: folder) where name.hasPrefix("files-") {
            try FileManager.default.removeItem(atPath: "\(folder)/\(name)")
        }
    }
}
