import BackendAPI
import ClusterModel
import Config
import Execution
import Monitoring
import NodeAPI
import NodeAccess
import Operations
import PlanModel
import Reporting
import Rollout
import Storage
import Support

/// Starts or resumes a run, and executes it until it ends or halts. Shared by `run`, `resume`, `abort` and `undo`.
struct RunLauncher: Sendable {
    var request: RunRequest
    /// The command-line options, saved for a later `resume` or `abort`.
    let origin: SavedRunOptions
    /// The load balancer that the nodes leave for their maintenance.
    var loadBalancer: LoadBalancerSettings?
    /// The options that name the settings file, which the run reads again for new freezes.
    let clusterOptions: ClusterOptions
    /// The address on which the run's metrics are served as OpenMetrics.
    var metricsAddress: String?
    /// True to show the run in a browser.
    var showsWebPage = false
    var verbosity = Verbosity.normal
    var output = OutputFormat.text

    private var action: RunLaunchMode { request.action }
    private var settings: Settings { request.settings }
    private var access: SSHAccessResolver { request.access }

    /// Executes the run, and prints how it ended.
    ///
    /// - Throws: ``CommandError`` with the exit code of a run that did not finish.
    func run(on backend: any ClusterBackend) async throws {
        var context = try await RunBackendAndJournal(request, backend)
        try await stopActiveRunBeforeAbort(journal: context.journal.file)
        let lock = try lock(context.journal.file)
        try request.handlePauseRequest(at: context)
        let choice = try await context.selectRun(action)
        if choice.isOver { return try await RunResultPrinter(choice, context, self).printReport() }
        KnownNodes.save(context.cluster, beside: context.journal.file)
        let prepared = try await request.prepare(choice, at: &context, abortCommand: commands.abort)
        let (run, executor, conclusion) = try await execute(prepared, at: context)
        _ = consume lock
        try await RunResultPrinter(run.choice, context, self).printResult(conclusion, of: executor)
    }

    /// A user's abort first stops a run that is still active. An unattended abort never interrupts a run.
    private func stopActiveRunBeforeAbort(journal: String) async throws {
        guard case .abort = action, isByUser else { return }
        try await stopActiveRun(journal: journal, before: "aborted")
    }

    private var isByUser: Bool { !request.followsOrder && request.rules.startSettings.maintenance == nil }

    /// While the API is down, `undo` and `abort` first run the undo scripts, which might bring it back.
    func rollBackIfAPIIsDown(isAPIDown: () async -> Bool) async throws {
        guard !action.maintainsNodes, isByUser,
            let (file, history) = await LocalRuns.onlyLast(
                in: request.stateFolder,
                of: clusterOptions.localClusterName(settings)
            ),
            let rollback = try RollbackOverSSH(request, journalFile: file, history), await isAPIDown()
        else { return }
        try await stopActiveRun(journal: file, before: "rolled back")
        let lock = try lock(file)
        Console.printNote("evenkeel: API server unreachable; rolling back \(rollback.node) over SSH first")
        let progress = RunProgressDisplay.forTerminal(verbosity, of: history.plan, commands: commands)
        await progress.follow(history.plan, after: history.events)
        try await rollback.perform { update in
            if case .event(.halted, _) = update { return }
            progress.report(update)
        } execute: { executor in
            _ = try await progress.during { try await RunSignalHandler.run(executor, commands) { progress.note($0) } }
        }
        _ = consume lock
    }

    private func stopActiveRun(journal: String, before end: String) async throws {
        guard let activeRun = ActiveRunStopper(journal: journal) else { return }
        try activeRun.requestStop(by: CurrentUser.name)
        Console.printNote(
            "evenkeel: the run is active (process \(activeRun.process)); it will be stopped safely, then \(end)"
        )
        for line in activeRun.unfinishedSteps(commands) { Console.printNote("evenkeel: \(line)") }
        try await activeRun.waitUntilStopped()
    }

    /// Locks the journal, so that only one process executes a run. If another process holds the lock, prints what it
    /// waits for, and throws.
    private func lock(_ journal: String) throws -> RunLock {
        do { return try RunLock(journal: journal) } catch let error as UserError {
            for line in ActiveRunStopper(journal: journal)?.unfinishedSteps(commands) ?? [] {
                Console.printNote("evenkeel: \(line)")
            }
            throw error
        }
    }

