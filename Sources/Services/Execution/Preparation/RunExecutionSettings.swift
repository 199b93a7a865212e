package import ClusterModel
package import Config
package import Rollout

/// The user's settings for how a run executes its plan.
package struct RunExecutionSettings: Hashable, Sendable {
    /// The maintenance windows in which waves may start.
    package var windows: MaintenanceWindowSchedule
    package var gates: HealthGatesByTrigger
    package var pace: NextWaveStartPolicy
    /// How many extra nodes may be drained in advance. These nodes are in addition to the maximum number of nodes in
    /// maintenance. Nil means none.
    package var drainAhead: CountOrPercent?
    /// The maximum number of concurrent evictions, over all nodes. Nil means no limit.
    package var maxConcurrentEvictions: Int?
    package var onWindowClose: MaintenanceWindowEndPolicy
    /// The number of failed nodes at which the run stops.
    package var maxFailures: Int
    package var haltsOnDrift: Bool
    package var undoesFailures: Bool
    /// The number of the wave after which the run halts. Nil to execute the whole plan.
    package var lastWave: Int?
    /// The settings that the journal records at the start of the run, such as its maintenance windows.
    package var startSettings = RunStartSettings()
    /// True if the run only finishes the nodes that are already in maintenance, and then halts. See
    /// ``RunStateMachineConfiguration/startsNoWave``.
    package var startsNoWave = false

    /// Creates the execution settings from the values in the settings file.
    package init(_ policy: PolicySettings, gates: [HealthGateSettings], windows: MaintenanceWindowSchedule) {
        self.windows = windows
        self.gates = HealthGatesByTrigger(gates)
        pace = policy.pace == .eager ? .eager : .wave
        drainAhead = policy.drainAhead
        maxConcurrentEvictions = policy.maxConcurrentEvictions
        onWindowClose = policy.onWindowClose == .pause ? .pause : .finish
        maxFailures = policy.maxFailures
        haltsOnDrift = policy.onDrift == .halt
        undoesFailures = policy.onFailure == .undo
    }
}

extension RunExecutionSettings {
    /// Returns the settings for resuming a run. The resume command can replace the run's maintenance windows.
    ///
    /// - Parameter takesOver: true if the run moves to another computer. The run keeps its windows if that computer has
    ///   none configured.
    package func continuing(
        _ earlier: RunStartSettings,
        takesOver: Bool,
        at now: Instant
    ) throws -> RunExecutionSettings {
        var rules = self
        if startSettings.maintenance == nil {
            (rules.startSettings.maintenance, rules.startSettings.order) = (earlier.maintenance, earlier.order)
        }
        // The other computer's settings may lack the site's freezes.
        if takesOver { rules.windows.freezes += (earlier.freezes ?? []).filter { !windows.freezes.contains($0) } }
        let freezes = rules.windows.freezes
        rules.startSettings.freezes = freezes.isEmpty ? nil : freezes
        guard startSettings.followsSettings, !earlier.followsSettings || takesOver && startSettings.windows.isEmpty
        else {
            return rules
        }
        (rules.startSettings.windows, rules.startSettings.followsSettings) = (earlier.windows, false)
        rules.windows = try MaintenanceWindowSchedule(
            earlier.windows.compactMap { MaintenanceWindowSettings($0) },
            freezes: [],
            from: now
        )
        rules.windows.freezes = freezes
        return rules
    }
}

extension HealthGatesByTrigger {
    fileprivate init(_ gates: [HealthGateSettings]) {
        func names(_ phase: HealthGateSettings.TimeOfCheck) -> [String] {
            gates.filter { $0.phases.contains(phase) }.map(\.name)
        }
        self.init(start: names(.start), waves: names(.waves), nodes: names(.nodes), end: names(.end))
    }
}
