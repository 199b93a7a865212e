import Availability
import BackendAPI
import ClusterModel
import Config
import Execution
import Foundation
import Monitoring
package import Operations
import Planning
import Reporting
import Rollout
import Support

/// Calls the operations for `evenkeel maintain` and `evenkeel agent`, in their own process.
package struct UnattendedOperations: Sendable {
    let access: any ClusterAccess
    private let context: OperationContext
    private let stateFolder: String

    /// A recorder saves its data at least once in this time.
    private static let recordingDelay = Duration.seconds(30)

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

    /// Plans a staged order, with the checks of the machines.
    ///
    /// - Parameter tested: the versions that the plan prefers to newer ones.
    func plan(
        _ work: StagedWork,
        _ settings: Settings,
        tested: ChangesByKind?,
        runOptions: [String]
    ) async throws -> (PlanFileContent, ChangesByKind) {
        let playbook = try ChosenPlaybook(work.playbook)
        let policy = try work.policy(from: MaintenancePolicy(settings.policy, file: access.settingsFileName))
        var operation = PlanOperation(try work.goal(), settings, policy: policy, playbook: playbook)
        (operation.usesSSH, operation.onlyNeeded) = (
            playbook.playbook.needsSSH, work.to == nil && playbook.hasNeededScript
        )
        (operation.runOptions, operation.stateFolder) = (runOptions, hasFile("journal.sqlite") ? stateFolder : nil)
        operation.testedChanges = tested
        let (document, cluster) = try await operation.run(on: access, in: context)
        // A site without such a node must not count as proof for the next stage.
        if !document.plan.hasWork, !cluster.nodes.contains(where: { document.plan.request.selector.matches($0.labels) })
        {
            throw WorkOrderRejectedError("no node has the labels of its selector")
        }
        let machines = document.plan.nodes + document.plan.request.machines.map(\.name)
        return (document, PlannedChanges(of: document.plan, in: cluster).byKind(of: machines))
    }

    /// Nil if the cluster cannot be read.
    func cluster(_ settings: () throws -> Settings) async throws -> Cluster? {
        try await loggingFailure { try await access.withBackend(settings()) { try await $0.snapshot() } }
    }

    /// Compares the site with the baseline of a run. Nil if that is not possible.
    ///
    /// - Parameters:
    ///   - digest: the digest of the run's plan. Nil if the site needed no run, so that only its nodes are compared.
    ///   - time: the outages in this time count too, also if they have ended.
    ///   - isRequired: true for a node that must be Ready.
    func losses(
        afterPlan digest: String?,
        _ settings: () throws -> Settings,
        inLast time: Duration?,
        isRequired: (String) -> Bool
    ) async throws -> SiteLosses? {
        guard let cluster = try await cluster(settings) else { return nil }
        var losses = SiteLosses(down: Set(cluster.nodes.filter { !$0.ready }.map(\.name).filter(isRequired)))
        guard let digest else { return losses }
        guard let run = try await runs(ofPlan: digest, withLater: false)?.first,
            let services = try await loggingFailure({
                try await failingServices(of: run, in: cluster, settings(), isRequired)
            })
        else { return nil }
        losses.addWorkloads(of: cluster, after: run)
        losses.degraded.formUnion(services)
        guard isMeasuring else { return losses }
        guard let recorded = try await report(onLast: (time ?? .zero) + Self.recordingDelay) else { return nil }
        let start = run.record.startedAt
        let lastMinutes = ReportPeriod(
            TimeRange(from: start + .seconds(-300), to: start),
            name: "before",
            zone: .current
        )
        let before = recorded.probes.allSatisfy(\.outages.isEmpty) ? nil : try await report(on: lastMinutes)
        losses.addOutages(in: recorded, after: run, before: before, includesEnded: time != nil)
        return losses
    }

    /// Asks the probes and the load balancer's servers of the run's baseline. Throws if one of them has no answer.
    private func failingServices(
        of run: RunHistory,
        in cluster: Cluster,
        _ settings: Settings,
        _ isRequired: (String) -> Bool
    ) async throws -> [String] {
        guard let baseline = run.recorded.baseline?.services else { return [] }
        let balancer = access.loadBalancerSettings(settings)
        let observers = try await ServiceObservers(settings, balancer: balancer, access.ssh(settings), in: cluster)
        var answers: [ServiceObservation: ServiceObservation.Answer] = [:]
        do {
            for observer in observers.all { answers.merge(try await observer.observe()) { $1 } }
        } catch {
            await observers.close()
            throw error
        }
        await observers.close()
        return try baseline.filter { $0.node.map(isRequired) != false }.compactMap { observation in
            switch answers[observation] {
            case .fails: "\(observation.title)"
            case .noData(let reason): throw UserError("\(observation.title) has no answer yet: \(reason)")
            case .works, nil: nil
            }
        }
    }

    /// See ``RunHistory/runs(ofPlan:withLater:in:)``. Nil if the journal cannot be read.
    func runs(ofPlan digest: String, withLater: Bool) async throws -> [RunHistory]? {
        guard hasFile("journal.sqlite") else { return nil }
        return try await loggingFailure {
            try await RunHistory.runs(ofPlan: digest, withLater: withLater, in: "\(stateFolder)/journal.sqlite")
        }
    }

    var isMeasuring: Bool {
        let locks = HealthRecordingLocks(stateFolder: stateFolder)
        return locks.isHeldByAgent || locks.isHeldByWatch
    }

    func lastMaintenance() async throws -> Instant? {
        guard hasFile("journal.sqlite") else { return nil }
        return try await loggingFailure { try await location.lastMaintenance() }.flatMap(\.self)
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

    func report(onLast time: Duration) async throws -> AvailabilityReport? {
        let now = context.time.now
        return try await report(
            on: ReportPeriod(TimeRange(from: now + (.zero - time), to: now), name: "recent", zone: .current)
        )
    }

    /// Nil if nothing is recorded, or if it cannot be read.
    func report(on period: ReportPeriod, hasEvidence: Bool = false) async throws -> AvailabilityReport? {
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
