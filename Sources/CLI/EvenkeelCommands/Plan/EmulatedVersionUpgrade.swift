import BackendAPI
import ClusterModel
import Config
import Execution
import Planning
import Rollout
import Storage
import Support

/// The first part of an upgrade with a way back, and what may follow it.
///
/// Source: KEP-4330. The limits are those within which it was tried: one minor, from 1.33 on.
struct EmulatedVersionUpgrade {
    private let step: TrialPhase
    private let servers: [String]

    private static let first = Version(major: 1, minor: 33)

    /// - Throws: ``CommandFailure`` where such an upgrade cannot be promised to have a way back.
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
        step = TrialPhase(.trial, from: from, to: target)
    }

    /// Makes the campaign a trial.
    func apply(to request: inout PlanRequest) throws {
        if let node = servers.first(where: request.skippedNodes.contains) {
            throw CommandError("--trial: the settings skip \(node), and the whole control plane takes part")
        }
        request.trialPhase = step
        request.nodeNames = servers
    }
}

/// Confirms a trial, or takes it back: a plan for the cluster as it is now, with the trial's playbook and policy.
struct UpgradeConfirmOrRollbackPlanner {
    private let kind: TrialPhase.Kind

    /// - Parameter kind: confirms it, or takes it back.
    init(kind: TrialPhase.Kind) { self.kind = kind }

    private var option: String { kind == .confirm ? "--finish-upgrade" : "--rollback" }

    /// - Parameter waivers: those of the settings, which count beside the trial's own.
    /// - Throws: ``CommandFailure`` where the last run was no trial, or the way back is no longer open.
    func plan(
        on backend: any ClusterBackend,
        _ settings: Settings,
        waivers: [Waiver],
        state: String?
    ) async throws -> LoadedPlan {
        let name = await ClusterName(of: backend, settings)
        let file = try StateFolder.file(state: state, cluster: name)
        try StateFolder.require(file)
        let journal = try SQLiteJournal.open(path: file)
        guard let history = try await lastTrialRun(in: journal), let trial = history.plan.request.trialPhase,
            trial.kind == .trial
        else { throw noTrial() }
        guard history.state == .finished else {
            throw CommandError("\(option): the trial \(history.record.id) is not over yet: see `evenkeel status`")
        }
        let cluster = try await backend.snapshot()
        var old = history.plan
        old.policy.waivers += waivers.filter { !history.plan.policy.waivers.contains($0) }
        let plan = try plan(after: trial, old, on: cluster)
        return try LoadedPlan(text: plan.text(), named: "the plan for \(option)")
    }

    /// The last run, but for confirmations that were given up.
    private func lastTrialRun(in journal: SQLiteJournal) async throws -> RunHistory? {
        let runs = try await journal.runs()
        for record in runs {
            let history = try await RunHistory.read(record, from: journal, isLast: record.id == runs.first?.id)
            if history.state != .aborted || history.plan.request.trialPhase?.kind != .confirm { return history }
        }
        return nil
    }

    /// One API server that behaves as the new version is enough for objects that the old one cannot handle.
    private func requireOldBehaviour(of version: Version, on cluster: Cluster) throws {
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

    private func plan(after trial: TrialPhase, _ old: Plan, on cluster: Cluster) throws -> Plan {
        if kind == .back { try requireOldBehaviour(of: trial.from, on: cluster) }
        var request = old.request
        if kind == .confirm {
            request.purpose = .upgrade(to: trial.to)
            request.nodeNames = nil
            request.trialPhase = TrialPhase(.confirm, from: trial.from, to: trial.to)
        } else {
            request.trialPhase = TrialPhase(.back, from: trial.to, to: trial.from)
        }
        let planner = Planner(
            cluster: cluster,
            policy: old.policy,
            request: request,
            playbook: old.playbook,
            createdAt: MonotonicWallClock().now
        )
        let plan = try planner.proven(planner.plan(), on: cluster)
        // A control plane with two versions for good is worse than a wait.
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

/// Says whether the version that has come back takes the pods of all workloads: what it does not know it refuses, and such
/// pods do not come back from a drain.
enum PodTemplateCheck {
    /// Tells a person.
    static func runAndPrint(_ backend: any ClusterBackend) async throws {
        guard let health = backend.health else { return }
        do {
            let trial = try await health.dryRunPodTemplates()
            Console.printNote("evenkeel: \(text(trial))")
        } catch let error as ClusterAPIError {
            Console.printNote("evenkeel: cannot try whether all workloads can still make pods: \(error)")
        }
    }

    private static func text(_ trial: PodDryRunResult) -> String {
        if trial.refused.isEmpty { return "all \(trial.tried.counted("workload")) can still make pods" }
        let lines = trial.refused.sorted { $0.key < $1.key }.map { "  \($0.key): \($0.value)" }
        return "\(trial.refused.count) of \(trial.tried.counted("workload")) cannot make new pods on this version. "
            + "Change them before you drain a node:\n" + lines.joined(separator: "\n")
    }
}
