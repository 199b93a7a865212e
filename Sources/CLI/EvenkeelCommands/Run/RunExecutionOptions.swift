import ArgumentParser
import ClusterModel
import Config
import Execution
import Rollout

/// How a run carries out its plan. Where the settings have a key for the same, the option wins.
struct RunExecutionOptions: ParsableArguments {
    @Option(
        name: .customLong("window"),
        help: "A maintenance window, for example \"Sat 01:00-05:00 Asia/Seoul\"; may be given several times."
    )
    var windows: [String] = []

    @OptionGroup var flags: TableDrivenPolicyFlags<RunFlagScope>

    @Option(
        help:
            "Stop after this wave, with all nodes in service; `evenkeel resume` continues with the next wave."
    )
    var untilWave: Int?

    @Flag(help: "Exit with 6 if the run has finished but the plan or the run skipped nodes, and list them.")
    var requireAll = false

    /// `evenkeel maintain` and the agent name the entry that the run is for.
    @Option(help: .hidden)
    var maintenance: String?

    /// The serial number of the standing order that has the entry.
    @Option(help: .hidden)
    var order: Int?

    /// They give this for a run that may only finish the nodes that are out of service.
    @Flag(help: .hidden)
    var startNoWave = false
}

extension RunExecutionOptions {
    /// What the settings say, where no option says otherwise.
    func rules(over settings: Settings, from now: Instant) throws -> RunExecutionSettings {
        let policy = try policy(over: settings.policy)
        let optionWindows = try windows.map { text in
            guard let window = MaintenanceWindowSettings(text) else {
                throw CommandError("--window \"\(text)\": \(MaintenanceWindowSettings.formatHint)", code: .usage)
            }
            return window
        }
        let schedule = try WindowSchedule(optionWindows.isEmpty ? settings.windows : optionWindows, from: now)
        var rules = RunExecutionSettings(policy, gates: settings.gates, windows: schedule)
        if let untilWave, untilWave < 1 {
            throw CommandError("--until-wave \(untilWave): must be at least 1, the first wave", code: .usage)
        }
        rules.lastWave = untilWave
        rules.conditions = RunStartConditions(
            windows: (optionWindows.isEmpty ? settings.windows : optionWindows).map(\.text),
            followsSettings: optionWindows.isEmpty,
            maintenance: maintenance,
            order: order
        )
        rules.startsNoWave = startNoWave
        return rules
    }

    private func policy(over settings: PolicySettings) throws -> PolicySettings {
        let policy = try flags.policy(over: settings)
        if policy.pace == .wave, let drainAhead = try flags.policy(over: PolicySettings()).drainAhead {
            throw CommandError(
                "--drain-ahead \(drainAhead): works with --pace eager only, and the pace is wave: change one of them",
                code: .usage
            )
        }
        return policy
    }
}
