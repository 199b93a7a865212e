import BackendAPI
package import ClusterModel
package import Config
package import Execution
package import NodeAPI
package import NodeAccess
import PlanModel
import Reporting
package import Rollout
import Storage
import Support

/// A run that is ready to execute. All its inputs are loaded, but nothing in the cluster is changed yet.
package struct PreparedRun {
    package private(set) var choice: NewOrResumedRun
    package let playbook: Playbook
    package private(set) var machines: SSHAccessForPlan
    package private(set) var spec: RunStateMachineConfiguration
    /// The node that the plan replaces, if its machine is powered off. Otherwise nil.
    package let poweredOffNode: PoweredOffNode?
    /// The kinds of the machines and their updates. A resumed run keeps those from its journal.
    private(set) var changes: PlannedChanges
    private let inputs: [String: String]
    private let conditions: RunStartSettings
    private let approvals: [RunApproval]
    private let gates: [HealthGateSettings]
    /// The nodes whose maintenance has started or is complete.
    package let startedNodes: Set<String>
    /// The nodes that have finished the playbook's `prepare` steps, or that need no maintenance. These steps run before
    /// the cordon.
    let preparedNodes: Set<String>
    /// The files that the run has uploaded to nodes so far.
    package let uploads: UploadedFileTracker

    package var run: RunMetadata { choice.record }
    package var context: OperationContext { machines.context }

    init(_ choice: NewOrResumedRun, at environment: RunBackendAndJournal, _ request: RunRequest) async throws {
        let plan = choice.plan
        // A rollback ignores the user's health checks (gates), because the faulty new version might make them fail.
        let hasGates = plan.request.trialPhase?.kind != .back
        gates = hasGates ? request.settings.gates : []
        let work = try PlaybookWithInputs(
            plan,
            request.inputs,
            abortsRun: request.action.abortsRuns,
            in: request.context
        )
        if choice.isNew { try plan.requireEtcdSnapshot(with: work, in: environment.cluster) }
        if choice.isNew, plan.hasEtcdSnapshot, !work.playbook.needsSSH {
            request.context.note(
                """
                this run takes an etcd snapshot, which requires SSH access to a control-plane node; \
                \(EtcdSnapshot.adviceToDecline)
                """
            )
        }
        let events = try await environment.journal.events(of: choice.record.id)
        var rules = try await Self.executionSettings(of: request, for: choice, at: environment)
        if !hasGates { rules.gates = HealthGatesByTrigger() }
        conditions = rules.startSettings
        let approved = events.compactMap(\.event.session).flatMap { $0.approvals ?? [] }
        approvals = (approved + [request.approval].compactMap(\.self)).withoutRepeats
        let offNode = try await PoweredOffNode(
            of: plan,
            after: events,
            request.powerOffProof,
            request.access,
            at: environment
        )
        var machines = try await SSHAccessForPlan(
            plan,
            work,
            in: environment.cluster,
            request.access,
            become: request.settings.ssh.become,
            sudoPassword: request.sudoPassword,
            request.context,
            run: choice.record.id,
            offNode: offNode?.name,
            skipsMissing: !choice.isNew
        )
        machines.options.operatorComputer.cluster = environment.clusterIdentity
        let earlier = events.compactMap(\.event.session).last { $0.user == CurrentUser.name }?.lockFolders ?? []
        machines.options.operatorComputer.lockFolders = StateFolder.scriptLockFolders(
            beside: environment.journal.file,
            earlier: earlier
        )
        let logs = StepLogFolder(of: choice.record.id, beside: environment.journal.file)
        logs.removeOldRuns()
        machines.options.logFolder = logs.path
        changes = events.compactMap(\.event.session?.changes).last ?? PlannedChanges(of: plan, in: environment.cluster)
        machines.jobs.limitUpdates(to: changes.updates)
        self.machines = machines
        let measured = await DurationHistoryLoader(playbook: plan.playbook).load(in: request.context) {
            environment.journal
        }
        var outline = RunStateMachineConfiguration(
            plan,
            machines.jobs,
            rules,
            request.settings.timeouts,
            expecting: measured.estimates()
        )
        outline.podCheck = PodStartCheckOptions(notReadyDelay: environment.backend.notReadyDelay)
        // The pods of a dead machine are down already, so their replacement must not wait for a check.
        outline.podCheck?.recordsBaseline = offNode == nil
        outline.podCheck?.firstNodeWatch = request.settings.policy.watchFirstNode
        outline.podCheck?.defaultFirstNodeWatch = work.playbook.defaultFirstNodeWatch
        // What a machine loses shows only after the plan is made, so the settings can waive it later.
        let policy = tryOrLog { try MaintenancePolicy(request.settings.policy, file: request.settingsPath ?? "") }
        outline.waivers += policy?.waivers.filter { $0.rule == .machineCheck } ?? []
        if !request.settings.policy.alwaysDrain {
            let candidates = Set(machines.jobs.byNode.filter { $0.value.inPlace != nil && $0.value.logsIn }.keys)
            outline.inPlaceCandidates = candidates.subtracting(plan.methods?.drainedNodes ?? [])
            outline.aheadCandidates = Set(machines.jobs.byNode.filter { $0.value.installAhead != nil }.keys)
        }
        self.spec = outline
        (self.choice, self.poweredOffNode, inputs) = (choice, offNode, work.publicInputs)
        let steps = machines.jobs.byNode.mapValues { job in
            Set(job.steps.indices.filter { !job.steps[$0].uploads.isEmpty })
        }
        uploads = UploadedFileTracker(events.map(\.event), steps: steps)
        startedNodes = Set(events.compactMap { $0.event.maintainedNode })
        preparedNodes = Set(events.compactMap { $0.event.preparedNode })
        playbook = work.playbook
    }

    /// Returns the run's settings, such as its maintenance windows. A resumed run keeps those from its journal.
    ///
    /// Older Evenkeel releases saved the windows in a separate file, so that file is the fallback.
    private static func executionSettings(
        of request: RunRequest,
        for choice: NewOrResumedRun,
        at environment: RunBackendAndJournal
    ) async throws -> RunExecutionSettings {
        if choice.isNew { return request.rules }
        let recorded = try await environment.journal.fullHistory(of: choice.record.id).compactMap(\.event.session).last?
            .conditions
        let options = request.action.takesOver ? nil : SavedRunOptions.read(beside: environment.journal.file)?.windows
        guard let earlier = recorded ?? options.map({ RunStartSettings(windows: $0, followsSettings: $0.isEmpty) })
        else {
            return request.rules
        }
        return try request.rules.continuing(earlier, takesOver: request.action.takesOver, at: request.context.time.now)
    }

    /// Checks all nodes over SSH and uploads the playbook's files, to find problems before the first cordon.
    ///
    /// - Returns: the digests of the files, the nodes to skip with their reasons, and what each machine has told.
    package func prepareMachines(
        through shell: SSHNodeShell,
        in cluster: Cluster,
        isQuiet: Bool
    ) async throws -> (files: [String: String], unreached: [String: String], observations: [String: MachineObservation])
    {
        if machines.jobs.jobsWithWork.contains(where: \.usesSSH), !isQuiet {
            context.note(
                "logging in to \(machines.jobs.byNode.values.count(where: \.usesSSH).counted("node"))"
            )
        }
        if machines.jobs.jobsWithWork.isEmpty, machines.jobs.once.isEmpty { return ([:], [:], [:]) }
        var unreached = try await machines.checkAllLogins(through: shell)
        try requireLoginsForTasks(failures: unreached)
        let found = try await preflight(through: shell, in: cluster, without: Set(unreached.keys), isQuiet: isQuiet)
        unreached.merge(found.skips) { $1 }
        let done = startedNodes.union(unreached.keys)
        let files = try await machines.uploadAllFiles(through: shell, skipping: done, isQuiet: isQuiet)
        return (files, unreached, found.observations)
    }

    /// Returns the run for the time after ``prepareMachines(through:in:isQuiet:)``.
    ///
    /// A new run begins only now. Nothing observes the workloads during the checks and uploads, so its report would have
    /// no data for that time.
    ///
    /// - Parameter observations: slow machines start early. Each machine gets, and tests, the updates that it has listed
    ///   now. These are its planned ones that it still needs, if the plan has any.
    package func afterPreparation(_ observations: [String: MachineObservation]) -> PreparedRun {
        var run = self
        if choice.isNew { run.choice.record.startedAt = context.time.now }
        run.spec.expected.lastBootByNode = observations.compactMapValues(\.boot).mapValues { boot in
            .seconds((boot.firmware ?? 0) + boot.kernel + boot.services)
        }
        let found = observations.compactMapValues(\.packages)
        run.changes.updates = PlannedUpdates(byNode: found.merging(changes.updates?.byNode ?? [:]) { now, _ in now })
        run.spec.inPlaceCandidates.subtract(run.changes.updates?.rebootingNodes ?? [])
        let newKernels = run.changes.updates?.groups.filter { $0.packages.contains(where: \.isKernel) }
        run.spec.aheadCandidates.formIntersection(newKernels?.flatMap(\.nodes) ?? [])
        if choice.plan.policy.kexec, run.changes.kexecGroups == nil {
            run.changes.kexecGroups = KexecFit.groups(
                of: observations.filter { spec.steps[$0.key] != nil },
                run.changes
            )
        }
        run.machines.jobs.limitUpdates(to: run.changes.updates)
        return run
    }

    /// Call this when the run has ended for good. A node that stays cordoned keeps its files for a person.
    package func cleanUpAfterUpdates(besides cordoned: [String], through shell: SSHNodeShell) async {
        let nodes = Set(changes.updates?.groups.filter { !$0.packages.isEmpty }.flatMap(\.nodes) ?? [])
        let failed = await machines.cleanUpAfterUpdates(on: nodes.subtracting(cordoned), through: shell)
        if failed.isEmpty { return }
        let names = failed.joined(separator: ", ")
        context.note(
            """
            could not clean up old kernels and /var/lib/evenkeel/updates on \(names); these files will remain until \
            the next patch run
            """
        )
    }

    /// Refuses a new run if SSH fails on a required host. A host is required if it runs a run-once step. A machine
    /// without a Node object is required if the run upgrades it.
    private func requireLoginsForTasks(failures: [String: String]) throws {
        let upgradedMachines = choice.plan.tasks.filter { $0.version != nil }.compactMap(\.machine?.name)
        let required = machines.jobs.once.map(\.target.node) + upgradedMachines
        guard choice.isNew, let failure = failures.filter({ required.contains($0.key) }).min(by: <) else { return }
        throw CommandError(
            """
            the run did not start, because \(failure.key) is required but cannot be accessed over SSH: \
            \(failure.value)
            """,
            code: .nothingPlanned
        )
    }

    /// The nodes that the rest of the run depends on. No kubelet may be newer than an API server, so an upgrade needs
    /// the whole control plane.
    private func requiredNodes(in cluster: Cluster) -> [String]? {
        let leader = spec.leader.map { [$0] }
        guard spec.targetVersion != nil else { return leader }
        return Set(choice.plan.nodes.filter(cluster.controlPlane.contains) + (leader ?? [])).sorted()
    }

    package func setup(
        _ request: RunRequest,
        with files: [String: String],
        without unreached: [String: String],
        at environment: RunBackendAndJournal
    ) -> RunExecutorConfiguration {
        var session = RunStartOrResumeRecord(
            on: run,
            steps: spec.steps,
            inputs: inputs,
            files: uploads.digestsToStore(of: files),
            release: ProgramVersion.version
        )
        (session.conditions, session.changes) = (conditions, changes)
        session.approvals = approvals.isEmpty ? nil : approvals
        session.requiredNodes = requiredNodes(in: environment.cluster)
        let commands = request.settings.nodeCommands
        if !playbook.operatorSteps.isEmpty || commands.beforeDrain != nil || commands.afterReturn != nil {
            session.lockFolders = machines.options.operatorComputer.lockFolders
        }
        var setup = RunExecutorConfiguration(
            run: run,
            spec: spec,
            jobs: machines.jobs.byNode,
            session: session,
            abortsRun: request.action.abortsRuns,
            holder: "\(run.id) \(environment.holder)",
            takesOver: request.action.takesOver,
            storedPlan: choice.planWithPlannedInputs.storedText,
            gates: gates,
            unreachableNodes: unreached,
            poweredOffNode: poweredOffNode.flatMap { node in node.proof.map { (node.name, $0) } }
        )
        setup.onceJobs = machines.jobs.once
        (setup.nodeToUndo, setup.nodeCommands) = (request.action.nodeToUndo, commands)
        return setup
    }
}
