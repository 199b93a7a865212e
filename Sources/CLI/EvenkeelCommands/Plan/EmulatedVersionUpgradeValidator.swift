import BackendAPI
import ClusterModel
import Config
import Execution
import Planning
import Rollout
import Storage
import Support

/// Checks a `--trial` upgrade, which can still be rolled back. The control plane runs the new version, but emulates the
/// old one (KEP-4330).
///
/// Evenkeel allows only what was tested: one minor version up, from Kubernetes 1.33 or newer.
struct EmulatedVersionUpgradeValidator {
    private let step: EmulatedVersionUpgradePhase
    private let servers: [String]

    private static let first = Version(major: 1, minor: 33)

    /// Checks that the cluster can be upgraded to `target` in a way that allows a rollback.
    ///
    /// - Throws: ``CommandError`` if a rollback cannot be guaranteed.
    init(to target: Version, on cluster: Cluster) throws {
        func refuse(_ why: String) -> CommandError { CommandError("--trial: \(why)") }
        servers = cluster.controlPlane.servers.keys.sorted()
        if servers.isEmpty { throw refuse("the control plane is not on nodes of this cluster: ask who runs it") }
        let versions = servers.compactMap { cluster.node($0).flatMap(cluster.apiVersion) }
        guard let from = cluster.serverVersion ?? versions.max() else {
            throw refuse("the API server's version is not known: name it with --server-version")
        }
        if let emulated = cluster.emulatedVersion, emulated.minor != from.minor {
            throw refuse("the API server behaves as \(emulated) already: confirm that trial, or go back, first")
        }
        guard target.minorsAhead(of: from) == 1 else {
            throw refuse("leads over one minor, and \(target) is not the one after \(from)")
        }
        if from < Self.first { throw refuse("is possible from \(Self.first) on, and the API server has \(from)") }
        if target.patch == nil { throw refuse("needs the patch too: write --to \(target.major).\(target.minor).PATCH") }
        step = EmulatedVersionUpgradePhase(.trial, from: from, to: target)
    }

    /// Changes the plan request so that the upgrade can be rolled back (`--trial`). Only the control plane is upgraded,
    /// and it emulates the old version.
    func apply(to request: inout PlanRequest) throws {
        if let node = servers.first(where: request.skippedNodes.contains) {
            throw CommandError("--trial: the settings skip \(node), and the whole control plane takes part")
        }
        request.trialPhase = step
        request.nodeNames = servers
    }
}

/// Creates the plan that confirms or rolls back a reversible upgrade (`--trial`). Reuses the playbook and policy of
/// that upgrade.
struct UpgradeFinalizationOrRollbackPlanner {
    private let kind: EmulatedVersionUpgradePhase.UpgradeAction

    /// - Parameter kind: whether to confirm the upgrade or to roll it back.
    init(kind: EmulatedVersionUpgradePhase.UpgradeAction) { self.kind = kind }

    private var option: String { kind == .confirm ? "--finish-upgrade" : "--rollback" }

    /// Creates a plan to confirm or roll back the last `--trial` upgrade.
    ///
    /// - Parameter waivers: more findings that the user accepts. Findings accepted for the `--trial` upgrade stay
    ///   accepted.
    /// - Throws: ``CommandError`` if there is no such upgrade, or a rollback is no longer possible.
    func plan(
        on backend: any ClusterBackend,
        _ settings: Settings,
        waivers: [Waiver],
        state: String?
    ) async throws -> ParsedPlanWithRawJSON {
        let name = await ClusterIdentity(of: backend, settings)
        let file = try StateFolder.journalPath(state: state, cluster: name)
        try StateFolder.require(file)
        let journal = try SQLiteJournal.open(path: file)
        guard let history = try await lastTrialRun(in: journal), let trial = history.plan.request.trialPhase,
            trial.kind == .trial
        else { throw noTrial() }
        guard history.state == .finished else {
            throw CommandError("\(option): the trial \(history.record.id) is not over yet: see `evenkeel status`")
        }
        if try await !journal.wasStartedHere(history.record.id) {
            let source = "the trial \(history.record.id), which was taken over or imported,"
            try LocallyExecutedPlaybookSteps(of: history.plan.playbook)?.requirePermission(
                settings.allowOperatorSteps,
                from: source
            )
        }
        let cluster = try await backend.snapshot()
        var old = history.plan
        old.policy.waivers += waivers.filter { !history.plan.policy.waivers.contains($0) }
        let plan = try plan(after: trial, old, on: cluster)
        return try ParsedPlanWithRawJSON(text: plan.text(), named: "the plan for \(option)")
    }

