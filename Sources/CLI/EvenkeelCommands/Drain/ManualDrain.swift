import BackendAPI
import ClusterModel
import Config
import Execution
import Monitoring
import NodeAccess
import Operations
import PlanModel
import Planning
import Reporting
import Rollout
import Storage
import Support

/// Drains one node without a plan, for `evenkeel drain`.
struct ManualDrain: Sendable {
    /// The outcome of a manual drain.
    enum Outcome: Sendable {
        case drained(DrainResult)
        /// A problem prevents the drain, and nothing was changed. The value describes the problem.
        case blocked(DrainForecast)
    }

    private let node: String
    private let policy: MaintenancePolicy
    private let timeouts: TimeoutSettings
    private let timeout: Duration
    private let reason: String?

    /// - Parameter timeout: nil to use the drain timeout from the settings.
    init(of node: String, _ policy: MaintenancePolicy, _ timeouts: TimeoutSettings, timeout: Duration?, reason: String?)
    {
        (self.node, self.policy, self.timeouts, self.reason) = (node, policy, timeouts, reason)
        self.timeout = timeout ?? timeouts.drain
    }

    /// Predicts what the drain would do with each pod.
    func forecast(on cluster: Cluster) throws -> DrainForecast {
        DrainForecast(try plan(on: cluster), for: node, in: cluster)
    }

    private func plan(on cluster: Cluster) throws -> Plan {
        try NodeNameValidator.check(node, option: "drain", in: cluster)
        var request = PlanRequest(purpose: .replace(node: node, with: nil), awaitsUncordon: true)
        request.reason = reason
        var estimates = WaveDurationEstimates()
        estimates.drainTimeout = max(estimates.drainTimeout, timeout.seconds)
        let planner = Planner(
            cluster: cluster.uncordoning(node),
            policy: policy,
            request: request,
            createdAt: MonotonicWallClock().now,
            estimates: estimates
        )
        return planner.plan()
    }

    /// Drains the node, and records the drain in a journal.
    ///
    /// - Parameter state: the folder of that journal; nil for the cluster's default folder.
    /// - Throws: ``CommandError`` with an exit code if the drain halted or was interrupted.
    func run(
        on backend: any ClusterBackend,
        _ settings: Settings,
        _ commands: ManualNodeCommands,
        state: String?,
        _ verbosity: Verbosity
    ) async throws -> Outcome {
        let progressNotice = OperationContext.terminal.progress
        let cluster = try await progressNotice.during("reading the cluster") { try await backend.snapshot() }
        let plan = try plan(on: cluster)
        if plan.obstacles.contains(where: { !$0.rule.isTemporary }) {
            return .blocked(DrainForecast(plan, for: node, in: cluster))
        }
        let name = await ClusterIdentity(of: backend, settings)
        let journal = try SQLiteJournal.open(drains: state, of: name)
        let record = try RunMetadata(
            drainOf: node,
            plan,
            cluster: name.name,
            by: CurrentUser.name,
            process: CurrentUser.processID,
            at: MonotonicWallClock().now
        )
        try await execute(plan, as: record, on: backend, in: cluster, journal, settings, commands, verbosity)
        await backend.tryToShow(reason, on: node)
        let events = try await journal.events(of: record.id)
        return .drained(DrainResult(node, events, since: record.startedAt, in: cluster.wording))
    }

