import ArgumentParser
import ClusterModel
import Config
import Execution
import Operations
import PlanModel

/// Command-line options for the policy. Each option overrides a key under `policy` in evenkeel.yaml.
struct PolicyOptions<Scope: PolicyFlagsAcceptedByCommand>: ParsableArguments {
    @OptionGroup var flags: PolicyFlagParser<Scope>

    /// The `--waive` options. Each accepts a finding that would block the plan.
    ///
    /// This option is not in `PolicySettingDefinition.table`, because the table cannot access the planner's list of findings.
    @Option(
        name: .customLong("waive"),
        help: ArgumentHelp(
            """
            Waive an obstacle, for example "bare-pod shop/debug until YYYY-MM-DD: not needed". Adds to the waivers in \
            the config file. Repeatable.
            """,
            valueName: "waiver"
        ),
        transform: { try Waiver(text: $0) }
    )
    var waivers: [Waiver] = []

    @Flag(
        name: .customLong("delete-emptydir-data"),
        help: "Evict all pods with emptyDir data, deleting that data. Use --waive for a single workload instead."
    )
    var deletesEmptyDirData = false

    /// Returns the policy from the settings, overridden by the command-line options. Rejects a `--waive` that has
    /// expired.
    func policy(over settings: PolicySettings, file: String, at now: Instant) throws -> MaintenancePolicy {
        if let expired = waivers.first(where: { $0.expires <= now }) {
            throw CommandError(
                """
                the waiver for '\(expired.rule.rawValue) \(expired.subject)' expired on \(expired.until); specify a \
                later date in --waive
                """,
                code: .usage
            )
        }
        var policy = try MaintenancePolicy(flags.policy(over: settings), file: file)
        policy.waivers += waivers + (deletesEmptyDirData ? [.deletingEmptyDirData(from: now)] : [])
        return policy
    }
}