    /// - Returns: also the run as it was executed. A new run gets its start time only after the checks of the machines.
    private func execute(
        _ prepared: PreparedRun,
        at context: RunBackendAndJournal
    ) async throws -> (PreparedRun, RunExecutor, RunExitResult) {
        let shell = prepared.machines.shell()
        let (files, unreached, observations) =
            action.maintainsNodes
            ? try await prepared.prepareMachines(through: shell, in: context.cluster, isQuiet: verbosity == .quiet)
            : ([:], [:], [:])
        let run = prepared.afterPreparation(observations)
        for note in run.uploads.changes(in: files, abort: commands.abort) { Console.printNote("evenkeel: \(note)") }
        let gates = try await gates(at: context)
        let progress = RunProgressDisplay.forTerminal(verbosity, of: run.choice.plan, commands: commands)
        let past = try await context.journal.events(of: run.run.id)
        await progress.follow(run.choice.plan, after: past)
        let hooks = HookRunner(
            settings.hooks,
            run: run.run,
            waves: PlannedWaveTracker(run.choice.plan.waves, after: past),
            time: request.context.time,
            authorities: settings.caFile,
            ending: { isOver in await resultForHooks(of: run, at: context, isOver: isOver) },
            note: { progress.note($0) },
            waitForStop: {
                await RunSignalHandler.wait(for: "pending hook notifications") { progress.note($0) }
            }
        )
        let notices = MaintenanceEventPublisher(
            of: run.run.id,
            by: context.backend.eventRecorder,
            setsConditions: settings.kubernetes.nodeConditions,
            time: request.context.time
        )
        // Pulls and test connections have their own SSH connections, so that they delay no playbook step.
        let allNodes = await run.machines.reachingAllNodes(of: context.cluster, access)
        let (puller, tester) = (allNodes.shell(), allNodes.shell())
        let quorum =
            run.machines.jobs.jobsOverSSH.isEmpty
            ? nil : try await makeEtcdQuorumCheck(for: run, at: context, progress)
        let observers = try await ServiceObservers(
            request.settings,
            balancer: loadBalancer,
            request.access,
            in: context.cluster
        )
        let (statuses, live) = AsyncStream.makeStream(of: RunStatus.self, bufferingPolicy: .bufferingNewest(1))
        let backend = context.backend
        let images = imagePulls(for: run, at: context, over: puller) { progress.note("evenkeel: \($0)") }
        let checks = RunChecks(
            liveness: .on { try await backend.confirmLiveState() },
            gates: .on(gates),
            quorum: .init(
                quorum,
                orOffBecause:
                    "either the playbook runs no steps on the nodes, or the orchestrator checks its own datastore"
            ),
            images: .init(images, orOffBecause: "the orchestrator cannot pre-pull images"),
            switchOver: .init(settings.switchOver?.switchOver, orOffBecause: "none is configured"),
            probePods: .init(backend.probePods, orOffBecause: "only supported on Kubernetes"),
            podNetwork: .init(backend.podNetwork, orOffBecause: "only supported on Kubernetes"),
            connections: connectionChecks(for: run, at: context, over: tester),
            machines: .on(shell),
            inPlace: .on(SSHInPlaceInspector(shell)),
            services: .on(observers.all + externalAddresses(of: backend))
        )
        let executor = makeExecutor(run, with: files, without: unreached, at: context, shell, checks) {
            [journal = context.journal.file] update in
            saveOptions(at: update, beside: journal)
            if !isStartOfAbortOrUndo(update) { progress.report(update) }
            hooks.handle(update)
            notices.handle(update)
            if case .status(let status) = update { live.yield(status) }
        }
        let services = try await RunMonitoringServices(self, run: run.run.id, at: context)
        await executor.forwardClusterEvents { [causes = services.causes] in causes.handle($0, at: $1) }
        let conclusion = try await services.during {
            try await notices.during {
                try await serveLocalCommands(for: executor, of: run.run.id, statuses: statuses, at: context) {
                    try await executeWithProgress(executor, run, context, progress, hooks)
                }
            }
        }
        if [.finished, .aborted].contains(conclusion.conclusion) {
            await run.cleanUpAfterUpdates(besides: executor.cordonedNodes, through: shell)
        }
        await puller.close()
        await tester.close()
        await observers.close()
        await shell.close()
        try await gates.shutdown()
        return (run, executor, conclusion)
    }

