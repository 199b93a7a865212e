package import ClusterModel
package import Config
package import Execution
package import Planning
import Support

/// The cluster's last run, with what ``ProgramMaintenance`` needs to continue it.
package struct RecordedRun: Sendable {
    package var summary: RunSummary
    package var playbook: AttachedPlaybook?
    /// The text of its plan file.
    package var plan: String
    /// This machine's journal has its latest state. If not, it must be taken over from the cluster's copy.
    package var isLocal: Bool

    package init(summary: RunSummary, playbook: AttachedPlaybook?, plan: String, isLocal: Bool) {
        (self.summary, self.playbook, self.plan, self.isLocal) = (summary, playbook, plan, isLocal)
    }
}

/// What unattended maintenance needs of its site, for `evenkeel maintain` and the agent alike.
package protocol ScheduledMaintenanceContext: HookNotificationSender {
    /// Reads the settings file anew.
    func settings() throws -> Settings
    /// See ``Planning/AttachedPlaybook/digest``.
    func digest(of playbook: AttachedPlaybook) -> String
    func lastRun() async throws -> RecordedRun?
    /// Reads a record from the state folder. A new pod reads it from the cluster.
    ///
    /// - Parameter name: that of its file in ``Execution/MaintenanceFiles/folder``.
    func record(named name: String) async throws -> String?
    /// Writes a record to the state folder, and in a pod to the cluster too.
    func store(_ text: String, named name: String) async throws
}

extension Settings {
    /// Each entry with its own windows, or else with those of these settings.
    ///
    /// - Parameters:
    ///   - source: where the entries stand, for people.
    ///   - now: around which the clocks of the windows' zones are known.
    /// - Throws: ``Ports/Objection`` for an entry without a window.
    package func schedule(
        _ entries: [ScheduledMaintenanceSettings],
        of source: String,
        order: Int? = nil,
        from now: Instant
    ) throws -> [ScheduledMaintenance] {
        try entries.map { entry in
            var entry = entry
            if entry.windows.isEmpty { entry.windows = windows }
            if entry.windows.isEmpty {
                throw UserError("\(source): maintenance \(entry.name): name a window", isUsage: true)
            }
            return try ScheduledMaintenance(entry, order: order, at: now)
        }
    }
}
