import Availability
import ClusterModel
import Config
import Execution
import Foundation
package import Operations
import Planning
import Reporting
import Support

/// Calls the operations for `evenkeel maintain` and `evenkeel agent`, in their own process.
package struct UnattendedOperations: Sendable {
    let access: any ClusterAccess
    private let context: OperationContext
    private let stateFolder: String

    private static let reportedTime: Duration = .seconds(30 * 86_400)

    package init(on access: any ClusterAccess, in context: OperationContext, stateFolder: String) {
        (self.access, self.context, self.stateFolder) = (access, context, stateFolder)
    }

    /// - Parameter runOptions: the command-line options that reach the cluster.
    func plan(
        _ goal: PlanGoal,
        _ settings: Settings,
        playbook: ChosenPlaybook,
        runOptions: [String]
    ) async throws -> PlanFileContent {
        let policy = try MaintenancePolicy(settings.policy, file: access.settingsFileName)
        var operation = PlanOperation(goal, settings, policy: policy, playbook: playbook)
        (operation.onlyNeeded, operation.runOptions) = (playbook.neededScript != nil, runOptions)
        return try await operation.run(on: access, in: context).document
    }

    /// Nil if the cluster cannot be checked.
    func diagnose(_ settings: () throws -> Settings) async throws -> ClusterDiagnosis? {
        try await loggingFailure {
            try await DiagnoseOperation(settings(), checksMachines: false).run(on: access, in: context)
        }
    }

    /// The status of the last run. Nil if none is recorded, or if it cannot be read.
    func status() async throws -> RunStatusReport? {
        guard hasFile("journal.sqlite") else { return nil }
        let result = try await loggingFailure { try await StatusOperation(location).run(in: context) }
        return if case .run(let status) = result { status.report } else { nil }
    }

    /// The report of the last 30 days. Nil if nothing is recorded, or if it cannot be read.
    func recentAvailability() async throws -> AvailabilityReport? {
        guard hasFile("journal.sqlite") || hasFile("observations.sqlite") else { return nil }
        let now = context.time.now
        let period = ReportPeriod(
            TimeRange(from: now + (.zero - Self.reportedTime), to: now),
            name: "last 30d",
            zone: .current
        )
        return try await loggingFailure {
            try await PeriodReportOperation(location, location.settings(), period: period, zone: .current).run(
                in: context
            )
        }
    }

    private var location: JournalLocation {
        JournalLocation(stateFolder: stateFolder, settingsPath: access.settingsPath)
    }

    private func hasFile(_ name: String) -> Bool { FileManager.default.fileExists(atPath: "\(stateFolder)/\(name)") }

    /// The agent must keep reporting if one part of its report fails. So only a cancellation is thrown.
    private func loggingFailure<Value>(_ work: () async throws -> Value) async throws -> Value? {
        do { return try await work() } catch {
            try Task.checkCancellation()
            context.note("\(error)")
            return nil
        }
    }
}

extension RunStatusReport {
    var marker: RunIDAndStartCount { RunIDAndStartCount(run: run, sessionCount: sessions.count) }
}
