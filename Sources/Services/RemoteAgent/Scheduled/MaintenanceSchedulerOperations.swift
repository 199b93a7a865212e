package import ClusterModel
package import Config
package import Execution
package import Rollout

/// One entry of the `maintenance` list in the settings, with the schedule of its maintenance windows.
package struct ScheduledMaintenance: Hashable, Sendable {
    /// The settings of this maintenance. If they define no maintenance windows, `entry.windows` is filled from the
    /// top-level `windows` setting.
    package var entry: ScheduledMaintenanceSettings
    package var schedule: MaintenanceWindowSchedule
    /// The serial number of the order that has set up this maintenance. An order is a signed instruction for the agent.
    /// Nil if the maintenance comes from the settings file.
    package var order: Int?

    package init(_ entry: ScheduledMaintenanceSettings, _ schedule: MaintenanceWindowSchedule, order: Int? = nil) {
        (self.entry, self.schedule, self.order) = (entry, schedule, order)
    }

    /// How far into the past the schedule can compute maintenance windows correctly, including changes of daylight
    /// saving time.
    static let lookback: Duration = .seconds(360 * 86_400)

    /// Computes the schedule of maintenance windows from the entry's settings.
    ///
    /// - Throws: `UserError` for an unknown time zone.
    init(_ entry: ScheduledMaintenanceSettings, order: Int? = nil, at now: Instant) throws {
        self.init(
            entry,
            try MaintenanceWindowSchedule(entry.windows, from: now + (.zero - Self.lookback)),
            order: order
        )
    }

    var name: String { entry.name }

    /// True if both scheduled maintenances have the same settings, and come from the same signed instruction (`order`),
    /// if any. The property `schedule` is not compared, because its value depends on the time of its computation.
    func isSame(as other: ScheduledMaintenance) -> Bool { entry == other.entry && order == other.order }

    /// Returns the date of `moment` if maintenance is forbidden on that date. The `skip` setting lists such dates.
    /// Otherwise nil.
    func skippedDay(at moment: Instant) -> String? {
        entry.skippedDays.isEmpty ? nil : entry.skippedDays.intersection([schedule.day(of: moment)]).first
    }
}

/// A summary of the plan for a scheduled maintenance.
package struct MaintenancePlanSummary: Hashable, Sendable {
    package var nodes: [String]
    /// The findings that keep nodes from being drained, each as a text with advice on how to solve it.
    package var obstacles: [String]
    /// The nodes that cannot be drained because of the findings in `obstacles`.
    package var blockedNodes: [String] = []
    /// The nodes that need no maintenance.
    package var upToDate: [String] = []
    /// True if the plan is empty and checks over SSH could not run, so the state of the nodes is unknown. Planning
    /// again may succeed.
    package var isUnknown = false
    /// True if some nodes are left out of this plan, and need a second plan afterwards. An example is the node of
    /// Evenkeel's own pod.
    package var hasMoreParts = false
    /// True if the playbook has a `needed` script, which checks whether a node needs maintenance. The plan then
    /// contains only the nodes that need it.
    package var usesNeededScript = false

    package init(nodes: [String], obstacles: [String]) { (self.nodes, self.obstacles) = (nodes, obstacles) }
}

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
package protocol MaintenanceSchedulerOperations: HookNotificationSender {
    /// Reads the scheduled maintenances. They normally come from the settings file. `evenkeel agent` reads them from a
    /// signed instruction (an order) instead, but only while the order has enough valid signatures.
    func entries() async throws -> [ScheduledMaintenance]
    func loadRecord() async throws -> UnattendedMaintenanceState
    /// Stores the scheduler's state. The scheduler also calls this at the end of each poll, so a failed write is
    /// retried.
    func save(_ record: UnattendedMaintenanceState) async throws
    /// Records the time of the scheduler's latest poll, to show that the scheduler is alive.
    func recordPoll(at now: Instant)
    /// How far the system clock has been changed since this process started.
    var clockShift: Duration { get }

    /// Returns a summary of the cluster's last run. Older Evenkeel versions did not record which scheduled maintenance
    /// started a run. For such a run, the run's plan is compared with the saved plan of each maintenance.
    func lastRun() async throws -> UnattendedRunSummary?
    /// True if the run's playbook and inputs still match the current settings of the scheduled maintenance `entry`.
    func isCurrent(_ run: UnattendedRunSummary, for entry: ScheduledMaintenance) async throws -> Bool
    /// The name of the user who has requested a pause with `evenkeel pause`. Nil if no request is pending.
    var pauseRequest: String? { get }
    func clearPauseRequest() throws

    /// Makes a plan for the nodes that need the maintenance.
    ///
    /// - Parameter finishedNodes: the nodes to leave out, because an earlier run has already handled them.
    func plan(_ entry: ScheduledMaintenance, excluding finishedNodes: [String]) async throws -> MaintenancePlanSummary
    /// Runs the latest plan from the method `plan`, and returns when the run's process has exited. Cancelling the task
    /// stops the run safely. The run then records that the scheduler has stopped it, and not a user.
    ///
    /// - Throws: the failure of the process. Use `lastRun` to find out whether the run had started.
    func run(_ entry: ScheduledMaintenance) async throws
    /// Resumes the last run. Returns, throws and handles cancellation like `run`.
    ///
    /// - Parameters:
    ///   - entry: the scheduled maintenance that started the run. Nil if it no longer exists.
    ///   - startsWaves: if false, the run starts no new wave, and only finishes the nodes that are out of service.
    func resume(_ run: UnattendedRunSummary, of entry: ScheduledMaintenance?, startsWaves: Bool) async throws
    /// Aborts a stopped run that has no node out of service.
    func discard(_ run: UnattendedRunSummary) async throws
}