    /// Returns the last run, which should be an upgrade with `--trial`. Skips aborted `--finish-upgrade` runs.
    private func lastTrialRun(in journal: SQLiteJournal) async throws -> RunHistory? {
        let runs = try await journal.runs()
        for record in runs {
            let history = try await RunHistory.read(record, from: journal, isLast: record.id == runs.first?.id)
            if history.state != .aborted || history.plan.request.trialPhase?.kind != .confirm { return history }
        }
        return nil
    }

    /// Throws unless every API server still emulates the old version. Otherwise etcd might hold objects that the old
    /// version cannot handle.
    private func requireEmulation(of version: Version, on cluster: Cluster) throws {
        let others = cluster.effectiveServerVersions.filter { $0.value.minor != version.minor }
        let behaviour = cluster.emulatedVersion
        if others.isEmpty, behaviour?.minor == version.minor { return }
        let who = others.keys.min().map { "the API server of \($0)" } ?? "the API server"
        throw CommandError(
            "--rollback: \(who) no longer behaves as \(version), so a rollback may not be safe"
        )
    }

    private func noTrial() -> CommandError {
        CommandError("\(option): the last run was no trial: begin one with `evenkeel plan upgrade --trial`")
    }

    private func plan(after trial: EmulatedVersionUpgradePhase, _ old: Plan, on cluster: Cluster) throws -> Plan {
        if kind == .back { try requireEmulation(of: trial.from, on: cluster) }
        var request = old.request
        if kind == .confirm {
            request.purpose = .upgrade(to: trial.to)
            request.nodeNames = nil
            request.trialPhase = EmulatedVersionUpgradePhase(.confirm, from: trial.from, to: trial.to)
        } else {
            request.trialPhase = EmulatedVersionUpgradePhase(.back, from: trial.to, to: trial.from)
        }
        let planner = Planner(
            cluster: cluster,
            policy: old.policy,
            request: request,
            playbook: old.playbook,
            createdAt: MonotonicWallClock().now
        )
        var plan = try planner.verified(planner.plan(), on: cluster)
        if let playbook = plan.playbook {
            try plan.addTasks(of: Playbook.load(file: playbook.file, text: playbook.text), in: cluster)
        }
        // The plan must include every control plane node. A partial plan would leave the control plane on two versions.
        // So throw if a node is missing; the user can try again later.
        let servers = cluster.controlPlane.servers.keys
        if let node = servers.sorted().first(where: { !plan.nodes.contains($0) }) {
            let causes = plan.obstacles.filter { $0.rule != .controlPlaneFirst }
            let obstacle = causes.first { $0.node == node } ?? causes.first
            let why = obstacle.map { "\($0.message): \($0.fix)" } ?? "it is not part of the plan"
            throw CommandError("\(option): \(node) cannot leave now: \(why)", code: .nothingPlanned)
        }
        return plan
    }
}

/// Checks that every workload can still create pods after a rollback. The older API server might reject a pod that uses
/// a newer feature. That pod would not come back after a drain.
enum PodCreationDryRunCheck {
    /// Runs the check and prints the result.
    static func runAndPrint(_ backend: any ClusterBackend) async throws {
        guard let api = backend.podAdmission else { return }
        do {
            let trial = try await api.dryRunNextPods(of: nil)
            Console.printNote("evenkeel: \(text(trial))")
        } catch let error as ClusterAPIError {
            Console.printNote("evenkeel: cannot try whether all workloads can still make pods: \(error)")
        }
    }

    private static func text(_ trial: PodAdmission) -> String {
        if trial.rejectionReasons.isEmpty {
            return "all \(trial.answeredCount.counted("workload")) can still make pods"
        }
        let lines = trial.rejectionReasons.sorted { $0.key < $1.key }.map { "  \($0.key): \($0.value)" }
        return
            "\(trial.rejectionReasons.count) of \(trial.answeredCount.counted("workload")) cannot make new pods on this version. "
            + "Change them before you drain a node:\n" + lines.joined(separator: "\n")
    }
}
