import BackendAPI
package import ClusterModel
package import Config
import Execution
import NodeAccess
package import PlanModel
import Reporting
import Storage
import Support

/// Reads the cluster, makes a plan, and verifies that the plan is safe. It changes nothing.
package struct PlanOperation: Sendable {
    private let goal: PlanGoal
    private let settings: Settings
    private let policy: MaintenancePolicy
    private let playbook: ChosenPlaybook?
    package var source = ClusterSource.live
    /// True to log in to the nodes, and to run the playbook's checks there.
    package var usesSSH = false
    /// True to skip the nodes on which the playbook's `needed` script finds nothing to do.
    package var onlyNeeded = false
    /// True to refuse a selector without nodes. `maintain` and the agent record it as a failure themselves.
    package var refusesEmptySelection = false
    /// The versions that earlier sites have tested. With `usesSSH`, the plan prefers them to newer ones.
    package var preferredVersions: PreferredVersions?
    /// The node that the user asks about. A wrong name is refused before the search.
    package var explainedNode: String?
    /// The folder with the earlier runs that the estimate rests on. Nil for that of the cluster.
    package var stateFolder: String?
    /// The command-line options that `evenkeel run` needs to reach the same cluster.
    package var runOptions: [String] = []

    package init(_ goal: PlanGoal, _ settings: Settings, policy: MaintenancePolicy, playbook: ChosenPlaybook?) {
        (self.goal, self.settings, self.policy, self.playbook) = (goal, settings, policy, playbook)
    }

    /// Returns the plan, and the cluster for which it was made.
    package func run(
        on access: any ClusterAccess,
        in context: OperationContext
    ) async throws -> (document: PlanFileContent, cluster: Cluster) {
        let now = context.time.now
        var playbook = playbook
        // Some playbooks need no SSH. Their checks always run on a live cluster.
        let checksMachines = usesSSH || source == .live && playbook?.playbook.needsSSH == false
        if checksMachines || onlyNeeded { try playbook?.readSecrets(from: settings.secretsFile, in: context) }
        var request = try goal.request(settings)
        try playbook?.checkSnapshotInput(for: goal)
        var (cluster, name, gap) = try await readCluster(for: &request, access, context)
        let password = usesSSH || onlyNeeded ? try access.sudoPassword(settings) : nil
        if usesSSH, request.targetVersion != nil, playbook?.playbook.needsSSH != false {
            var ssh = try access.ssh(settings)
            ssh.sudoPassword = password
            let runner = try await ssh.parallelRunner(cluster.nodes.filter(request.includes))
            let configs = try await PreUpgradeNodeConfigs.read(runner, parse: access.parseComponentConfig)
            cluster.upgradeCheckData.merge(configs.evidence)
        }
        let needed = try await findUpToDateNodes(of: request, playbook, in: cluster, access, password, context)
        if !needed.upToDate.isEmpty {
            context.note("up to date: \(needed.upToDate.joined(separator: ", "))")
            request.skippedNodes = Set(request.skippedNodes + needed.upToDate).sorted()
        }
        request.leaveOutMachines(named: Set(request.skippedNodes))
        let history = DurationHistoryLoader(state: stateFolder, cluster: name, playbook: playbook?.embeddedPlaybook)
        let measured = await history.load(in: context)
        var builder = VerifiedPlanBuilder(on: cluster, settings, playbook, measured)
        builder.machineFindings = needed.failedChecks
        builder.comparisonGap = gap
        if source == .live { builder.balancer = try await .read(settings, through: access, in: cluster) }
        if checksMachines {
            builder.failedUpdates = await history.failedUpdates()
            builder.preflight = SSHPreflightChecks(
                try access.ssh(settings),
                become: settings.ssh.become,
                sudoPassword: password,
                asksNeeded: !onlyNeeded
            )
            builder.preflight?.preferredVersions = preferredVersions
            builder.preflight?.checksEtcdSnapshot = usesSSH
        }
        var document = try await builder.document(of: request, policy, at: now, runOptions: runOptions, in: context)
        if let name {
            let folder = StateFolder.folder(of: try StateFolder.journalPath(state: nil, cluster: name))
            document.notes.cluster = name.name
            document.notes.clusterFolder = folder.split(separator: "/").last.map(String.init)
        }
        if document.notes.windows != nil {
            document.notes.timeForFirstWave = document.plan.timeForFirstWave(
                in: cluster,
                settings.timeouts,
                expecting: measured.estimates()
            )
        }
        document.notes.upToDate = needed.upToDate.isEmpty ? nil : needed.upToDate
        document.notes.measuredNodes = playbook == nil ? nil : measured.maintenanceCount
        return (document, cluster)
    }

    /// Reads the cluster, and completes the request with its nodes.
    private func readCluster(
        for request: inout PlanRequest,
        _ access: any ClusterAccess,
        _ context: OperationContext
    ) async throws -> (Cluster, ClusterIdentity?, ComparisonGap?) {
        let isUpgrade = request.targetVersion != nil
        var (cluster, name, gap) = try await context.progress.during("reading the cluster") { [request] in
            try await source.read(settings.following(policy), through: access, for: request)
        }
        if isUpgrade, let playbook = playbook?.playbook {
            PlaybookRequirementCheck.assumeDistribution(of: playbook, in: &cluster)
        }
        try settings.checkNodes(against: cluster, file: access.settingsPath)
        let limits = NodeLimitValidator(settings, file: access.settingsPath, in: cluster)
        try limits.check(policy)
        if case .replacement(let node, _, _) = goal { try limits.refuseSkipped(among: [node]) }
        if settings.compose.isConfigured, let playbook { try ComposePruneCheck.check(playbook.playbook, in: cluster) }
        settings.notesOnObjectives(in: cluster, file: access.settingsPath).forEach(context.note)
        try selectNodes(of: &request, in: cluster, context)
        try PackageVersionCheck.check(request, on: cluster)
        return (cluster, name, gap)
    }

    private func selectNodes(of request: inout PlanRequest, in cluster: Cluster, _ context: OperationContext) throws {
        request.otherMachines = settings.machines
        for (option, node) in goal.namedNodes + (explainedNode.map { [("--explain", $0)] } ?? []) {
            if ["--node", "--skip", "--explain"].contains(option), request.hasMachine(named: node) { continue }
            try NodeNameValidator.check(node, option: option, in: cluster)
        }
        request.nodeNames = try playbook?.allowedNodes(in: cluster, machines: settings.machines)
        try goal.selection.limit(&request, in: cluster)
        try request.selectMachines(for: playbook?.playbook, in: cluster)
        if request.machines.isEmpty, let problem = goal.selection.selectorProblem(of: request, in: cluster) {
            if refusesEmptySelection { throw CommandError(problem, code: .usage) }
            context.note(problem)
        }
        try goal.adjust(&request, to: cluster, in: context)
    }

    private func findUpToDateNodes(
        of request: PlanRequest,
        _ playbook: ChosenPlaybook?,
        in cluster: Cluster,
        _ access: any ClusterAccess,
        _ sudoPassword: String?,
        _ context: OperationContext
    ) async throws -> MaintenanceNeededCheckResults {
        guard onlyNeeded else { return MaintenanceNeededCheckResults() }
        guard let playbook, playbook.hasNeededScript else {
            throw CommandError(
                "--only-needed requires a `needed` script, but the playbook has none: add one, or remove this option",
                code: .usage
            )
        }
        guard request.returnsNodes else {
            throw CommandError("--only-needed does not apply to a node replacement: remove this option", code: .usage)
        }
        return try await playbook.runNeededScript(
            of: request,
            in: cluster,
            try access.ssh(settings),
            become: settings.ssh.become,
            sudoPassword: sudoPassword,
            context
        )
    }
}
