import ArgumentParser
import ClusterModel
import Config
import Execution
import Operations
import Rollout

/// Command-line options that control how a run executes its plan. An option overrides the matching setting.
struct RunExecutionOptions: ParsableArguments {
    @Option(
        name: .customLong("window"),
        help: "A maintenance window, for example \"Sat 01:00-05:00 Asia/Seoul\". Repeatable."
    )
    var windows: [String] = []

    @OptionGroup var flags: PolicyFlagParser<RunCommandPolicyFlags>

    @Option(
        help:
            "Stop after this wave, with all nodes in service; `evenkeel resume` continues with the next wave."
    )
    var untilWave: Int?

    /// The name of the entry under `maintenance` in the settings that starts this run. Passed by `evenkeel maintain`
    /// and `evenkeel agent`.
    @Option(help: .hidden)
    var maintenance: String?

    /// `evenkeel agent` starts runs on signed instructions. This is the serial number of the instruction for this run.
    @Option(help: .hidden)
    var order: Int?

    /// Starts no new wave, and only finishes the nodes that are already out of service. Passed by `evenkeel maintain`
    /// and `evenkeel agent`.
    @Flag(help: .hidden)
    var startNoWave = false
}

extension RunExecutionOptions {
    /// Returns the run's settings, overridden by the command-line options.
    func executionSettings(over settings: Settings, from now: Instant) throws -> RunExecutionSettings {
        let policy = try policy(over: settings.policy)
        let optionWindows = try windows.map { text in
            do throws(MaintenanceWindowSettings.Problem) {
                return try MaintenanceWindowSettings(parsing: text, in: .ofThisComputer)
            } catch {
                throw CommandError("--window \"\(text)\": \(error.fix)", code: .usage)
            }
        }
        let schedule = try MaintenanceWindowSchedule(
            optionWindows.isEmpty ? settings.windows : optionWindows,
            freezes: settings.freezes,
            from: now
        )
        var rules = RunExecutionSettings(policy, gates: settings.gates, windows: schedule)
        if let untilWave, untilWave < 1 {
            throw CommandError("--until-wave must be at least 1 (got \(untilWave))", code: .usage)
        }
        rules.lastWave = untilWave
        rules.startSettings = RunStartSettings(
            windows: (optionWindows.isEmpty ? settings.windows : optionWindows).map(\.text),
            followsSettings: optionWindows.isEmpty,
            maintenance: maintenance,
            order: order
        )
        rules.startSettings.freezes = schedule.freezes.isEmpty ? nil : schedule.freezes
        rules.startsNoWave = startNoWave
        return rules
    }

    private func policy(over settings: PolicySettings) throws -> PolicySettings {
        let policy = try flags.policy(over: settings)
        if policy.pace == .wave, let drainAhead = try flags.policy(over: PolicySettings()).drainAhead {
            throw CommandError(
                """
                --drain-ahead \(drainAhead) cannot be used when the pace is `wave`: use --pace eager, or remove \
                --drain-ahead
                """,
                code: .usage
            )
        }
        return policy
    }
}
