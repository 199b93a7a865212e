package import BackendAPI
package import ClusterModel
import Config
package import Execution
import PlanModel
import Rollout
package import Storage
import Support

/// The environment of a run: the backend, a snapshot of the cluster, and the journal.
package struct RunBackendAndJournal {
    package let backend: any ClusterBackend
    package private(set) var cluster: Cluster
    /// The name that records and reports use.
    package let clusterName: String
    /// Tells this cluster from others of the same name.
    let clusterIdentity: String
    package let journal: SQLiteJournal
    /// Where the run's journal is stored, as the user specified it.
    private let location: JournalLocation
    private let allowsOperatorSteps: Bool
    private let context: OperationContext

    /// The holder name for Evenkeel's Lease. It identifies the user, this computer and the journal.
    package var holder: String { CurrentUser.holder(journal: journal.file) }

    package var maintenanceFiles: MaintenanceStateFiles {
        MaintenanceStateFiles(in: StateFolder.folder(of: journal.file))
    }

    package init(_ request: RunRequest, _ backend: any ClusterBackend) async throws {
        let name = await ClusterIdentity(of: backend, request.settings)
        let file = try StateFolder.journalPath(state: request.stateFolder, cluster: name)
        if request.action.needsRecord { try StateFolder.require(file) }
        context = request.context
        cluster = try await context.progress.during("reading the cluster") { [wait = request.apiServerWaiter] in
            try await wait.retrying { try await backend.snapshot() }
        }
        try request.settings.checkNodes(against: cluster, file: request.settingsPath)
        if case .execute(let source) = request.action {
            try await Self.requireOwnNodes(source, in: cluster, record: file)
        }
        journal = try SQLiteJournal.open(path: file)
        try StateFolder.claim(file, for: name.identity)
        allowsOperatorSteps = request.settings.allowOperatorSteps
        clusterIdentity = name.identity ?? name.name
        (self.backend, self.clusterName, location) = (
            backend, name.name, JournalLocation(stateFolder: request.stateFolder)
        )
    }

    /// Checks by the node UIDs that the plan belongs to this cluster. Once the run has started, the UIDs may differ: a
    /// playbook can reinstall nodes.
    private static func requireOwnNodes(
        _ source: ParsedPlanWithRawJSON,
        in cluster: Cluster,
        record file: String
    ) async throws {
        do { try source.plan.requireSameCluster(as: cluster) } catch {
            let last = await tryOrLog { try await SQLiteJournal.openForReading(path: file).lastRun() }
            if last?.plan != source.text { throw error }
        }
    }

    /// Moves single pods as the plan says, whatever the settings say now. Reads the cluster again if they differ.
    ///
    /// - Throws: if a new run lacks the permission for a move that the user has asked for. It would otherwise fail after a
    ///   cordon.
    mutating func followStartFirst(of run: NewOrResumedRun, over settings: Settings) async throws {
        guard let moves = backend.startFirstMoves else { return }
        let mode = settings.following(run.plan.policy).policy.startFirst
        if mode != settings.policy.startFirst {
            moves.setStartFirstMode(mode)
            cluster = try await backend.snapshot()
        }
        guard run.isNew else { return }
        let nodes = Set(run.plan.waves.flatMap(\.nodes))
        let pods = cluster.pods.filter { $0.node.map(nodes.contains) == true }
        let fix = "apply docs/rbac-start-first.yaml, which allows Evenkeel to patch and delete pods"
        for pod in pods where pod.isExemptFromBudgets {
            if await !moves.mayMovePods(in: pod.id.namespace) {
                throw UserError(
                    "Evenkeel lacks permission to start a replacement for \(pod.id) before stopping that pod; \(fix)"
                )
            }
        }
        if let pod = pods.first(where: { cluster.startFirstOption(of: $0) == .permission }) {
            context.note(
                "single-replica pods such as \(pod.id) will be down while they are rescheduled; to avoid that, \(fix)"
            )
        }
    }

    /// Selects the run that the command acts on. Call this only while holding the journal's lock.
    package func selectRun(_ action: RunLaunchMode) async throws -> NewOrResumedRun {
        let note: (String) -> Void = { context.notify(.paragraph("evenkeel: \($0)")) }
        try await RunTakeover.releaseLeftoverLease(in: journal, of: backend, holder: holder)
        if let approval = action.approval {
            guard let store = backend.runStateStore else {
                throw UserError("\(backend.orchestratorName) does not support taking over a run from another host")
            }
            try await RunTakeover.importRun(from: store, into: journal, note: note) { plan, state in
                guard let playbook = plan.playbook else { return }
                try LocallyExecutedPlaybookSteps(of: playbook)?.requirePermission(
                    allowsOperatorSteps,
                    from: "the stored run"
                )
                let used = LatestLocalRunRecord(record: state.run, events: state.replayEvents.map(\.event)).inputs
                try approval.require(playbook, usedInputs: used, in: context)
                try await ScriptOverlapCheck(plan: plan, state: state)
                    .requireEndBeforeTakeover(on: backend, in: context)
            }
        }
        var last = try await LatestLocalRunRecord.read(from: journal)
        if let store = backend.runStateStore,
            try await RunTakeover.hasEndedElsewhere(last, from: store, in: journal, note: note)
        {
            last?.hasEndedElsewhere = true
        }
        if let node = action.nodeToUndo { return try await selectRun(last, toUndo: node) }
        guard case .execute(let source) = action else {
            return try NewOrResumedRun(resuming: last, aborts: action.abortsRuns, note: note)
        }
        let commands = SuggestedCommands(location: location, journal: journal.file)
        let choice = try NewOrResumedRun(
            executing: source,
            after: last,
            commands: (commands.resume, commands.abort),
            new: { RunMetadata(of: source, cluster: clusterName, at: context.time.now) },
            note: note
        )
        if choice.isNew {
            try await RunTakeover.requireNoAbandonedRun(in: cluster, backend)
            try await ScriptOverlapCheck.requireEndBeforeNewRun(on: backend, in: context)
        }
        return choice
    }

    /// Selects the last run, if it has halted and the steps of this node can be undone.
    private func selectRun(_ last: LatestLocalRunRecord?, toUndo node: String) async throws -> NewOrResumedRun {
        if let last, last.isOver {
            throw UserError("\(last.record.id) has already ended; `undo` works only on a halted run")
        }
        let choice = try NewOrResumedRun(resuming: last) { _ in }
        // This process holds the lock, and must not count as one that executes the run.
        let history = try await RunHistory.read(choice.record, from: journal, isLast: false)
        guard history.allowsUndo else {
            let commands = SuggestedCommands(location: location, journal: journal.file)
            throw UserError(
                "\(choice.record.id) crashed, but `undo` requires a halted run: resume it with `\(commands.resume)`, "
                    + "or abort it with `\(commands.abort)`"
            )
        }
        if let reason = try history.recordedRunWithUndoScripts().reasonNotToUndo(node) {
            throw UserError("cannot undo the changes on \(node): \(reason)")
        }
        return choice
    }
}