    /// Serves other Evenkeel commands on this computer, such as `status` and `skip`, while `body` runs.
    private func serveLocalCommands<Value: Sendable>(
        for executor: RunExecutor,
        of run: String,
        statuses: AsyncStream<RunStatus>,
        at context: RunBackendAndJournal,
        _ body: () async throws -> Value
    ) async throws -> Value {
        let journal = context.journal.file
        return try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { await RunStatusFile.publish(statuses, beside: journal, time: request.context.time) }
            group.addTask {
                await RunningStepOutputFile.publish(of: run, beside: journal, time: request.context.time) {
                    executor.runningStepOutputs
                }
            }
            group.addTask {
                try await clusterOptions.watchFreezes(time: request.context.time) { await executor.add($0) }
            }
            group.addTask {
                await SkipNodeRequest.poll(beside: journal, time: request.context.time) {
                    await executor.skip($0.node, by: $0.user)
                }
            }
            defer { group.cancelAll() }
            return try await body()
        }
    }

    /// Returns the result of an ended or halted run, for the user's hooks (webhooks or commands).
    private func resultForHooks(
        of run: PreparedRun,
        at context: RunBackendAndJournal,
        isOver: Bool
    ) async -> RunResult? {
        let report = await tryOrLog {
            try await RunReportLoader.report(
                on: run.choice.record,
                run.choice.plan,
                from: context.journal,
                observationsBeside: context.journal.file,
                at: request.context.time.now
            )
        }
        return report.map { RunResult($0, commands: isOver ? nil : commands) }
    }

    private func gates(at context: RunBackendAndJournal) async throws -> DefaultHealthGateChecker {
        DefaultHealthGateChecker(
            nodes: try await SSHHealthGateChecker.open(settings, access, in: context.cluster),
            budgets: ErrorBudgetChecker(
                objectives: settings.objectives,
                file: context.journal.file,
                time: request.context.time
            ),
            authorities: settings.caFile
        )
    }

    /// True for the event that would be printed as "started by …", although this process maintains no node.
    private func isStartOfAbortOrUndo(_ update: RunProgressUpdate) -> Bool {
        if case .event(.sessionStarted, _) = update { !action.maintainsNodes } else { false }
    }

    /// Saves the command's options for a later `resume`. Waits until the run has really started, so that a failed
    /// command does not overwrite the old options.
    private func saveOptions(at update: RunProgressUpdate, beside journal: String) {
        guard action.maintainsNodes, case .event(.sessionStarted, _) = update else { return }
        origin.save(beside: journal)
        guard BackgroundProcess.isChild else { return }
        let log = StateFolder.folder(of: journal) + "/run.log"
        Console.printNote(
            """
            evenkeel: the run continues in the background and logs to \(log); follow its progress with `evenkeel \
            status`
            """
        )
        BackgroundProcess.detach(logTo: log)
    }

    /// Nil if the orchestrator cannot pull images beforehand.
    private func imagePulls(
        for run: PreparedRun,
        at context: RunBackendAndJournal,
        over shell: SSHNodeShell,
        note: @escaping @Sendable (String) -> Void
    ) -> ImagePullQueue? {
        guard let pods = context.backend.pullPods else { return nil }
        let (time, pulls) = (request.context.time, settings.policy.pullImages)
        let hasSSH = !run.machines.jobs.jobsWithWork.isEmpty && run.playbook.mainLocation == .node
        let puller = NodeImagePuller(
            pods: pulls ? pods : nil,
            ssh: pulls && hasSSH ? shell : nil,
            target: { [access] node in
                var resolver = access
                return resolver.target(of: node)
            },
            time: time
        )
        var plan = run.choice.plan
        if pulls, action.maintainsNodes {
            plan = plan.withMoves(in: context.cluster, excluding: run.startedNodes, at: time.now)
        }
        return ImagePullQueue(for: plan, in: context.cluster, by: puller, note: note)
    }

    private func externalAddresses(of backend: any ClusterBackend) -> [any ServiceObserver] {
        guard settings.policy.checkConnections, let network = backend.podNetwork else { return [] }
        return [ExternalAddressObserver(time: request.context.time) { try await network.serviceTargets().external }]
    }

    private func connectionChecks(
        for run: PreparedRun,
        at context: RunBackendAndJournal,
        over shell: SSHNodeShell
    ) -> ConnectionChecks {
        guard context.backend.comparesConnections else { return .unsupported }
        guard settings.policy.checkConnections else { return .skipped(reason: "policy.checkConnections is false") }
        let steps = run.playbook.stages.flatMap(\.steps).filter { $0.location == .node }
        guard !steps.isEmpty else { return .skipped(reason: "the playbook does not log in to the nodes") }
        let mayBecomeRoot = steps.contains(where: \.become)
        let checker = ConnectionChecker(api: context.backend.podNetwork, tester: shell, mayBecomeRoot: mayBecomeRoot) {
            [access] node in
            var resolver = access
            return resolver.target(of: node)
        }
        return .made(by: checker)
    }

    private func makeExecutor(
        _ run: PreparedRun,
        with files: [String: String],
        without unreached: [String: String],
        at context: RunBackendAndJournal,
        _ shell: SSHNodeShell,
        _ checks: RunChecks,
        report: @escaping @Sendable (RunProgressUpdate) -> Void
    ) -> RunExecutor {
        RunExecutor(
            run.setup(request, with: files, without: unreached, at: context),
            control: context.backend,
            shell: shell,
            journal: context.journal,
            time: request.context.time,
            validator: LiveWaveValidator(
                policy: run.choice.plan.policy,
                planRequest: run.choice.plan.request,
                run: run.run.id,
                time: request.context.time,
                drainLimit: run.spec.timeouts.drain,
                drainAhead: run.spec.drainAhead
            ),
            checks: checks,
            store: context.backend.runStateStore,
            nodeReplacement: context.backend.nodeReplacement,
            deadNodes: run.poweredOffNode?.control,
            report: report
        )
    }

    /// Nil if the cluster does not use etcd. The backend then checks its datastore's quorum itself.
    private func makeEtcdQuorumCheck(
        for run: PreparedRun,
        at context: RunBackendAndJournal,
        _ progress: RunProgressDisplay
    ) async throws -> EtcdQuorumCheck? {
        guard context.cluster.datastore == Cluster.etcd else { return nil }
        var access = access
        let possibleMembers = context.cluster.possibleEtcdMembers
        let members = possibleMembers.union(context.cluster.controlPlane.members.keys)
        let machines = settings.machines(including: run.choice.plan.request.allMachines)
        var targets = context.cluster.nodes.filter { members.contains($0.name) }.map { access.target(of: $0) }
        targets += machines.map { access.target(of: $0) }
        return EtcdQuorumCheck(
            targets,
            possibleMembers: possibleMembers.union(machines.filter { $0.role == .controller }.map(\.name)),
            machines: Set(machines.map(\.name)),
            over: try await access.makeShell(),
            isWaived: { [policy = run.choice.plan.policy] node in
                policy.waives(.controlPlaneQuorum, subjects: [node], at: request.context.time.now)
            },
            time: request.context.time
        ) { progress.note("evenkeel: \($0)") }
    }

    /// Executes the run. If it throws, the error names the nodes that stay cordoned.
    private func executeWithProgress(
        _ executor: RunExecutor,
        _ run: PreparedRun,
        _ context: RunBackendAndJournal,
        _ progress: RunProgressDisplay,
        _ hooks: HookRunner
    ) async throws -> RunExitResult {
        do {
            return try await progress.during {
                try await hooks.during {
                    try await RunSignalHandler.run(
                        executor,
                        commands,
                        serverWait: request.apiServerWaiter,
                        files: context.maintenanceFiles
                    ) { progress.note($0) }
                }
            }
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            if request.apiServerWaiter?.wasInterrupted == true { throw CommandError("\(error)", code: .interrupted) }
            let left = await executor.cordonedNodes
            if left.isEmpty { throw error }
            if let holderName = await userWhoTookOver(in: run, at: context, after: error) {
                let names = left.joined(separator: ", ")
                throw CommandError("\(error); \(holderName) took over the run and is now responsible for \(names)")
            }
            throw CommandError("\(error); \(nextStepsMessage(cordoned: left))")
        }
    }

    /// Returns the user who has continued this run on another computer, if any.
    private func userWhoTookOver(
        in run: PreparedRun,
        at context: RunBackendAndJournal,
        after error: any Error
    ) async -> String? {
        // The lookup below needs the API server, so skip it if the server is unreachable.
        if case ClusterAPIError.unreachable = error { return nil }
        let lock = await tryOrLog { try await context.backend.lock() }
        var stored = await tryOrLog { try await context.backend.runStateStore?.loadRunState() }
        if let kept = stored.flatMap({ stored in tryOrLog { try RunStateStoredInCluster(text: stored.text) } }),
            await tryOrLog({ try await kept.isLatest(in: context.journal) }) == true
        {
            // This computer wrote the stored state, so ignore its holder name. Moving the state folder changes the
            // name, and that would look like a takeover.
            stored = nil
        }
        let holder = "\(run.run.id) \(context.holder)"
        return RunTakeover.newHolder(in: run.run.id, after: holder, lock: lock, stored: stored)
    }

    /// The commands to suggest to the user.
    var commands: SuggestedCommands {
        let location = JournalLocation(stateFolder: request.stateFolder)
        return SuggestedCommands(locationOptions: location.arguments, origin: origin, folder: origin.folder)
    }

    /// Returns a message that names the cordoned nodes, and how to resume or abort the run.
    func nextStepsMessage(cordoned: [String]) -> String {
        "\(cordonedMessage(cordoned)); continue with `\(commands.resume)`, or abort with `\(commands.abort)`"
    }

    func cordonedMessage(_ cordoned: [String]) -> String {
        let names = cordoned.joined(separator: ", ")
        return cordoned.isEmpty ? "no nodes are left cordoned" : "still cordoned by this run: \(names)"
    }
}
