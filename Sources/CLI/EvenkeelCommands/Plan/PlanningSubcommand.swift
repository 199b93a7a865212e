import ArgumentParser
import ClusterModel
import Config
import Operations
import PlanModel
import Planning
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
    func plan(_ goal: PlanGoal) async throws {
        let (settings, context) = (try clusterOptions.settings(), OperationContext.terminal)
        let playbook = try options.playbook.map { try ChosenPlaybook(file: $0, inputs: options.inputs) }
        if snapshot.cluster.isEmpty {
            try clusterOptions.requireSupport(for: goal.request(settings).purpose, settings)
            try clusterOptions.requireEffect(of: policy.flags.systemOptions + clusterOptions.systemOptions, settings)
        }
        let policy = try policy.policy(
            over: settings.policy,
            file: clusterOptions.settingsFileName,
            at: context.time.now
        )
        var operation = PlanOperation(goal, settings, policy: policy, playbook: playbook)
        operation.source = try snapshot.source()
        (operation.usesSSH, operation.onlyNeeded) = (options.ssh, need.onlyNeeded)
        (operation.explainedNode, operation.stateFolder) = (options.explain, options.state)
        (operation.runOptions, operation.refusesEmptySelection) = (runOptions, true)
        let access = CommandLineClusterAccess(options: clusterOptions, sudo: sudo)
        let (document, cluster) = try await operation.run(on: access, in: context)
        try show(document, on: cluster)
        if document.plan.waves.isEmpty, document.plan.request.machines.isEmpty, !document.plan.obstacles.isEmpty {
            throw ExitCode(ExitStatus.nothingPlanned.rawValue)
        }
    }

    /// The options of this `plan` command that the user must also pass to `evenkeel run`.
    private var runOptions: [String] {
        clusterOptions.arguments + sudo.arguments + (options.state.map { ["--state-dir", $0] } ?? [])
    }

    private func show(_ document: PlanFileContent, on cluster: Cluster) throws {
        if let save = options.save { try document.write(to: save) }
        if let explain = options.explain, let explanation = PlanExplainer(document.plan, on: cluster).explain(explain) {
            switch detail.output {
            case .json: Console.printResult(try PrintableJSON.text(of: WaveAssignmentExplanationDocument(explanation)))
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
