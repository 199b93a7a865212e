package import ClusterModel
package import Config
package import Rollout

/// The user's settings for how a run executes its plan.
package struct RunExecutionSettings: Hashable, Sendable {
    /// The maintenance windows in which waves may start.
    package var windows: MaintenanceWindowSchedule
    package var gates: HealthGateNames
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
    /// The settings from the start of the run, which the journal records. They are the maintenance windows and, for a
    /// scheduled run, the name of the scheduled maintenance.
    package var conditions = RunStartSettings()
    /// True if the run only finishes the nodes that are already in maintenance, and then halts. See
    /// ``RunSpec/startsNoWave``.
    package var startsNoWave = false

    /// Creates the execution settings from the values in the settings file.
    package init(_ policy: PolicySettings, gates: [HealthGateSettings], windows: MaintenanceWindowSchedule) {
        self.windows = windows
        self.gates = HealthGateNames(gates)
        pace = policy.pace == .eager ? .eager : .wave
        drainAhead = policy.drainAhead
        maxConcurrentEvictions = policy.podsAtOnce
        onWindowClose = policy.onWindowClose == .pause ? .pause : .finish
        maxFailures = policy.maxFailures
        haltsOnDrift = policy.onDrift == .halt
        undoesFailures = policy.onFailure == .undo
    }
}

extension RunExecutionSettings {
    /// Returns the execution settings for resuming a run. The resume command may have maintenance windows as options.
    /// These windows then replace the run's original windows.
    ///
    /// - Parameter takesOver: true if the run is resumed on another computer, with that computer's settings file. If
    ///   that file has no maintenance windows, the run keeps its own windows.
    package func continuing(
        _ earlier: RunStartSettings,
        takesOver: Bool,
        at now: Instant
    ) throws -> RunExecutionSettings {
        var rules = self
        if conditions.maintenance == nil {
            (rules.conditions.maintenance, rules.conditions.order) = (earlier.maintenance, earlier.order)
        }
        guard conditions.followsSettings, !earlier.followsSettings || takesOver && conditions.windows.isEmpty else {
            return rules
        }
        (rules.conditions.windows, rules.conditions.followsSettings) = (earlier.windows, false)
        rules.windows = try MaintenanceWindowSchedule(
            earlier.windows.compactMap { MaintenanceWindowSettings($0) },
            from: now
        )
        return rules
    }
}

extension HealthGateNames {
    fileprivate init(_ gates: [HealthGateSettings]) {
        func names(_ phase: HealthGateSettings.TimeOfCheck) -> [String] {
            gates.filter { $0.phases.contains(phase) }.map(\.name)
        }
        self.init(start: names(.start), waves: names(.waves), nodes: names(.nodes), end: names(.end))
    }
}
