import BackendAPI
import ClusterModel
import Config
import Execution
import NodeAccess
import Planning
import Reporting
import Rollout
import Storage
import Support

/// A run with all that it needs to know, before anything is changed.
struct PreparedRun {
    let choice: SelectedRun
    let playbook: Playbook
    let machines: PlannedNodeSSHAccess
    let outline: RunSpec
    /// A replaced node whose machine is off.
    let offNode: PoweredOffNode?
    private let inputs: [String: String]
    private let terms: RunStartConditions
    private let gates: [GateSettings]
    /// Nodes whose service is over, or has begun.
    let begun: Set<String>
    /// Nodes that have passed their checks and preparations, or need nothing.
    let prepared: Set<String>
    /// The files that the run has brought to nodes until now.
    let uploads: UploadedFileTracker

    var run: RunRecord { choice.record }

    init(_ choice: SelectedRun, at site: RunContext, _ launch: RunLauncher) async throws {
        let plan = choice.plan
        // What keeps a gate closed may be the very thing that is taken back.
        let hasGates = plan.campaign.step?.kind != .back
        gates = hasGates ? launch.settings.gates : []
        let work = try PlaybookWithInputs(plan, launch.inputs, abortsRun: launch.aim.abortsRuns)
        let events = try await site.journal.events(of: choice.record.id)
        var rules = try await Self.rules(of: launch, for: choice, at: site)
        if !hasGates { rules.gates = GateNames() }
        terms = rules.terms
        let offNode = try await PoweredOffNode(of: plan, after: events, launch.off, launch.access, at: site)
        machines = try await PlannedNodeSSHAccess(
            plan,
            work,
            in: site.cluster,
            launch.access,
            become: launch.settings.ssh.become,
            sudoPassword: launch.sudoPassword,
            run: choice.record.id,
            offNode: offNode?.name,
            skipsMissing: !choice.isNew
        )
        let measured = await PastDurationLoader(playbook: plan.playbook).measured { site.journal }
        var outline = RunSpec(
            plan,
            machines.jobs,
            rules,
            launch.settings.timeouts,
            expecting: measured.estimates()
        )
        outline.podCheck = PodStartCheckOptions(notReadyDelay: site.backend.notReadyDelay)
        self.outline = outline
        (self.choice, self.offNode, inputs) = (choice, offNode, work.openInputs)
        let steps = machines.jobs.byNode.mapValues { job in
            Set(job.steps.indices.filter { !job.steps[$0].uploads.isEmpty })
        }
        uploads = UploadedFileTracker(events.map(\.event), steps: steps)
        begun = Set(events.compactMap { $0.event.servicedNode })
        prepared = Set(events.compactMap { $0.event.preparedNode })
        playbook = work.playbook
    }

    /// A run that goes on keeps its terms. Older releases recorded none, and kept their options beside the journal.
    private static func rules(
        of launch: RunLauncher,
        for choice: SelectedRun,
        at site: RunContext
    ) async throws -> RunExecutionSettings {
        if choice.isNew { return launch.rules }
        let recorded = try await site.journal.story(of: choice.record.id).compactMap(\.event.hand).last?.terms
        let options = launch.aim.takesOver ? nil : SavedRunOptions.read(beside: site.journal.file)?.windows
        guard let earlier = recorded ?? options.map({ RunStartConditions(windows: $0, followsSettings: $0.isEmpty) })
        else {
            return launch.rules
        }
        return try launch.rules.continuing(earlier, takesOver: launch.aim.takesOver, at: MonotonicWallClock().now)
    }

    /// Logs in to all machines, checks them and brings them their files, so that what is wrong is known before the first cordon.
    ///
    /// - Returns: the files that were brought, each with its digest, and nodes that nothing can be done on, each with the reason.
    func readyMachines(
        through shell: SSHNodeShell,
        in cluster: Cluster,
        isQuiet: Bool
    ) async throws -> (files: [String: String], unreached: [String: String]) {
        if !machines.jobs.atWork.isEmpty, !isQuiet {
            Console.note("evenkeel: logging in to \(machines.jobs.byNode.count.counted("node"))")
        }
        if machines.jobs.atWork.isEmpty { return ([:], [:]) }
        var unreached = try await machines.reachAll(through: shell)
        let failed = try await preflight(through: shell, in: cluster, without: Set(unreached.keys), isQuiet: isQuiet)
        unreached.merge(failed) { $1 }
        let done = begun.union(unreached.keys)
        return (try await machines.stageEverything(through: shell, but: done, isQuiet: isQuiet), unreached)
    }

    func setup(
        _ launch: RunLauncher,
        with files: [String: String],
        without unreached: [String: String],
        at site: RunContext
    ) -> RunSetup {
        var hand = RunSession(
            on: run,
            steps: outline.steps,
            inputs: inputs,
            files: uploads.record(of: files),
            release: launch.release
        )
        hand.terms = terms
        return RunSetup(
            run: run,
            outline: outline,
            jobs: machines.jobs.byNode,
            hand: hand,
            abortsRun: launch.aim.abortsRuns,
            holder: "\(run.id) \(site.holder)",
            takesOver: launch.aim.takesOver,
            storedPlan: choice.plan.storedText,
            gates: gates,
            unreached: unreached,
            off: offNode.flatMap { node in node.proof.map { (node.name, $0) } }
        )
    }
}
