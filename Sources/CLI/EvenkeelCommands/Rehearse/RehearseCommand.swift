import ArgumentParser
import ClusterModel
import Config
import Execution
import Operations
import PlanModel
import Reporting
import Rollout
import Simulation
import Support

struct RehearseCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rehearse",
        abstract: """
            Simulate a plan repeatedly on a copy of the cluster to estimate duration, downtime and the impact of node \
            failures.
            """,
        discussion: """
            Makes no changes. Each simulated run injects different faults: slow nodes, nodes that do not return, \
            failing steps, slow image pulls, an unreachable API server, or a killed Evenkeel process. The same seed \
            produces the same runs. Timings are based on earlier runs on this cluster, if any. The output ends with a \
            list of the faults and their rates. The lost-node fault means that a node does not return from \
            maintenance; dead-node means that a node fails spontaneously.

              evenkeel rehearse plan.json
              evenkeel rehearse plan.json --window 4h --require 95%
              evenkeel rehearse plan.json --show-run 312
              evenkeel rehearse plan.json --output html > rehearsal.html
              evenkeel rehearse plan.json --fault failing-step=2% --fault dead-node=0%

            Exit codes: 0 success, 1 failed or --require not met, 64 usage error.
            """
    )

    @Argument(help: "A plan file from `evenkeel plan … --save FILE`.", completion: .file())
    var plan: String

    @Option(name: .customLong("runs"), help: "The number of runs to simulate.")
    var nights = 200

    @Option(
        help: "The time allowed for maintenance, for example 4h. Defaults to the shortest window in the config file."
    )
    var window: String?

    @Option(help: "Fail unless at least this percentage of runs finishes in time, for example 95%.")
    var require: String?

    @Option(name: .customLong("show-run"), help: "Show the log of the simulated run with this number.")
    var night: Int?

    @Option(help: "Seed for the simulation. A different seed produces different runs.")
    var seed: UInt64 = 1

    @Option(
        name: .customLong("fault"),
        help: ArgumentHelp(
            "The rate of a fault, as NAME=PERCENT. Repeatable. "
                + "Names: \(SimulatedFault.allCases.map(\.rawValue).joined(separator: ", ")).",
            valueName: "fault"
        )
    )
    var faults: [String] = []

    @Flag(help: "Skip the suggestions and the node failure scenarios, for a faster result.")
    var quick = false

    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp(
            "The state directory whose earlier runs are used to estimate durations.",
            valueName: "dir"
        ),
        completion: .directory
    )
    var state: String?

    @Option(help: "Output format: text, json or html (a self-contained page).")
    var output: SimulationOutputFormat = .text

    @Option(help: "The language of the HTML page: en or ko.")
    var language: ReportLanguage = .en

    @OptionGroup(title: "Snapshot") var snapshot: SnapshotInputOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            guard (1...100_000).contains(nights) else {
                throw CommandError("--runs must be between 1 and 100000 (got \(nights))", code: .usage)
            }
            let wanted = try requiredShare()
            let rates = try FaultProbabilities(faults)
            if night != nil, output == .html {
                throw CommandError("--output html already shows all runs: remove --show-run", code: .usage)
            }
            var plan = try ParsedPlanWithRawJSON.read(self.plan).plan
            if plan.waves.isEmpty {
                throw CommandError("\(self.plan) has no nodes, so there is nothing to simulate")
            }
            if !plan.tasks.isEmpty {
                Console.printNote(
                    "evenkeel: run-once steps and external hosts are not simulated, so a real run will take longer"
                )
                plan.tasks = []
            }
            let settings = try clusterOptions.settings().following(plan.policy)
            let length = try windowLength(settings)
            let progress = OperationContext.terminal.progress
            let (cluster, name, _) = try await progress.during("reading the cluster") { [self] in
                try await snapshot.source().read(settings, through: clusterOptions.clusterAccess)
            }
            try PlanSimulator.check(plan, on: cluster)
            let measured = await DurationHistoryLoader(state: state, cluster: name, playbook: plan.playbook).load(
                in: .terminal
            )
            let rehearsal = PlanSimulator(
                plan,
                on: cluster,
                SimulationParameters(
                    times: measured.estimates(),
                    preparationSeconds: measured.medianPreparationSeconds,
                    rates: rates
                ),
                pace: settings.policy.pace == .eager ? .eager : .wave,
                drainAhead: settings.policy.drainAhead,
                seed: seed
            )
            if let night { return try show(rehearsal.simulateRun(night).record, plan) }
            let (simulatedRuns, report) = try await progress.during(rehearsal.progress.text) { [self] in
                await rehearsal.simulateAndReport(runs: nights, within: length, isQuick: quick)
            }
            let difference: [LocalizableMessage] =
                measured.isComplete || plan.playbook == nil
                ? []
                : [
                    "This cluster has too few recorded runs, so the simulation uses a wide range of default timings and may predict a much longer run than the plan does."
                ]
            try show(
                report,
                simulatedRuns,
                of: rehearsal,
                assuming: (difference + [measured.assumptions, rates.summaryText]).joined(separator: " ")
            )
            if let wanted, report.fits < wanted { throw ExitCode(ExitStatus.failed.rawValue) }
        }
    }

    /// The command-line arguments that repeat this simulation. The user can add `--show-run` to them, to see one of the
    /// simulated runs in detail.
    private var command: [String] {
        ["rehearse", plan] + snapshot.cluster.flatMap { ["--snapshot", $0] } + clusterOptions.arguments
            + (state.map { ["--state-dir", $0] } ?? []) + (seed == 1 ? [] : ["--seed", "\(seed)"])
            + faults.flatMap { ["--fault", $0] }
    }

    private func show(
        _ report: SimulationReport,
        _ simulatedRuns: [SimulatedRun],
        of rehearsal: PlanSimulator,
        assuming assumptions: LocalizableMessage
    ) throws {
        let text = SimulationTextRenderer(
            report,
            planPath: ShellCommandFormatter.quoted(plan),
            command: ShellCommandFormatter.command(command),
            assumptions: assumptions,
            width: Console.screenWidth,
            usesColor: output == .text && Console.usesColor
        )
        switch output {
        case .json: Console.printResult(try PrintableJSON.text(of: report))
        case .html:
            Console.printStyled(SimulationHTMLRenderer(text, simulatedRuns, of: rehearsal, language: language).text)
        case .text: Console.printStyled(text.text)
        }
    }

    /// Prints one simulated run with the same log and report as a real run.
    private func show(_ record: SimulatedRunBackend.JournalContents, _ plan: Plan) throws {
        let end = record.events.last?.at ?? record.run.startedAt
        let entry = AvailabilityHistory.RunLoadedFromJournal(
            run: record.run,
            plan: plan,
            events: record.events,
            samples: record.samples
        )
        let report = RunReportBuilder(entry, now: end)
        if output == .text {
            var lines = RunLogFormatter(scope: .nodes)
            lines.follow(plan)
            var refusals = EvictionErrorDeduplicator()
            for entry in record.events where !refusals.repeats(entry.event) {
                let time = DurationFormatter.text(.seconds(entry.at.since(record.run.startedAt).components.seconds))
                lines.record(entry)
                for text in lines.shortTexts(for: entry.event) { Console.printResult("\(time)  \(text)") }
            }
            Console.printResult("")
        }
        try report.show(as: output == .json ? .json : .text)
    }

    private func requiredShare() throws -> Double? {
        guard let require else { return nil }
        guard case .percent(let percent)? = CountOrPercent(require), (0...100).contains(percent) else {
            throw CommandError("--require '\(require)' is not a valid percentage: use the form 95%", code: .usage)
        }
        return Double(percent) / 100
    }

    private func windowLength(_ settings: Settings) throws -> Double? {
        guard let window else { return settings.windows.map(\.minutes).min().map { Double($0) * 60 } }
        guard let length = DurationSyntax.parse(window) else {
            throw CommandError(
                "--window '\(window)' is not a valid duration: use a value such as 4h or 90m, up to 8760h",
                code: .usage
            )
        }
        return length / .seconds(1)
    }
}

/// The output formats of `evenkeel rehearse`.
enum SimulationOutputFormat: String, ExpressibleByArgument, CaseIterable {
    case text, json, html
}

extension MaintenanceWindowSettings {
    /// The length of the maintenance window in minutes.
    fileprivate var minutes: Int { end > start ? end - start : end + 1440 - start }
}
