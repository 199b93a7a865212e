import ArgumentParser
import ClusterModel
import Config
import Planning

/// What the operator allows; each option has a key under `policy` in evenkeel.yaml, and wins over it.
struct PolicyOptions<Scope: PolicyFlagScope>: ParsableArguments {
    @OptionGroup var flags: TableDrivenPolicyFlags<Scope>

    /// It is no row of the table, as only the planner knows the rules that can be waived.
    @Option(
        name: .customLong("waive"),
        help: ArgumentHelp(
            "An obstacle that you accept, for example \"bare-pod shop/debug until 2026-12-24: not needed\". May be given several times, in addition to those in the settings file.",
            valueName: "rule subject until date: reason"
        ),
        transform: { try Waiver(text: $0) }
    )
    var waivers: [Waiver] = []

    /// - Parameters:
    ///   - file: where the settings come from, for messages.
    ///   - now: an option that waives something must hold then.
    func policy(over settings: PolicySettings, file: String, at now: Instant) throws -> MaintenancePolicy {
        if let expired = waivers.first(where: { $0.expires <= now }) {
            throw CommandError(
                "--waive \(expired.rule.rawValue) \(expired.subject): expired on \(expired.until): give a later date",
                code: .usage
            )
        }
        var policy = try MaintenancePolicy(flags.policy(over: settings), file: file)
        policy.waivers += waivers
        return policy
    }
}
