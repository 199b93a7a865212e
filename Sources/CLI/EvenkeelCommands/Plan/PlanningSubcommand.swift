import ArgumentParser
import ClusterModel
import Config
import Execution
import NodeAccess
import Planning
import Reporting
import Storage
import Support

/// A command that creates a plan.
///
/// Do not nest its option groups. A debug build would start slowly, because ArgumentParser validates nested groups
/// repeatedly.
protocol PlanningSubcommand: AsyncParsableCommand, Sendable {
    var options: PlanOptions { get }
    var detail: PlanOutputOptions { get }
    var need: NodeSkippingOptions { get }
    var sudo: SudoOptions { get }
    var policy: PolicyOptions<PlanCommandPolicyFlags> { get }
    var snapshot: SnapshotInputOptions { get }
    var clusterOptions: ClusterOptions { get }
}

extension PlanningSubcommand {
    /// Reads the cluster, creates a plan from the options, verifies that the plan is safe, and prints it.
    ///
    /// - Parameters:
    ///   - named: the node names given in options, each with its option's name.
    ///   - refine: adjusts the plan request once the cluster has been read.
    func plan(
        named: [(option: String, node: String)],
        selection: NodeSelectionOptions? = nil,
        _ request: (Settings) throws -> PlanRequest,
        refine: (inout PlanRequest, Cluster) throws -> Void = { _, _ in }
    ) async throws {
        let settings = try clusterOptions.settings()
        let now = MonotonicWallClock().now
        var chosen = try options.playbook.map { try ChosenPlaybook(file: $0, inputs: options.inputs) }
        // `--ssh` turns on the playbook's checks. Some playbooks need no SSH. Their checks run on a live cluster even
        // without that option.
        let checksMachines = options.ssh || snapshot.cluster.isEmpty && chosen?.playbook.needsSSH == false
        if checksMachines || need.onlyNeeded { try chosen?.readSecrets(from: settings.secretsFile) }
        var request = try request(settings)
        if snapshot.cluster.isEmpty {
            try clusterOptions.requireSupport(for: request.purpose, settings)
            try clusterOptions.requireEffect(
                of: self.policy.flags.systemOptions + clusterOptions.systemOptions,
                settings
            )
        }
        let policy = try policy.policy(over: settings.policy, file: clusterOptions.settingsFileName, at: now)
        let isUpgrade = request.targetVersion != nil
        let progress = ProgressMessagePrinter.forTerminal(MonotonicWallClock())
        var (cluster, name) = try await progress.during("reading the cluster") { [self, request] in
            try await snapshot.read(settings.following(policy), at: clusterOptions, for: request)
        }
        if isUpgrade, let playbook = chosen?.playbook {
            PlaybookRequirementCheck.assumeDistribution(of: playbook, in: &cluster)
        }
        try settings.checkNodes(against: cluster, file: clusterOptions.config)
        for note in settings.notesOnObjectives(in: cluster, file: clusterOptions.config) {
            Console.printNote("evenkeel: \(note)")
        }
        request.otherMachines = settings.machines
        for (option, node) in named + (options.explain.map { [("--explain", $0)] } ?? []) {
            if ["--node", "--skip", "--explain"].contains(option), request.hasMachine(named: node) { continue }
            try NodeNameValidator.check(node, option: option, in: cluster)
        }
        request.nodeNames = try chosen?.allowedNodes(in: cluster, machines: settings.machines)
        try selection?.limit(&request, in: cluster)
        try request.selectMachines(for: chosen?.playbook, in: cluster)
        if request.machines.isEmpty { try selection?.check(against: cluster) }
        try refine(&request, cluster)
        try PackageVersionCheck.check(request, on: cluster)
        if options.ssh, isUpgrade, chosen?.playbook.needsSSH != false {
            cluster.upgradeCheckData.merge(try await readPreUpgradeFacts(of: cluster, request, settings))
        }
        let password = options.ssh || need.onlyNeeded ? try sudo.password(orFrom: settings.ssh.sudoPasswordFile) : nil
        let needed = try await need.findUpToDateNodes(
            of: request,
            chosen,
            settings,
            clusterOptions,
            sudoPassword: password,
            in: cluster
        )
        if !needed.upToDate.isEmpty {
            Console.printNote("evenkeel: nothing is to be done on \(needed.upToDate.joined(separator: ", ")): skipped")
            request.skippedNodes = Set(request.skippedNodes + needed.upToDate).sorted()
        }
        request.leaveOutMachines(named: Set(request.skippedNodes))
        let measured = await DurationHistoryLoader(
            state: options.state,
            cluster: name,
            playbook: chosen?.embeddedPlaybook
        )
        .load()
        var maker = VerifiedPlanBuilder(on: cluster, settings, chosen, measured)
        maker.machineFindings = needed.failedChecks
        if checksMachines {
            let access = try SSHAccessResolver(settings, clusterOptions)
            maker.preflight = SSHPreflightChecks(
                access,
                become: settings.ssh.become,
                sudoPassword: password,
                asksNeeded: !need.onlyNeeded
            )
        }
        var document = try await maker.document(of: request, policy, at: now, runOptions: runOptions)
        if let name {
            let folder = StateFolder.folder(of: try StateFolder.journalPath(state: nil, cluster: name))
            document.notes.cluster = name.name
            document.notes.clusterFolder = folder.split(separator: "/").last.map(String.init)
        }
        document.notes.upToDate = needed.upToDate.isEmpty ? nil : needed.upToDate
        document.notes.measuredNodes = chosen == nil ? nil : measured.maintenanceCount
        try show(document, on: cluster)
        if document.plan.waves.isEmpty, document.plan.request.machines.isEmpty, !document.plan.obstacles.isEmpty {
            throw ExitCode(ExitStatus.nothingPlanned.rawValue)
        }
    }

    /// Reads the configuration of the kubelets and the control plane from the nodes over SSH. Reports the nodes that
    /// cannot be reached.
    private func readPreUpgradeFacts(
        of cluster: Cluster,
        _ request: PlanRequest,
        _ settings: Settings
    ) async throws -> PreUpgradeClusterFacts {
        let runner = try await SSHAccessResolver(settings, clusterOptions).parallelRunner(
            cluster.nodes.filter(request.includes)
        )
        return try await PreUpgradeNodeConfigs.read(runner).evidence
    }

    /// The options of this `plan` command that the user must also pass to `evenkeel run`.
    private var runOptions: [String] {
        clusterOptions.arguments + sudo.arguments + (options.state.map { ["--state-dir", $0] } ?? [])
    }

    private func show(_ document: PlanFileContent, on cluster: Cluster) throws {
        if let save = options.save { try document.write(to: save) }
        if let explain = options.explain, let explanation = PlanExplainer(document.plan, on: cluster).explain(explain) {
            switch detail.output {
            case .json: Console.printResult(try Console.json(WaveAssignmentExplanationDocument(explanation)))
            case .text, .markdown, .html:
                Console.printStyled(
                    WaveAssignmentExplanationRenderer(explanation).text(TextLayoutOptions.forTerminal())
                )
            }
            return
        }
        let typed = snapshot.cluster.contains("-") ? nil : Evenkeel.arguments.others
        let next = options.save.map { NextCommandHint.run(file: $0, options: runOptions) } ?? .save(arguments: typed)
        try detail.show(document, next, assumptions: document.notes.estimateDetails)
    }
}
