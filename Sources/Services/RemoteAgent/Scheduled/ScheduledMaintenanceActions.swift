package import ClusterModel
package import Config
package import Execution
package import Rollout

/// An entry under `maintenance`, with the windows that hold for it.
package struct ScheduledMaintenance: Hashable, Sendable {
    /// Its `windows` are the site's where it has none of its own.
    package var entry: ScheduledMaintenanceSettings
    package var schedule: WindowSchedule
    /// The serial number of the standing order that has it; nil for an entry of the settings file.
    package var order: Int?

    package init(_ entry: ScheduledMaintenanceSettings, _ schedule: WindowSchedule, order: Int? = nil) {
        (self.entry, self.schedule, self.order) = (entry, schedule, order)
    }

    /// So far back the windows are right, also across a change of summer time.
    static let lookback: Duration = .seconds(360 * 86_400)

    /// - Throws: ``Ports/Objection`` for an unknown time zone.
    init(_ entry: ScheduledMaintenanceSettings, order: Int? = nil, at now: Instant) throws {
        self.init(entry, try WindowSchedule(entry.windows, from: now + (.zero - Self.lookback)), order: order)
    }

    var name: String { entry.name }

    /// The schedules are not compared, as they depend on when they were made.
    func isSame(as other: ScheduledMaintenance) -> Bool { entry == other.entry && order == other.order }

    /// The day of the moment, if it is in `skip`.
    func skippedDay(at moment: Instant) -> String? {
        entry.skippedDays.isEmpty ? nil : entry.skippedDays.intersection([schedule.day(of: moment)]).first
    }
}

/// What a plan would do now.
package struct MaintenancePlanSummary: Hashable, Sendable {
    package var nodes: [String]
    /// What keeps nodes in service, each with its fix.
    package var obstacles: [String]
    /// The nodes that these obstacles keep in service.
    package var blockedNodes: [String] = []
    /// The nodes that need nothing.
    package var upToDate: [String] = []
    /// No machine has answered, so nothing is known. Another try may succeed.
    package var isUnknown = false
    /// Other nodes are left for a plan of their own, after this one.
    package var hasMoreParts = false
    /// The playbook has `needed`, so the plan has only the nodes that say that they need it.
    package var usesNeededScript = false

    package init(nodes: [String], obstacles: [String]) { (self.nodes, self.obstacles) = (nodes, obstacles) }
}

/// Brings notices to hooks. Each hook has a key that stays the same from one process to the next.
package protocol HookNotificationSender: Sendable {
    /// The keys of the hooks that listen for this event.
    func hooks(for event: String) -> [String]
    /// - Returns: whether the hook has taken the notice.
    func deliver(_ notice: PendingHookNotification, to hook: String) async -> Bool
    /// Writes a line to the service's log.
    func log(_ text: String)
}

/// All that ``StandingMaintenance`` needs of the world. Nothing is cached: each call reads anew.
package protocol ScheduledMaintenanceActions: HookNotificationSender {
    /// The entries of the settings, or of the standing order if enough people who may sign now have signed it.
    func entries() async throws -> [ScheduledMaintenance]
    func loadRecord() async throws -> MaintenanceRecord
    /// Is called at the end of each look too, so the tool may repeat a write that has failed.
    func save(_ record: MaintenanceRecord) async throws
    /// Shows that the service is alive.
    func recordPoll(at now: Instant)
    /// How far the machine's clock has been set since this process began.
    var clockShift: Duration { get }

    /// The cluster's last run. For a run of an older release, `terms` names the entry whose plan it has.
    func lastRun() async throws -> RunSummary?
    /// Whether the last run has the playbook and the inputs that the entry has now.
    func isCurrent(_ run: RunSummary, for entry: ScheduledMaintenance) async throws -> Bool
    /// Who has run `evenkeel pause` since the request was last cleared.
    var pauseRequest: String? { get }
    func clearPauseRequest() throws

    /// Plans for the nodes that need the maintenance.
    ///
    /// - Parameter served: nodes that have had their turn.
    func plan(_ entry: ScheduledMaintenance, excluding finishedNodes: [String]) async throws -> MaintenancePlanSummary
    /// Carries out what was planned last, and returns when its process has ended. Cancelling it stops the run safely, in
    /// the name of the service.
    ///
    /// - Throws: why the process has failed. The run's own record says whether it had begun.
    func run(_ entry: ScheduledMaintenance) async throws
    /// Continues the last run in the same way.
    ///
    /// - Parameters:
    ///   - entry: nil where the entry is gone.
    ///   - startsWaves: false only finishes the nodes that are out of service.
    func resume(_ run: RunSummary, of entry: ScheduledMaintenance?, startsWaves: Bool) async throws
    /// Gives up a stopped run that keeps no node out of service.
    func discard(_ run: RunSummary) async throws
}
