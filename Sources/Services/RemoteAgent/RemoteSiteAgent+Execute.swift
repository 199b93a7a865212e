import BackendAPI
import ClusterModel
import Execution
import Foundation
import Operations
import Planning
import Support

extension RemoteSiteAgent {
    func planFile(_ serial: Int) -> String { "\(folder)/order-\(serial).json" }
    private func filesFolder(_ serial: Int) -> String { "\(folder)/files-\(serial)" }

    // MARK: Checks before an order is accepted

    /// Unpacks the files of a signed instruction, checks their digests, and uploads them to the nodes. Safe to repeat.
    func prepareFiles(of verified: VerifiedWorkOrder) async throws {
        let (order, files) = (verified.order, verified.order.files ?? [])
        if order.action == .renew {
            guard let bundle = verified.incoming.bundle else { throw Self.missingProgramError }
            try await bundle.fetch().unpack([(files[0], program.executablePath(of: files[0].sha256))])
            return
        }
        if order.action == .maintain { return try savePendingStandingOrder(verified) }
        guard order.action == .run, let text = order.plan else { return }
        var source = try restoringRealNames(try Self.source(of: text, verified.incoming.name))
        if !files.isEmpty {
            if let bundle = verified.incoming.bundle {
                let folder = filesFolder(order.serial)
                try await bundle.fetch().unpack(
                    files.map { ($0, PlaybookStoredInPlan.unpackedPath(of: $0.path, in: folder)) }
                )
                source.plan.playbook = try source.plan.playbook?.moved(to: folder)
                if let playbook = source.plan.playbook {
                    try Data(playbook.text.utf8).write(to: URL(fileURLWithPath: playbook.file), options: .atomic)
                }
                source.text = try source.plan.text()
            } else if let file = files.first(where: { !$0.path.hasPrefix("/") || !$0.matchesFile(at: $0.path) }) {
                throw WorkOrderRejectedError("comes without \(file.path): carry it in a bundle", isTemporary: true)
            }
        }
        if let uploads = tryOrLog({
            try PlaybookFilesToUpload(of: source.plan, in: source.plan.playbook?.uploadFolder ?? ".")
        }) {
            try requirePermission(toUpload: uploads.paths.map(uploads.localPath))
        }
        let plan = planFile(order.serial)
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        try Data(source.text.utf8).write(to: URL(fileURLWithPath: plan), options: .atomic)
        if files.isEmpty { return }
        note("evenkeel: order \(order.serial): brings its files to the nodes")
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
            "its plan was made from an anonymous snapshot that this agent did not send: plan from "
                + "one in its reports, which an order with `--action check` brings"
        )
    }

    private static func source(of text: String, _ name: String) throws(WorkOrderRejectedError) -> ParsedPlanWithRawJSON
    {
        do { return try ParsedPlanWithRawJSON(text: text, named: "its plan") } catch {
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
        case .run:
            result = try await withStopOrderPolling(
                &record,
                ["run", planFile(work.order.serial), "--quiet"] + program.runOptions + work.approval.arguments
            )
        case .pause: result = try await pause(by: work.order)
        case .resume:
            result = try await withStopOrderPolling(
                &record,
                ["resume", "--quiet"] + program.runOptions + work.approval.arguments
            )
        case .abort:
            // A run is still active, for example one that a user at the site has started. Pause the run before aborting
            // it.
            if try await status()?.state == .running { _ = try await pause(by: work.order, waits: true) }
            result = try await program.run(["abort", "--quiet"] + program.runOptions + work.approval.arguments)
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

    /// Continues the instruction that the previous agent process was executing when it died. A run that a user paused
    /// stays paused.
    func resumeInterrupted(
        _ work: PersistedAgentState.ActiveWorkOrder,
        _ record: inout PersistedAgentState
    ) async throws {
        let now = try await status()
        let hasBegun = now?.marker != work.runBefore
        // Older agent versions set `isInterrupted` when they exit. Clear the flag. Otherwise a user's later pause would
        // be mistaken for an exit of the agent.
        record.work?.isInterrupted = nil
        try record.write(to: recordFile)
        let wasInterrupted = work.isInterrupted == true && now?.stoppedBy == .person
        let mayResume = [.service, .crash].contains(now?.stoppedBy) || wasInterrupted
        switch (work.order.action, now?.state) {
        case (.run, _) where hasBegun && mayResume, (.resume, _) where hasBegun && mayResume:
            // Do not resume the run if a `pause` or `abort` instruction arrived while the agent was down.
            let stops = await stopOrders(among: await tryOrLog { try await transport.orders() } ?? [], record)
            if stops.contains(where: \.order.action.stopsRun) { return }
            _ = try await withStopOrderPolling(
                &record,
                ["resume", "--quiet"] + program.runOptions + work.approval.arguments
            )
        case (.run, .running) where hasBegun, (.resume, .running) where hasBegun:
            // The previous agent process has died, but its child process is still executing the run. Wait until the
            // child process ends.
            _ = try await withStopOrderPolling(&record, ["status", "--wait"] + program.stateOptions)
            // The run's process might have crashed while the agent was waiting for it to end. In that case, resume the
            // run.
            if let work = record.work, try await status()?.stoppedBy == .crash {
                try await resumeInterrupted(work, &record)
            }
        case (.run, _) where hasBegun, (.resume, _) where hasBegun, (.abort, .aborted), (.abort, .finished): return
        default:
            _ = try await execute(work, &record)
            // A leftover child process might have just started the same run. Then `execute` above has failed, so wait
            // for the child's run instead.
            guard [.run, .resume].contains(work.order.action), let after = try await status() else { return }
            if after.state == .running, after.marker != work.runBefore { try await resumeInterrupted(work, &record) }
        }
    }

    /// Removes a run's unpacked files once the run has finished or was aborted. A halted run needs them again when it
    /// is resumed.
    func removeFilesIfRunEnded() async throws {
        guard let state = try await status()?.state, [.finished, .aborted].contains(state) else { return }
        for name in try FileManager.default.contentsOfDirectory(atPath: folder) where name.hasPrefix("files-") {
            try FileManager.default.removeItem(atPath: "\(folder)/\(name)")
        }
    }
}
