import BackendAPI
import Config
import Execution
import Operations
import PlanModel
import Rollout
import Scheduler
import Storage
import Support
import Synchronization

/// Connects `evenkeel maintain` to the real settings file, state folder and cluster.
final class MaintainCommandDataStore: ScheduledMaintenanceDataStore {
    private struct MutexProtectedState {
        /// The last settings that could be read. They let Evenkeel send notifications even if the file becomes
        /// unreadable.
        var settings: Settings
        /// The saved state of `evenkeel maintain` as it is in the cluster: the text of each record, by name.
        var recordsInCluster: [String: String] = [:]
        /// The saved state of `evenkeel maintain` as this process last wrote it to disk: the text of each record, by
        /// name.
        var recordsOnDisk: [String: String] = [:]
    }

    let operations: UnattendedOperations
    private let options: ClusterOptions
    private let cluster: ClusterIdentity
    private let folder: String
    private let state: Mutex<MutexProtectedState>

    /// Creates the context for one cluster.
    ///
    /// - Parameter folder: the folder in which runs are recorded.
    init(
        _ options: ClusterOptions,
        _ settings: Settings,
        cluster: ClusterIdentity,
        state folder: String,
        followsOrders: Bool = false
    ) {
        let access = CommandLineClusterAccess(
            options: options,
            caller: followsOrders ? .agent(stateFolder: folder) : .service
        )
        operations = UnattendedOperations(on: access, in: .unattended, stateFolder: folder)
        (self.options, self.cluster, self.folder) = (options, cluster, folder)
        state = Mutex(MutexProtectedState(settings: settings))
    }

    var files: MaintenanceStateFiles { MaintenanceStateFiles(in: folder) }
    private var lastSettings: Settings { state.withLock { $0.settings } }

    func settings() throws -> Settings {
        let settings = try options.settings()
        state.withLock { $0.settings = settings }
        return settings
    }

    // MARK: Notices

    private var hooks: UnattendedMaintenanceNotifier {
        UnattendedMaintenanceNotifier(lastSettings, cluster: cluster.name, time: MonotonicWallClock()) {
            Console.printNote($0)
        }
    }

    func hooks(for event: String) -> [String] { hooks.keys(for: event) }
    func deliver(_ notice: PendingHookNotification, to hook: String) async -> Bool {
        await hooks.deliver(notice, to: hook)
    }
    func log(_ text: String) { Console.printNote("evenkeel: \(text)") }

    // MARK: The last run

    func lastRun() async throws -> LastRunResumeData? {
        let journal = try StateFolder.journalPath(state: folder, cluster: cluster)
        let history = try await RunHistory.last(in: journal)
        let local = history.map {
            LastRunResumeData(summary: $0.summary, playbook: $0.plan.playbook, planText: $0.record.plan, isLocal: true)
        }
        if history?.processID != nil { return local }
        guard EvenkeelSubprocessRunner.isInCluster else { return try await lastRunOutsideCluster(local) }
        return try await options.withBackend(lastSettings) { backend -> LastRunResumeData? in
            guard let copy = try await Self.sharedRunState(in: backend) else { return local }
            let lock = try await backend.lock()
            let isLeased = lock.map { !$0.isExpired && $0.holder.hasPrefix("\(copy.run.id) ") } ?? false
            let remote = try Self.run(of: copy, isActive: isLeased)
            guard let history, history.record.startedAt >= copy.run.startedAt else { return remote }
            if history.record.id != copy.run.id { return local }
            // `copy` is the run's state in the cluster. If this pod wrote it, or an earlier pod with the same volume,
            // prefer the local journal. Evenkeel writes the journal first, so the journal is never older.
            let reader = try SQLiteJournal.openForReading(path: journal)
            defer { tryOrLog { try reader.close() } }
            let owner = try await reader.ownershipID(of: copy.run.id)
            let isOwn =
                owner != nil && owner == copy.ownershipID
                || copy.isWritten(by: "\(copy.run.id) \(CurrentUser.holder(journal: journal))")
            return isOwn && history.summary.sessionCount >= remote.summary.sessionCount ? local : remote
        }
    }

    /// Returns this computer's last run. Another computer might have taken it over and ended it. The run is then marked
    /// as finished or aborted.
    private func lastRunOutsideCluster(_ local: LastRunResumeData?) async throws -> LastRunResumeData? {
        guard var run = local, !run.summary.isOver else { return local }
        let copy = try await options.withBackend(lastSettings) { try await Self.sharedRunState(in: $0) }
        guard let copy, copy.endedRuns.contains(run.summary.id) else { return run }
        let isAborted =
            try copy.run.id == run.summary.id && Self.run(of: copy, isActive: false).summary.state == .aborted
        (run.summary.state, run.summary.stopCause) = (isAborted ? .aborted : .finished, nil)
        return run
    }

    /// Returns the run state that is stored in the cluster. Nil if there is none, or if access is denied.
    private static func sharedRunState(in backend: any ClusterBackend) async throws -> RunStateStoredInCluster? {
        do {
            guard let stored = try await backend.runStateStore?.loadRunState() else { return nil }
            do { return try RunStateStoredInCluster(text: stored.text) } catch {
                DebugLog.dropped(error)
                throw FatalRunError.unreadableCopy
            }
        } catch ClusterAPIError.denied {
            return nil
        }
    }

    private static func run(of copy: RunStateStoredInCluster, isActive: Bool) throws -> LastRunResumeData {
        var history = RunHistory(copy.run, try ParsedPlanWithRawJSON(of: copy.run).plan, hasProcess: isActive)
        history.add(copy.replayEvents)
        let summary = history.summary
        return LastRunResumeData(
            summary: summary,
            playbook: history.plan.playbook,
            planText: copy.run.plan,
            isLocal: false
        )
    }

    // MARK: Records

    func readStateFile(named name: String) async throws -> String? {
        if let data = try UserSpecifiedFileReader.contents(of: "\(files.folder)/\(name)") {
            return String(decoding: data, as: UTF8.self)
        }
        guard EvenkeelSubprocessRunner.isInCluster else { return nil }
        do {
            return try await options.withBackend(lastSettings) {
                try await $0.maintenanceRecords?.maintenanceRecord(named: name)
            }
        } catch ClusterAPIError.denied {
            // Ignore the missing permission to read the run state. Writing it will fail later too, and that error is
            // reported.
            return nil
        }
    }

    func writeStateFile(_ text: String, named name: String) async throws {
        if state.withLock({ $0.recordsOnDisk[name] }) != text {
            try files.write(text, to: "\(files.folder)/\(name)")
            state.withLock { $0.recordsOnDisk[name] = text }
        }
        guard EvenkeelSubprocessRunner.isInCluster, state.withLock({ $0.recordsInCluster[name] }) != text else {
            return
        }
        do {
            try await options.withBackend(lastSettings) {
                try await $0.maintenanceRecords?.storeMaintenanceRecord(text, named: name)
            }
        } catch ClusterAPIError.denied(let reason) {
            if state.withLock({ $0.recordsInCluster.isEmpty }) {
                log(
                    """
                    cannot save the maintenance state in the cluster, so it will be lost if this pod is replaced. \
                    Apply the latest docs/rbac.yaml to grant the missing permission. Details: \(reason)
                    """
                )
            }
        }
        state.withLock { $0.recordsInCluster[name] = text }
    }
}
