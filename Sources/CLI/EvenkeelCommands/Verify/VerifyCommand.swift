import ArgumentParser
import Execution
import Foundation
import Operations
import PlanModel
import Support
import Verifier

struct VerifyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify",
        abstract: "Verify that a plan is safe for a cluster, even if it was edited or created elsewhere.",
        discussion: """
            Makes no changes. The waves are simulated in order, and each rule is checked independently of the planner. \
            The output shows the first violation.

              evenkeel verify plan.json
              evenkeel verify plan.json --snapshot snapshot.json --verbose
              evenkeel verify plan.json --snapshot snapshot.json --output json

            For a plan from an anonymous snapshot, restore the real names first:

              evenkeel verify plan.json --names names.tsv --save site-plan.json
            """
    )

    @Argument(help: "A plan file from `evenkeel plan … --save FILE`, optionally edited.", completion: .file())
    var plan: String

    @Flag(help: "List every violation, not only the first.")
    var verbose = false

    @Option(help: "Output format: text (one line) or json (every violation).")
    var output: OutputFormat = .text

    @Option(
        help: ArgumentHelp(
            "Restore the real names using this mapping file, written by `evenkeel snapshot --names`.",
            valueName: "file"
        )
    )
    var names: String?

    @Option(help: ArgumentHelp("Save the plan with the real names to this file.", valueName: "file"))
    var save: String?

    @OptionGroup(title: "Snapshot") var snapshot: SnapshotInputOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func validate() throws {
        if save != nil, names == nil {
            throw ValidationError(
                """
                --save requires --names, because it writes a copy of the plan with the real names restored from that \
                file
                """
            )
        }
    }

    /// With `--names`, also restores the real names in a plan from an anonymized snapshot.
    private func readPlan() throws -> ParsedPlanWithRawJSON {
        guard let names else {
            return snapshot.cluster.isEmpty
                ? try ParsedPlanWithRawJSON.readForRun(plan) : try ParsedPlanWithRawJSON.read(plan)
        }
        let source = try ParsedPlanWithRawJSON.read(plan).restored(withNamesIn: names)
        if let save { try UserSpecifiedOutputFile(save).write(Data(source.text.utf8)) }
        return source
    }

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let plan = try readPlan().plan
            let settings = try clusterOptions.settings().following(plan.policy)
            let cluster = try await snapshot.source().read(
                settings,
                through: clusterOptions.clusterAccess,
                for: plan.request
            ).cluster
            let verifier = PlanVerifier(beforeRunOn: cluster, policy: plan.policy, request: plan.request)
            // A run lets users leave before their servers, whatever the order of the moves in the file.
            let violations = verifier.violations(of: plan, at: MonotonicWallClock().now).filter { violation in
                if case .move(_, .leavesBeforeUser, _) = violation { false } else { true }
            }
            let verdict = VerifyCommandResult(violations, of: plan, named: self.plan)
            try Console.printResult(verdict, as: output, text: verdict.text(isVerbose: verbose))
            if !violations.isEmpty { throw ExitCode(ExitStatus.failed.rawValue) }
        }
    }
}
