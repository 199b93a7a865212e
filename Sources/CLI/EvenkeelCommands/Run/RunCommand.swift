import ArgumentParser
import ClusterModel
import Config
import Execution
import Operations
import PlanModel

struct RunCommand: StartResumeOrAbortCommand {
    static let configuration = CommandConfiguration(
        commandName: "run",
        abstract: "Run a plan wave by wave: cordon, drain, run the playbook over SSH, verify and uncordon.",
        discussion: """
            Before each wave, the plan is checked against the live cluster. Ctrl-C stops the run safely: nodes already \
            in maintenance are allowed to finish, and the others are uncordoned. A second Ctrl-C stops work on each \
            node after the current step. To continue a stopped run, use `evenkeel resume` or run the same plan again. \
            Other plans are rejected until the run has ended.

              evenkeel run plan.json --config evenkeel.yaml
              evenkeel run plan.json --input-file secrets.txt --output json > report.json

            If the plan replaces a powered-off node, its pods cannot terminate. Kubernetes removes them once you \
            confirm that the machine is powered off:

              evenkeel run plan.json --powered-off worker-7
            """
    )

    @Argument(help: "A plan file from `evenkeel plan … --save FILE`.", completion: .file())
    var plan: String?

    @Flag(
        help: """
            Plan and run the rest of a trial upgrade (`plan upgrade --trial`). Rollback is no longer possible afterward.
            """
    )
    var finishUpgrade = false

    @Flag(help: "Roll back the control plane to the version that it ran before the trial upgrade.")
    var rollback = false

    @OptionGroup(title: "Monitoring") var serving: RunMonitoringOptions

    @OptionGroup(title: "Inputs and passwords") var inputs: PlaybookInputCLIOptions

    @OptionGroup(title: "Inputs and passwords") var sudo: SudoOptions

    @OptionGroup(title: "Execution") var rules: RunExecutionOptions

    @OptionGroup(title: "Powered-off node") var off: PoweredOffNodeOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    @OptionGroup var options: CommonRunOptions

    @OptionGroup var verbosity: VerbosityOptions

    func validate() throws {
        guard [plan != nil, finishUpgrade, rollback].count(where: \.self) == 1 else {
            throw ValidationError("specify a plan file, or use --finish-upgrade or --rollback after a trial upgrade")
        }
    }

    private func source() async throws -> ParsedPlanWithRawJSON {
        if let plan { return try ParsedPlanWithRawJSON.readForRun(plan) }
        let settings = try clusterOptions.settings()
        try clusterOptions.requireEffect(of: systemOptions, settings)
        return try await clusterOptions.withBackend(settings) { backend in
            try await UpgradeFinalizationOrRollbackPlanner(kind: finishUpgrade ? .confirm : .back, in: .terminal).plan(
                on: backend,
                settings,
                waivers: try MaintenancePolicy(settings.policy, file: clusterOptions.settingsFileName).waivers,
                state: options.state
            )
        }
    }

    /// Handles a plan without waves, for which no run is started. Throws if findings have blocked all nodes. Otherwise
    /// prints a note.
    private func reportEmptyPlan(_ empty: Plan) throws {
        let plan = plan ?? "the plan"
        if empty.obstacles.isEmpty {
            return Console.printNote("evenkeel: \(plan) has no nodes: nothing to do")
        }
        let nodes = Set(empty.obstacles.compactMap(\.node)).count
        throw CommandError(
            "\(plan) has no waves, because obstacles block \(nodes.counted("node")): fix what `evenkeel plan` "
                + "reports, and plan again",
            code: .nothingPlanned
        )
    }

    /// Throws if a `--trial` upgrade omits a control-plane node. All API servers must be upgraded, so that they behave
    /// alike.
    private func requireWholeControlPlane(_ trial: Plan) throws {
        guard let missing = trial.missingControlPlaneNode else { return }
        throw CommandError(
            "the plan skips \(missing), but a trial upgrade must include every control-plane node: fix the obstacles "
                + "that `evenkeel plan` reports, and plan again",
            code: .nothingPlanned
        )
    }

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let source = try await source()
            if source.plan.waves.isEmpty, source.plan.tasks.isEmpty { return try reportEmptyPlan(source.plan) }
            try requireWholeControlPlane(source.plan)
            try await launch(.execute(source), rules, off: off, serving: serving)
        }
    }
}
