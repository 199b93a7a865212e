package import ClusterModel
package import Config
package import Execution
package import PlanModel
import Support

/// The cluster's last run, with the data that ``ScheduledMaintenanceSubprocessRunner`` needs to resume it.
package struct LastRunResumeData: Sendable {
    package var summary: UnattendedRunSummary
    package var playbook: PlaybookStoredInPlan?
    /// The text of the run's plan file.
    package var planText: String
    /// True if this computer's journal has the run's latest state. Otherwise the run is resumed from the copy in the
    /// cluster.
    package var isLocal: Bool

    package init(summary: UnattendedRunSummary, playbook: PlaybookStoredInPlan?, planText: String, isLocal: Bool) {
        (self.summary, self.playbook, self.planText, self.isLocal) = (summary, playbook, planText, isLocal)
    }
}

/// Provides the settings, the saved state and the notification hooks that scheduled maintenance needs. Used by both
/// `evenkeel maintain` and `evenkeel agent`.
package protocol ScheduledMaintenanceDataStore: HookNotificationSender {
    /// Reads the settings file again.
    func settings() throws -> Settings
    var operations: UnattendedOperations { get }
    func lastRun() async throws -> LastRunResumeData?
    /// Reads a file from ``Execution/MaintenanceStateFiles/folder``. If Evenkeel's own pod is new, reads the copy
    /// stored in the cluster instead.
    func readStateFile(named name: String) async throws -> String?
    /// Writes a state file of the scheduler to the state folder. If Evenkeel runs in a pod, also stores a copy in the
    /// cluster.
    func writeStateFile(_ text: String, named name: String) async throws
}

extension Settings {
    /// Computes the schedule of each maintenance entry. An entry without its own windows uses the top-level `windows`
    /// setting.
    ///
    /// - Parameter source: where the entries come from, for error messages.
    /// - Throws: `UserError` for an entry without any window.
    package func schedule(
        _ entries: [ScheduledMaintenanceSettings],
        of source: String,
        order: Int? = nil,
        from now: Instant
    ) throws -> [ScheduledMaintenance] {
        try entries.map { entry in
            var entry = entry
            entry.freezes = freezes
            if entry.windows.isEmpty { entry.windows = windows }
            if entry.windows.isEmpty {
                throw UserError(
                    "\(source): `maintenance` entry \(entry.name) has no window; specify one",
                    isUsageError: true
                )
            }
            return try ScheduledMaintenance(entry, orderSerial: order, at: now)
        }
    }
}
