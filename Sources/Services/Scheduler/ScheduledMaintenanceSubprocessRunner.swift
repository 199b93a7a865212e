package import ClusterModel
import Config
package import Execution
import Foundation
import NodeAPI
import Operations
package import PlanModel
import Rollout
import Support

/// Plans scheduled maintenance, and executes each run as a child process. So a scheduled run works exactly like a run
/// that a user starts.
package struct ScheduledMaintenanceSubprocessRunner: MaintenanceSchedulerDependencies {
    package typealias EntryLoader = @Sendable () async throws -> [ScheduledMaintenance]

    package let program: EvenkeelSubprocessRunner
    package let context: any ScheduledMaintenanceDataStore
    private let readEntries: EntryLoader

    private static let recordName = "record.json"

    /// Creates the runner that executes commands for the maintenance scheduler.
    ///
    /// - Parameter entries: loads the current list of scheduled maintenances. It is called again each time the list is
    ///   needed.
    package init(
        _ program: EvenkeelSubprocessRunner,
        _ context: any ScheduledMaintenanceDataStore,
        entries: @escaping EntryLoader
    ) {
        (self.program, self.context, readEntries) = (program, context, entries)
    }

    package var files: MaintenanceStateFiles { MaintenanceStateFiles(in: program.stateFolder) }

    package func entries() async throws -> [ScheduledMaintenance] { try await readEntries() }
    package func hooks(for event: String) -> [String] { context.hooks(for: event) }
    package func deliver(_ notice: PendingHookNotification, to hook: String) async -> Bool {
        await context.deliver(notice, to: hook)
    }
    package func log(_ text: String) { context.log(text) }
    package var clockShift: Duration { MonotonicWallClock.systemTimeAdjustment }
    package var pauseRequest: String? { files.pauseRequest }
    package func clearPauseRequest() throws { try files.clearPauseRequest() }

    package func recordPoll(at now: Instant) {
        do { try files.recordCheck(at: now) } catch {
            log("cannot record the time of the last schedule check: \(error)")
        }
    }

    // MARK: The record

    /// Loads the scheduler's state. A damaged file gives an empty state, because the important facts can be recovered
    /// from the run and the nodes.
    package func loadRecord() async throws -> UnattendedMaintenanceState {
        guard let text = try await context.readStateFile(named: Self.recordName) else {
            return UnattendedMaintenanceState()
        }
        do {
            return try UnattendedMaintenanceState(stored: Data(text.utf8))
        } catch {
            DebugLog.dropped(error)
            log("\(files.record) is corrupt, so the outcomes of earlier windows are lost")
            return UnattendedMaintenanceState()
        }
    }

    package func save(_ record: UnattendedMaintenanceState) async throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        try await context.writeStateFile(
            String(decoding: try encoder.encode(WithStoredMessages(record)), as: UTF8.self),
            named: Self.recordName
        )
    }

    // MARK: The last run

    package func lastRun() async throws -> UnattendedRunSummary? {
        guard let run = try await context.lastRun() else { return nil }
        var summary = run.summary
        (summary.isOnlyInCluster, summary.playbookDigest) = (!run.isLocal, run.playbook?.digest)
        if summary.startSettings == nil, !summary.isOver, let entry = try await entry(ofOlderRun: run) {
            summary.startSettings = RunStartSettings(maintenance: entry.name)
        }
        return summary
    }

    /// Older Evenkeel releases did not record which scheduled maintenance started a run. This method finds it by
    /// comparing plan files. A new Evenkeel pod has no plan files, so it compares playbooks.
    private func entry(ofOlderRun run: LastRunResumeData) async throws -> ScheduledMaintenance? {
        try await entries().first { entry in
            guard run.isLocal else { return try usesPlaybook(run, playbookOf: entry) }
            return FileManager.default.contents(atPath: planFile(of: entry)) == Data(run.planText.utf8)
        }
    }

    package func isCurrent(_ summary: UnattendedRunSummary, for entry: ScheduledMaintenance) async throws -> Bool {
        guard let run = try await context.lastRun(), run.summary.id == summary.id else { return false }
        let selector = try ParsedPlanWithRawJSON(text: run.planText, named: summary.id).plan.request.selector
        return try usesPlaybook(run, playbookOf: entry)
            && selector == entry.entry.selector.flatMap { LabelSelector(text: $0) } ?? LabelSelector()
    }

    /// True if the run has the same playbook and inputs as the scheduled maintenance `entry`. File paths can differ,
    /// because a plan makes them absolute.
    private func usesPlaybook(_ run: LastRunResumeData, playbookOf entry: ScheduledMaintenance) throws -> Bool {
        let current = try playbook(of: entry)
        guard let planned = run.playbook, planned.text == current.text, planned.inputs.count == current.inputs.count
        else { return false }
        return current.inputs.allSatisfy { name, value in
            planned.inputs[name] == value || planned.inputs[name]?.hasSuffix("/\(value)") == true
        }
    }

    package func resume(
        _ summary: UnattendedRunSummary,
        of entry: ScheduledMaintenance?,
        startsWaves: Bool
    ) async throws {
        var digest: String?
        if let run = try await context.lastRun(), !run.isLocal {
            // Resume only if the stored playbook equals the one in the settings. Any user with write access to the
            // cluster could have changed the stored copy.
            guard let entry, let playbook = run.playbook, playbook.text == (try self.playbook(of: entry)).text,
                try usesPlaybook(run, playbookOf: entry)
            else {
                throw UserError(
                    "\(summary.id) was not resumed, because its playbook no longer matches the one set under "
                        + "`maintenance` in the config. Resume it with `evenkeel resume --from-cluster`, or abort it "
                        + "with `evenkeel abort --from-cluster`"
                )
            }
            digest = playbook.digest
        }
        let work = RunJob.Work.resume(startsWaves: startsWaves, takeoverDigest: digest)
        try await execute(
            entry.map { RunJob(work, of: $0) } ?? RunJob(work, ofEntryNamed: summary.startSettings?.maintenance)
        )
    }

    package func stop(_ summary: UnattendedRunSummary) async throws -> Bool {
        guard let status = try await context.operations.status(), status.run == summary.id, status.state == .running,
            let process = status.process
        else { return false }
        // This signal tells the run that its service stops it, so that it may continue without a person.
        guard kill(pid_t(process), SIGUSR1) == 0 else {
            throw UserError("cannot signal process \(process): \(String(cString: strerror(errno)))")
        }
        return true
    }

    /// Aborts a stopped run. The run must have no node out of service.
    ///
    /// A run that is stored only in the cluster blocks nothing, so it is left alone.
    package func discard(_ summary: UnattendedRunSummary) async throws {
        guard try await context.lastRun()?.isLocal == true else { return }
        try await execute(RunJob(.abort, ofEntryNamed: summary.startSettings?.maintenance))
    }

    package func run(_ entry: ScheduledMaintenance) async throws {
        try await execute(RunJob(.start(planFile: planFile(of: entry)), of: entry))
    }

    private func execute(_ job: RunJob) async throws {
        if let failure = try await RunJobScheduler(program, context).execute(job).failure { throw UserError(failure) }
    }

    // MARK: Planning

    private func planFile(of entry: ScheduledMaintenance) -> String {
        let path = "\(files.folder)/\(entry.name).json"
        let isTaken = [files.record, "\(files.folder)/\(DeadMachineController.recordName)"].contains(path)
        return isTaken ? "\(files.folder)/\(entry.name).plan" : path
    }

    private func playbook(of entry: ScheduledMaintenance) throws -> PlaybookStoredInPlan {
        let source = try PlaybookFile(inSettings: entry.entry.playbook)
        return PlaybookStoredInPlan(file: source.name, text: source.text, inputs: entry.entry.inputs)
    }

    private func chosenPlaybook(of scheduled: ScheduledMaintenance) throws -> ChosenPlaybook {
        let inputs = scheduled.entry.inputs.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
        return try ChosenPlaybook(file: playbook(of: scheduled).file, inputs: inputs)
    }

    package func pendingUpdates(of scheduled: ScheduledMaintenance) async throws -> PlannedUpdates? {
        try await context.operations.plan(
            .maintenance(NodeSelection(selector: scheduled.entry.selector)),
            context.settings(),
            playbook: chosenPlaybook(of: scheduled),
            checksMachines: true,
            runOptions: program.clusterOptions
        ).plan.updates
    }

    package func plan(
        _ scheduled: ScheduledMaintenance,
        excluding finishedNodes: [String]
    ) async throws -> MaintenancePlanSummary {
        let entry = scheduled.entry
        let playbook = try chosenPlaybook(of: scheduled)
        if program.isInCluster, !playbook.hasNeededScript {
            throw UserError(
                "add a `needed` script to playbook \(entry.playbook). When Evenkeel runs in a pod, it uses that script to tell which nodes are already done if the pod is replaced"
            )
        }
        var settings = try context.settings()
        settings.policy.maxOut = entry.maxOut ?? settings.policy.maxOut
        func plan(skipping skipped: [String]) async throws -> MaintenancePlanSummary {
            let goal = PlanGoal.maintenance(
                NodeSelection(selector: entry.selector, skip: skipped),
                finishedNodes: finishedNodes
            )
            let document = try await context.operations.plan(
                goal,
                settings,
                playbook: playbook,
                runOptions: program.clusterOptions
            )
            try files.write(document.text + "\n", to: planFile(of: scheduled))
            return Self.summary(of: document)
        }
        // If Evenkeel runs in a pod, plan that pod's node last, because draining the node evicts this process.
        let ownNode = program.ownNode.flatMap { finishedNodes.contains($0) ? nil : $0 }
        var planned = try await plan(skipping: ownNode.map { [$0] } ?? [])
        planned.hasMoreParts = ownNode != nil
        if planned.hasMoreParts, planned.nodes.isEmpty { planned = try await plan(skipping: []) }
        planned.usesNeededScript = playbook.playbook.needed.canSkipNodes
        return planned
    }

    private static func summary(of document: PlanFileContent) -> MaintenancePlanSummary {
        let plan = document.plan
        let unknown = plan.findings.filter { $0.rule == .machineUnknown && $0.severity == .obstacle }
        let texts = plan.obstacleTexts
        var planned = MaintenancePlanSummary(
            nodes: plan.request.machines.map(\.name) + plan.nodes,
            blockingFindings: texts
        )
        planned.blockedNodes = Set(plan.obstacles.compactMap(\.node)).sorted()
        planned.playbookDigest = plan.playbook?.digest
        planned.upToDate = document.notes.upToDate ?? []
        planned.isUnknown = planned.nodes.isEmpty && !unknown.isEmpty
        if planned.isUnknown { planned.blockingFindings = Array(texts.prefix(1)) }
        return planned
    }
}
