package import BackendAPI
import ClusterModel
package import Config
package import Execution
package import PlanModel
import Planning
import Rollout
import Storage
import Support

/// Creates the plan that confirms or rolls back a reversible upgrade (`--trial`). Reuses the playbook and policy of
/// that upgrade.
package struct UpgradeFinalizationOrRollbackPlanner {
    private let kind: EmulatedVersionUpgradePhase.UpgradeAction
    private let context: OperationContext

    /// - Parameter kind: whether to confirm the upgrade or to roll it back.
    package init(kind: EmulatedVersionUpgradePhase.UpgradeAction, in context: OperationContext) {
        (self.kind, self.context) = (kind, context)
    }

    private var option: String { kind == .confirm ? "--finish-upgrade" : "--rollback" }

    /// Creates a plan to confirm or roll back the last `--trial` upgrade.
    ///
    /// - Parameter waivers: more findings that the user accepts. Findings accepted for the `--trial` upgrade stay
    ///   accepted.
    /// - Throws: ``CommandError`` if there is no such upgrade, or a rollback is no longer possible.
    package func plan(
        on backend: any ClusterBackend,
        _ settings: Settings,
        waivers: [Waiver],
        state: String?
    ) async throws -> ParsedPlanWithRawJSON {
        let name = await ClusterIdentity(of: backend, settings)
        let file = try StateFolder.journalPath(state: state, cluster: name)
        try StateFolder.require(file)
        let journal = try SQLiteJournal.open(path: file)
        guard let history = try await lastVersionChange(in: journal), let trial = history.plan.request.trialPhase,
            trial.kind == .trial
        else { throw noTrial() }
        guard history.state == .finished else {
            throw CommandError(
                "\(option): the trial upgrade (\(history.record.id)) has not finished; see `evenkeel status`"
            )
        }
        if try await !journal.wasStartedHere(history.record.id) {
            let source = "the trial upgrade (\(history.record.id)), which was started elsewhere,"
            try LocallyExecutedPlaybookSteps(of: history.plan.playbook)?.requirePermission(
                settings.allowOperatorSteps,
                from: source
            )
        }
        let cluster = try await backend.snapshot()
        var old = history.plan
        old.policy.waivers += waivers.filter { !history.plan.policy.waivers.contains($0) }
        if kind == .confirm {
            old.request.skippedNodes = Set(old.request.skippedNodes + settings.policy.skippedNodes).sorted()
        }
        let plan = try plan(after: trial, old, on: cluster)
        return try ParsedPlanWithRawJSON(text: plan.text(), named: "the plan for \(option)")
    }

    /// Returns the last run that has changed the cluster's version, which should be a trial. A patch does not end a
    /// trial, and neither does an aborted upgrade or rollback.
    private func lastVersionChange(in journal: SQLiteJournal) async throws -> RunHistory? {
        let runs = try await journal.runs()
        for record in runs where try RunReportLoader.plan(of: record).request.installedVersion != nil {
            let history = try await RunHistory.read(record, from: journal, isLast: record.id == runs.first?.id)
            if history.state != .aborted || history.plan.request.trialPhase?.kind == .trial { return history }
        }
        return nil
    }

    /// Throws unless every API server still emulates the old version. Otherwise etcd might hold objects that the old
    /// version cannot handle.
    private func requireEmulation(of version: Version, on cluster: Cluster) throws {
        let others = cluster.effectiveServerVersions.filter { $0.value.minor != version.minor }
        let behaviour = cluster.emulatedVersion
        if others.isEmpty, behaviour?.minor == version.minor { return }
        let who = others.keys.min().map { "the API server on \($0)" } ?? "the API server"
        throw CommandError(
            "--rollback: \(who) no longer emulates \(version), so a rollback may not be safe"
        )
    }

    private func noTrial() -> CommandError {
        CommandError(
            """
            \(option) requires a trial upgrade, but none is in progress: start one with `evenkeel plan upgrade \
            --trial`
            """
        )
    }

    private func plan(after trial: EmulatedVersionUpgradePhase, _ old: Plan, on cluster: Cluster) throws -> Plan {
        if kind == .back { try requireEmulation(of: trial.from, on: cluster) }
        var request = old.request
        if kind == .confirm {
            request.purpose = .upgrade(to: trial.to)
            request.nodeNames = nil
            request.trialPhase = EmulatedVersionUpgradePhase(.confirm, from: trial.from, to: trial.to)
        } else {
            // A control-plane node might have been added or replaced since the trial.
            request.nodeNames = cluster.controlPlane.servers.keys.sorted()
            request.trialPhase = EmulatedVersionUpgradePhase(.back, from: trial.to, to: trial.from)
        }
        let planner = Planner(
            cluster: cluster,
            policy: old.policy,
            request: request,
            playbook: old.playbook,
            createdAt: context.time.now
        )
        var plan = try planner.verified(planner.plan(), on: cluster, in: context)
        if let playbook = plan.playbook {
            try plan.addTasks(of: Playbook.load(file: playbook.file, text: playbook.text), in: cluster)
        }
        // The plan must include every control plane node. A partial plan would leave the control plane on two versions.
        // So throw if a node is missing; the user can try again later.
        let servers = cluster.controlPlane.servers.keys
        if let node = servers.sorted().first(where: { !plan.nodes.contains($0) }) {
            let causes = plan.obstacles.filter { $0.rule != .controlPlaneFirst }
            let obstacle = causes.first { $0.node == node } ?? causes.first
            let why = obstacle.map { "\($0.message): \($0.fix)" } ?? "the plan that it generated leaves that node out"
            throw CommandError(
                "\(option) must cover every control plane node, but cannot take \(node) out of service because \(why)",
                code: .nothingPlanned
            )
        }
        return plan
    }
}
