import Availability
import BackendAPI
package import ClusterModel
package import Config
import Execution
import Foundation
import Monitoring
package import Operations
import PlanModel
package import Reporting
import Rollout
import Support

/// Calls the operations for `evenkeel maintain` and `evenkeel agent`, in their own process.
package struct UnattendedOperations: Sendable {
    package let access: any ClusterAccess
    package let context: OperationContext
    package let stateFolder: String

    package init(on access: any ClusterAccess, in context: OperationContext, stateFolder: String) {
        (self.access, self.context, self.stateFolder) = (access, context, stateFolder)
    }

    /// - Parameter runOptions: the command-line options that reach the cluster.
    func plan(
        _ goal: PlanGoal,
        _ settings: Settings,
        playbook: ChosenPlaybook,
        checksMachines: Bool = false,
        runOptions: [String]
    ) async throws -> PlanFileContent {
        let policy = try MaintenancePolicy(settings.policy, file: access.settingsFileName)
        var operation = PlanOperation(goal, settings, policy: policy, playbook: playbook)
        (operation.onlyNeeded, operation.runOptions) = (playbook.hasNeededScript, runOptions)
        operation.usesSSH = checksMachines && playbook.playbook.needsSSH
        return try await operation.run(on: access, in: context).document
    }

    /// Nil if the cluster cannot be read.
    package func cluster(_ settings: () throws -> Settings) async throws -> Cluster? {
        try await loggingFailure { try await access.withBackend(settings()) { try await $0.snapshot() } }
    }

    /// See ``RunHistory/runs(ofPlan:withLater:in:)``. Nil if the journal cannot be read.
    package func runs(ofPlan digest: String, withLater: Bool) async throws -> [RunHistory]? {
        guard hasFile("journal.sqlite") else { return nil }
        return try await loggingFailure {
            try await RunHistory.runs(ofPlan: digest, withLater: withLater, in: "\(stateFolder)/journal.sqlite")
        }
    }

    package var isMeasuring: Bool {
        let locks = HealthRecordingLocks(stateFolder: stateFolder)
        return locks.isHeldByAgent || locks.isHeldByWatch
    }

    package func lastMaintenance() async throws -> Instant? {
        guard hasFile("journal.sqlite") else { return nil }
        return try await loggingFailure { try await location.lastMaintenance() }.flatMap(\.self)
    }

    /// Nil if the cluster cannot be checked.
    package func diagnose(_ settings: () throws -> Settings) async throws -> ClusterDiagnosis? {
        try await loggingFailure {
            try await DiagnoseOperation(settings(), checksMachines: false).run(on: access, in: context)
        }
    }

    /// The status of the last run. Nil if none is recorded, or if it cannot be read.
    package func status() async throws -> RunStatusReport? {
        guard hasFile("journal.sqlite") else { return nil }
        let result = try await loggingFailure { try await StatusOperation(location).run(in: context) }
        return if case .run(let status) = result { status.report } else { nil }
    }

    package func report(onLast time: Duration) async throws -> AvailabilityReport? {
        let now = context.time.now
        return try await report(
            on: ReportPeriod(TimeRange(from: now + (.zero - time), to: now), name: "recent", zone: .current)
        )
    }

    /// Nil if nothing is recorded, or if it cannot be read.
    package func report(on period: ReportPeriod, hasEvidence: Bool = false) async throws -> AvailabilityReport? {
        guard hasFile("journal.sqlite") || hasFile("observations.sqlite") else { return nil }
        return try await loggingFailure {
            let settings = try await location.settings()
            var operation = PeriodReportOperation(location, settings, period: period, zone: period.zone)
            operation.hasEvidence = hasEvidence
            operation.prometheus = PrometheusHistoryReader(
                configuredProbes: settings.probes.filter { !$0.isSentByEvenkeel },
                authorities: settings.caFile,
                warn: context.note
            )
            return try await operation.run(in: context)
        }
    }

    private var location: JournalLocation {
        JournalLocation(stateFolder: stateFolder, settingsPath: access.settingsPath)
    }

    package func hasFile(_ name: String) -> Bool { FileManager.default.fileExists(atPath: "\(stateFolder)/\(name)") }

    /// The agent must keep reporting if one part of its report fails. So only a cancellation is thrown.
    package func loggingFailure<Value>(_ work: () async throws -> Value) async throws -> Value? {
        do { return try await work() } catch {
            try Task.checkCancellation()
            context.note("\(error)")
            return nil
        }
    }
}
