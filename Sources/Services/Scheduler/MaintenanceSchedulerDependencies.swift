package import ClusterModel
package import Config
package import Execution
package import PlanModel
package import Rollout

/// One entry of the `maintenance` list in the settings, with the schedule of its maintenance windows.
package struct ScheduledMaintenance: Hashable, Sendable {
    /// The settings of this maintenance. If they define no maintenance windows, `entry.windows` is filled from the
    /// top-level `windows` setting.
    package var entry: ScheduledMaintenanceSettings
    package var schedule: MaintenanceWindowSchedule
    /// The serial number of the signed instruction that set up this maintenance. Nil if it comes from the settings
    /// file.
    package var orderSerial: Int?
    package var approval: RunApproval?

    package init(_ entry: ScheduledMaintenanceSettings, _ schedule: MaintenanceWindowSchedule, orderSerial: Int? = nil)
    {
        (self.entry, self.schedule, self.orderSerial) = (entry, schedule, orderSerial)
    }

    /// How far into the past the schedule can compute maintenance windows correctly, including changes of daylight
    /// saving time.
    static let lookback: Duration = .seconds(360 * 86_400)

    /// Computes the schedule of maintenance windows from the entry's settings.
    ///
    /// - Throws: `UserError` for an unknown time zone.
    init(_ entry: ScheduledMaintenanceSettings, orderSerial: Int? = nil, at now: Instant) throws {
        self.init(
            entry,
            try MaintenanceWindowSchedule(entry.windows, freezes: entry.freezes, from: now + (.zero - Self.lookback)),
            orderSerial: orderSerial
        )
    }

    var name: String { entry.name }

    /// True if the settings and `orderSerial` are equal. Ignores `schedule`, because its value depends on when it was
    /// computed.
    func isSame(as other: ScheduledMaintenance) -> Bool { entry == other.entry && orderSerial == other.orderSerial }

    /// Returns the date of `moment` if the `skip` setting forbids maintenance on that date.
    func skippedDay(at moment: Instant) -> String? {
        entry.skippedDays.isEmpty ? nil : entry.skippedDays.intersection([schedule.day(of: moment)]).first
    }
}

/// A summary of the plan for a scheduled maintenance.
package struct MaintenancePlanSummary: Hashable, Sendable {
    package var nodes: [String]
    /// The findings that keep nodes from being drained, each as a text with advice on how to solve it.
    package var blockingFindings: [LocalizableMessage]
    /// The nodes that cannot be drained because of `blockingFindings`.
    package var blockedNodes: [String] = []
    /// The nodes that need no maintenance.
    package var upToDate: [String] = []
    /// True if the plan is empty because the SSH checks could not run. Planning again might succeed.
    package var isUnknown = false
    /// True if some nodes need a second plan afterwards, such as the node of Evenkeel's own pod.
    package var hasMoreParts = false
    /// True if the playbook's `needed` script decided which nodes need maintenance.
    package var usesNeededScript = false
    /// The digest of the playbook and its inputs.
    package var playbookDigest: String?

    package init(nodes: [String], blockingFindings: [LocalizableMessage]) {
        (self.nodes, self.blockingFindings) = (nodes, blockingFindings)
    }
}

/// The entries are not valid any more, for example because their signatures no longer count. Reading them again is useless.
package protocol WithdrawnEntriesError: Error {}

/// Delivers notifications to hooks (webhooks or commands from the settings). Each hook is identified by a key that
/// stays the same across restarts.
package protocol HookNotificationSender: Sendable {
    /// The keys of the hooks that listen for this event.
    func hooks(for event: String) -> [String]
    /// Sends one notification to one hook (a webhook or a command).
    ///
    /// - Returns: true if the hook accepted the notification.
    func deliver(_ notice: PendingHookNotification, to hook: String) async -> Bool
    /// Writes a line to the log of the long-running Evenkeel process.
    func log(_ text: String)
}

/// The operations that ``MaintenanceScheduler`` uses for all its input and output. No result is cached: each call reads
/// the current data.
package protocol MaintenanceSchedulerDependencies: HookNotificationSender {
    /// Reads the scheduled maintenances from the settings file. `evenkeel agent` reads them from a validly signed
    /// instruction instead.
    func entries() async throws -> [ScheduledMaintenance]
    func loadRecord() async throws -> UnattendedMaintenanceState
    /// Stores the scheduler's state. The scheduler also calls this at the end of each poll, so a failed write is
    /// retried.
    func save(_ record: UnattendedMaintenanceState) async throws
    /// Records the time of the scheduler's latest poll, to show that the scheduler is alive.
    func recordPoll(at now: Instant)
    /// How far the system clock has been changed since this process started.
    var clockShift: Duration { get }

    /// Returns a summary of the cluster's last run.
    func lastRun() async throws -> UnattendedRunSummary?
    /// True if the run's playbook and inputs still match the current settings of the scheduled maintenance `entry`.
    func isCurrent(_ run: UnattendedRunSummary, for entry: ScheduledMaintenance) async throws -> Bool
    /// The name of the user who has requested a pause with `evenkeel pause`. Nil if no request is pending.
    var pauseRequest: String? { get }
    func clearPauseRequest() throws

    /// Makes a plan for the nodes that need the maintenance, without those that an earlier run has finished.
    func plan(_ entry: ScheduledMaintenance, excluding finishedNodes: [String]) async throws -> MaintenancePlanSummary
    /// Asks the nodes which updates they would get now. Nil if none has listed them.
    func pendingUpdates(of entry: ScheduledMaintenance) async throws -> PlannedUpdates?
    /// Runs the latest plan in a child process, and waits for its exit.
    ///
    /// Cancellation stops the run safely. The journal then shows that the scheduler stopped it. After an error,
    /// `lastRun` shows whether the run had started.
    func run(_ entry: ScheduledMaintenance) async throws
    /// Resumes the last run, and otherwise behaves like `run`.
    ///
    /// - Parameters:
    ///   - entry: nil if the run's scheduled maintenance no longer exists.
    ///   - startsWaves: if false, only finishes the nodes that are out of service.
    func resume(_ run: UnattendedRunSummary, of entry: ScheduledMaintenance?, startsWaves: Bool) async throws
    /// Asks a run that has outlived an earlier scheduler to stop safely. Does not wait, and is safe to repeat.
    ///
    /// - Returns: false if the run is stopping already, or is executed on another computer.
    func stop(_ run: UnattendedRunSummary) async throws -> Bool
    /// Aborts a stopped run that has no node out of service.
    func discard(_ run: UnattendedRunSummary) async throws
}
