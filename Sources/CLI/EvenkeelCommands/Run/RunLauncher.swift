import BackendAPI
import ClusterModel
import Config
import Execution
import Monitoring
import NodeAccess
import Planning
import Reporting
import Rollout
import Storage
import Support

/// Takes a run up and drives it to its end: what `run`, `resume` and `abort` have in common.
struct RunLauncher: Sendable {
    let aim: RunLaunchAction
    let settings: Settings
    let access: SSHAccessResolver
    let sudoPassword: String?
    let rules: RunExecutionSettings
    let origin: SavedRunOptions
    /// Of this program.
    let release: String
    /// The folder that runs are recorded in; nil for the cluster's own.
    var state: String?
    /// The settings' file, as it was named.
    var config: String?
    var inputs = PlaybookInputOptions()
    /// A replaced machine that is off; nil where the run is given up.
    var off: PowerOffProof?
    /// Where the run is served as OpenMetrics.
    var metrics: String?
    /// Shows the run in a browser.
    var hasBoard = false
    /// A run that leaves nodes out has failed.
    var requiresAll = false
    /// Nil unless a run that is recorded here is continued.
    var serverWait: APIServerWait?
    var verbosity = Verbosity.normal
    var output = OutputFormat.text

    /// - Parameters:
    ///   - sudoPassword: nil where sudo asks for none.
    ///   - rules: how the run goes about its plan.
    ///   - origin: how it is started, for those who go on with it.
    ///   - release: of this program.
    init(
        _ aim: RunLaunchAction,
        _ settings: Settings,
        _ access: SSHAccessResolver,
        sudoPassword: String?,
        rules: RunExecutionSettings,
        origin: SavedRunOptions,
        release: String
    ) {
        (self.aim, self.settings, self.access, self.sudoPassword) = (aim, settings, access, sudoPassword)
        (self.rules, self.origin, self.release) = (rules, origin, release)
    }

    /// Prints how the run ended.
    ///
    /// - Throws: ``Terminal/CommandFailure`` with the exit code of a run that did not finish.
    func run(on backend: any ClusterBackend) async throws {
        let site = try await RunContext(self, backend)
        let lock = try lock(site.journal.file)
        try takePauseRequest(at: site)
        let choice = try await site.choose(aim)
        if choice.isOver { return try await RunResultPrinter(choice, site, self).show() }
        let wayOut = choice.isNew || aim.abortsRuns ? nil : commands.abort
        if let note = choice.plan.playbook?.changeNote(wayOut: wayOut) {
            Console.note("evenkeel: \(note)")
        }
        let run = try await PreparedRun(choice, at: site, self)
        let (campaign, conclusion) = try await carryOut(run, at: site)
        _ = consume lock
        try await RunResultPrinter(choice, site, self).tell(conclusion, of: campaign)
    }

    /// A person who starts or resumes a run ends an earlier pause. A service must not start against it.
    private func takePauseRequest(at site: RunContext) throws {
        guard rules.terms.maintenance != nil else { return try site.maintenanceFiles.clearPauseRequest() }
        if let who = site.maintenanceFiles.pauseRequest { throw UserError("the maintenance was paused by \(who)") }
    }

    /// - Throws: where a run is at work, what it is busy with, and how to end that.
    private func lock(_ journal: String) throws -> RunLock {
        do { return try RunLock(journal: journal) } catch let error as UserError {
            let standing = RunLock.process(journal: journal).flatMap { RunStatusFile.read(beside: journal, of: $0) }
            for line in UnfinishedStepsMessage.lines(standing, commands, at: MonotonicWallClock().now) {
                Console.note("evenkeel: \(line)")
            }
            throw error
        }
    }