    private func execute(
        _ plan: Plan,
        as record: RunMetadata,
        on backend: any ClusterBackend,
        in cluster: Cluster,
        _ journal: SQLiteJournal,
        _ settings: Settings,
        _ commands: ManualNodeCommands,
        _ verbosity: Verbosity
    ) async throws {
        let wasCordoned = cluster.node(node)?.unschedulable == true
        let progress = RunProgressDisplay.forTerminal(verbosity)
        let drain = NodeDrain(
            node,
            plan,
            as: record,
            timeout: timeout,
            podTimeout: timeouts.pod,
            podsAtOnce: settings.policy.maxConcurrentEvictions
        )
        let notices = MaintenanceEventPublisher(
            of: record.id,
            by: backend.eventRecorder,
            setsConditions: settings.kubernetes.nodeConditions,
            time: MonotonicWallClock()
        )
        let run = drain.makeExecutor(
            on: backend,
            journal: journal,
            time: MonotonicWallClock(),
            checks: Self.checks(for: plan, in: cluster, on: backend, settings) { progress.note("evenkeel: \($0)") },
            wasCordoned: wasCordoned,
            commands: commands.settings,
            for: commands.target(of: cluster.node(node)),
            shell: commands.shell(lockFolders: StateFolder.scriptLockFolders(beside: journal.file, earlier: [])),
            report: { update in
                notices.handle(update)
                if !update.isIrrelevantForDrain { progress.report(update) }
            }
        )
        let causes = OutageCauseRecorder(
            path: HealthObservationDatabase.path(beside: journal.file),
            heartbeats: backend.nodeHeartbeats
        ) { progress.note($0) }
        await run.forwardClusterEvents { causes.handle($0, at: $1) }
        let ending = try await progress.during {
            try await causes.during {
                try await notices.during {
                    try await RunSignalHandler.run(run, SuggestedCommands()) { progress.note($0) }
                }
            }
        }
        guard case .halted(let reason) = ending.conclusion else { return }
        // The drain did not finish. Explain in the error why evicted pods are still on the node.
        let why = (["\(reason)"] + (try await backend.evictionDelays(on: node))).joined(separator: "; ")
        throw CommandError(
            "drain did not complete: \(why); \(await cordonStatusText(run, wasCordoned))",
            code: ending.isInterrupted ? .interrupted : .halted
        )
    }

    private static func checks(
        for plan: Plan,
        in cluster: Cluster,
        on backend: any ClusterBackend,
        _ settings: Settings,
        note: @escaping @Sendable (String) -> Void
    ) -> RunChecks {
        let images = backend.pullPods.map { pods in
            let puller = NodeImagePuller(pods: settings.policy.pullImages ? pods : nil, time: MonotonicWallClock())
            return ImagePullQueue(for: plan, in: cluster, by: puller, note: note)
        }
        let unchanged = "a drain neither changes the machine nor returns the node to service"
        return RunChecks(
            liveness: .on { try await backend.confirmLiveState() },
            gates: .off(because: "gates do not apply to manual drains"),
            quorum: .off(because: "a drain does not stop any etcd member"),
            images: .init(images, orOffBecause: "the orchestrator cannot pre-pull images"),
            switchOver: .init(settings.switchOver?.switchOver, orOffBecause: "none is configured"),
            probePods: .off(because: unchanged),
            podNetwork: .off(because: unchanged),
            connections: .unsupported,
            machines: .off(because: unchanged),
            inPlace: .off(because: unchanged),
            services: .off(because: unchanged)
        )
    }

    private func cordonStatusText(_ run: RunExecutor, _ wasCordoned: Bool) async -> String {
        if wasCordoned { return "\(node) was already cordoned, and stays cordoned" }
        let isCordoned = await run.cordonedNodes.contains(node)
        return isCordoned
            ? "\(node) is still cordoned (to return it to service, run `evenkeel uncordon \(node)`)"
            : "\(node) is uncordoned"
    }
}

extension ClusterBackend {
    /// The node is drained already, so a failure is only a warning.
    func tryToShow(_ reason: String?, on node: String) async {
        guard let reason else { return }
        do { try await showDrainReason(reason, on: node) } catch {
            Console.printNote("evenkeel: warning: cannot annotate \(node) with the drain reason: \(error)")
        }
    }
}

extension SQLiteJournal {
    /// Opens the journal of manual drains.
    ///
    /// - Parameter state: the folder from `--state-dir`.
    static func open(drains state: String?, of cluster: ClusterIdentity) throws -> SQLiteJournal {
        let file = try StateFolder.manualDrainJournalPath(state: state, cluster: cluster)
        let journal = try SQLiteJournal.open(path: file)
        try StateFolder.claim(file, for: cluster.identity)
        return journal
    }
}

extension RunProgressUpdate {
    /// True for progress updates that only matter in a run with a plan. A manual drain hides them.
    fileprivate var isIrrelevantForDrain: Bool {
        switch self {
        case .event(.verified, _), .event(.retired, _), .event(.waveFinished, _), .event(.finished, _): true
        default: false
        }
    }
}

extension Finding.Rule {
    /// True if a problem of this kind might go away by itself, such as a PDB that allows no eviction at the moment.
    fileprivate var isTemporary: Bool {
        [.exhaustedBudget, .unhealthyPods, .uncountedBudget, .brokenPod].contains(self)
    }
}
