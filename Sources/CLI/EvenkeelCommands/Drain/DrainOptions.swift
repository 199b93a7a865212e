import ArgumentParser
import ClusterModel
import Config
import PlanModel

/// Command-line options for the drain of one node: its timeout and policy.
struct DrainOptions: ParsableArguments {
    @Option(
        help: """
            How long to wait for pods to be evicted and their replacements to start, for example 10m. Defaults to \
            timeouts.drain in the config file.
            """,
        transform: Self.duration
    )
    var timeout: Duration?

    @OptionGroup var allowed: PolicyOptions<DrainCommandPolicyFlags>

    /// Returns the policy for a manual drain. It has no limit on the number of nodes out of service, because the user
    /// chose this node explicitly.
    func policy(over settings: PolicySettings, file: String, at now: Instant) throws -> MaintenancePolicy {
        var policy = try allowed.policy(over: settings, file: file, at: now)
        policy.maxOut = .percent(100)
        policy.perZone = nil
        policy.pools = []
        policy.oneZoneAtATime = false
        policy.canary = nil
        policy.steering = false
        policy.rebalance = false
        return policy
    }

    @Sendable private static func duration(_ text: String) throws -> Duration {
        guard let duration = DurationSyntax.parse(text) else {
            throw InvalidOptionValueError("use a value such as 90s, 10m or 1h30m, up to 8760h")
        }
        return duration
    }
}