    private func carryOut(_ run: PreparedRun, at site: RunContext) async throws -> (RunExecutor, InterruptibleRunResult)
    {
        let shell = run.machines.shell()
        let (files, unreached) =
            aim.abortsRuns
            ? ([:], [:]) : try await run.readyMachines(through: shell, in: site.cluster, isQuiet: verbosity == .quiet)
        for note in run.uploads.changes(in: files, abort: commands.abort) { Console.note("evenkeel: \(note)") }
        let gates = try await gates(at: site)
        let progress = RunProgressDisplay.ofTerminal(verbosity, of: run.choice.plan)
        let hooks = HookRunner(
            settings.hooks,
            run: run.run,
            waves: PlannedWaveTracker(run.choice.plan.waves, after: try await site.journal.events(of: run.run.id)),
            time: MonotonicWallClock(),
            authorities: settings.ca,
            ending: { isOver in await ending(of: run, at: site, isOver: isOver) },
            note: { progress.note($0) },
            patience: { await RunSignalHandler.wait(for: "hooks to take the last messages") { progress.note($0) } }
        )
        let notices = MaintenanceEventPublisher(
            of: run.run.id,
            by: site.backend.announcer,
            showsSigns: settings.kubernetes.nodeConditions,
            time: MonotonicWallClock()
        )
        let (pulls, puller) = imagePulls(for: run, at: site) { progress.note("evenkeel: \($0)") }
        let quorum = run.machines.jobs.atWork.isEmpty ? nil : try await quorum(for: run, at: site, progress)
        let (standings, live) = AsyncStream.makeStream(of: RunStatus.self, bufferingPolicy: .bufferingNewest(1))
        let campaign = campaign(run, with: files, without: unreached, at: site, shell, gates, quorum) {
            [journal = site.journal.file] news in
            keepOrigin(at: news, beside: journal)
            progress.tell(news)
            hooks.tell(news)
            notices.tell(news)
            pulls?.tell(news)
            if case .standing(let standing) = news { live.yield(standing) }
        }
        let beside = try await BackgroundServices(self, run: run.run.id, at: site)
        let conclusion = try await beside.during {
            try await notices.during {
                try await listen(for: campaign, telling: standings, at: site) {
                    guard let pulls else { return try await conclude(campaign, run, site, progress, hooks) }
                    return try await pulls.during { try await conclude(campaign, run, site, progress, hooks) }
                }
            }
        }
        await puller.close()
        await shell.close()
        try await gates.shutdown()
        return (campaign, conclusion)
    }

    /// What other commands on this machine see of the run, and what they ask of it, while `body` runs.
    private func listen<Value: Sendable>(
        for campaign: RunExecutor,
        telling standings: AsyncStream<RunStatus>,
        at site: RunContext,
        _ body: () async throws -> Value
    ) async throws -> Value {
        let journal = site.journal.file
        return try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { await RunStatusFile.keep(standings, beside: journal, time: MonotonicWallClock()) }
            group.addTask {
                await SkipRequest.follow(beside: journal, time: MonotonicWallClock()) {
                    campaign.skip($0.node, by: $0.who)
                }
            }
            defer { group.cancelAll() }
            return try await body()
        }
    }

    /// What a notice says of a run that has ended or halted.
    private func ending(of run: PreparedRun, at site: RunContext, isOver: Bool) async -> HookRunner.RunResult? {
        let report = await tryOrLog {
            try await RunReportLoader.report(
                on: run.choice.record,
                run.choice.plan,
                from: site.journal,
                observationsBeside: site.journal.file,
                at: MonotonicWallClock().now
            )
        }
        return (report?.facts).map { report in
            HookRunner.RunResult(
                nodesDone: report.totals.returned,
                nodesTotal: report.totals.nodes,
                secondsDown: report.totals.secondsDown,
                next: isOver ? nil : commands.resume
            )
        }
    }

    private func gates(at site: RunContext) async throws -> LiveGateChecker {
        LiveGateChecker(
            nodes: try await OnNodeGateChecker.open(settings, access, in: site.cluster),
            budgets: ErrorBudgetGates(
                objectives: settings.objectives,
                file: site.journal.file,
                time: MonotonicWallClock()
            ),
            authorities: settings.ca
        )
    }

    /// Only once the run has begun or goes on: a command that is refused must not change how the last run goes on.
    private func keepOrigin(at news: RunUpdate, beside journal: String) {
        guard !aim.abortsRuns, case .event(.takenUp, _) = news else { return }
        origin.keep(beside: journal)
        guard BackgroundProcess.isMeant else { return }
        let log = StateFolder.folder(of: journal) + "/run.log"
        Console.note(
            "evenkeel: the run continues in the background: see it with `evenkeel status`, and its lines in \(log)"
        )
        BackgroundProcess.leave(to: log)
    }

    /// With connections of its own, so that no step waits for an image. Nil where nothing is to be fetched.
    private func imagePulls(
        for run: PreparedRun,
        at site: RunContext,
        note: @escaping @Sendable (String) -> Void
    ) -> (ImagePrePuller?, SSHNodeShell) {
        let puller = run.machines.shell()
        let isAtWork = !run.machines.jobs.atWork.isEmpty
        guard settings.policy.pullImages, !aim.abortsRuns, isAtWork, let images = site.backend.images else {
            return (nil, puller)
        }
        var access = access
        let pulls = ImagePrePuller(
            for: run.choice.plan.withMoves(in: site.cluster, but: run.begun, at: MonotonicWallClock().now),
            in: site.cluster,
            by: images,
            on: puller,
            target: { access.target(of: $0) },
            time: MonotonicWallClock(),
            note: note
        )
        return (pulls.isEmpty ? nil : pulls, puller)
    }

    private func campaign(
        _ run: PreparedRun,
        with files: [String: String],
        without unreached: [String: String],
        at site: RunContext,
        _ shell: SSHNodeShell,
        _ gates: LiveGateChecker,
        _ quorum: EtcdQuorumCheck?,
        report: @escaping @Sendable (RunUpdate) -> Void
    ) -> RunExecutor {
        RunExecutor(
            run.setup(self, with: files, without: unreached, at: site),
            control: site.backend,
            ask: { [backend = site.backend] in try await backend.confirmLiveState() },
            shell: shell,
            journal: site.journal,
            time: MonotonicWallClock(),
            judge: LiveWaveValidator(
                policy: run.choice.plan.policy,
                campaign: run.choice.plan.campaign,
                run: run.run.id,
                time: MonotonicWallClock(),
                drainLimit: run.outline.deadlines.drain,
                drainAhead: run.outline.drainAhead
            ),
            store: site.backend.store,
            gates: gates,
            register: site.backend.register,
            deadNodes: run.offNode?.site,
            quorum: quorum,
            probePods: site.backend.probePods,
            switchOver: settings.switchOver?.switchOver,
            report: report
        )
    }

    /// Nil where the cluster keeps its state in something else, which its backend sees to.
    private func quorum(
        for run: PreparedRun,
        at site: RunContext,
        _ progress: RunProgressDisplay
    ) async throws -> EtcdQuorumCheck? {
        guard site.cluster.store == Cluster.etcd else { return nil }
        var access = access
        let possibleMembers = site.cluster.possibleEtcdMembers
        let members = possibleMembers.union(site.cluster.controlPlane.members.keys)
        let targets = site.cluster.nodes.filter { members.contains($0.name) }.map { access.target(of: $0) }
        return EtcdQuorumCheck(
            targets,
            possibleMembers: possibleMembers,
            over: try await access.shell(),
            isWaived: { [policy = run.choice.plan.policy] node in
                policy.waives(.controlPlaneQuorum, subjects: [node], at: MonotonicWallClock().now)
            },
            time: MonotonicWallClock()
        ) { progress.note("evenkeel: \($0)") }
    }

    /// A run that breaks off says which nodes it leaves cordoned.
    private func conclude(
        _ campaign: RunExecutor,
        _ run: PreparedRun,
        _ site: RunContext,
        _ progress: RunProgressDisplay,
        _ hooks: HookRunner
    ) async throws -> InterruptibleRunResult {
        do {
            return try await progress.during {
                try await hooks.during {
                    try await RunSignalHandler.run(
                        campaign,
                        commands,
                        serverWait: serverWait,
                        files: site.maintenanceFiles
                    ) { progress.note($0) }
                }
            }
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            if serverWait?.wasInterrupted == true { throw CommandError("\(error)", code: .interrupted) }
            let left = await campaign.cordonedNodes
            if left.isEmpty { throw error }
            if let successor = await successor(in: run, at: site, after: error) {
                let names = left.joined(separator: ", ")
                throw CommandError("\(error); \(successor) has resumed it, and is now responsible for \(names)")
            }
            throw CommandError("\(error); \(farewell(to: left))")
        }
    }

    /// Who has taken the run over, so that nothing is left to do here.
    private func successor(in run: PreparedRun, at site: RunContext, after error: any Error) async -> String? {
        // It would be waited for in vain.
        if case ClusterAPIError.unreachable = error { return nil }
        let lock = await tryOrLog { try await site.backend.lock() }
        var stored = await tryOrLog { try await site.backend.store?.storedCampaign() }
        if let kept = stored.flatMap({ stored in tryOrLog { try SharedRunState(text: stored.text) } }),
            await tryOrLog({ try await kept.isLatest(in: site.journal) }) == true
        {
            // It may name the holder that this machine was before the folder moved.
            stored = nil
        }
        let holder = "\(run.run.id) \(site.holder)"
        return RunTakeover.successor(in: run.run.id, after: holder, lock: lock, stored: stored)
    }

    /// What somebody may type next.
    var commands: SuggestedCommands { SuggestedCommands(origin: origin, folder: origin.folder) }

    /// What is left behind, and how to continue.
    func farewell(to cordoned: [String]) -> String {
        let names = cordoned.joined(separator: ", ")
        let left = cordoned.isEmpty ? "this run leaves no node cordoned" : "still cordoned by this run: \(names)"
        return "\(left); continue with `\(commands.resume)`, or give it up with `\(commands.abort)`"
    }
}
