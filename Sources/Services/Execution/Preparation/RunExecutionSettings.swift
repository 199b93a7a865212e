package import ClusterModel
package import Config
package import Rollout

/// How a run goes about its plan, as the operator has it.
package struct RunExecutionSettings: Hashable, Sendable {
    /// When waves may start.
    package var windows: WindowSchedule
    package var gates: GateNames
    package var pace: NextWaveStartPolicy
    /// How many more nodes may be drained while as many as may be out are serviced; nil for none.
    package var drainAhead: CountOrPercent?
    /// How many pods may be on their way out at once, over all nodes; nil sets no limit.
    package var maxConcurrentEvictions: Int?
    package var onWindowClose: WindowClosePolicy
    /// How many nodes must have failed before nothing new starts.
    package var maxFailures: Int
    package var haltsOnDrift: Bool
    package var undoesFailures: Bool
    /// The run ends after the wave of this number; nil where it carries out the whole plan.
    package var lastWave: Int?
    /// What the run records of its windows and of who started it.
    package var conditions = RunStartConditions()
    /// See ``Rollout/RolloutOutline/startsNoWave``.
    package var startsNoWave = false

    /// What the settings say.
    package init(_ policy: PolicySettings, gates: [GateSettings], windows: WindowSchedule) {
        self.windows = windows
        self.gates = GateNames(gates)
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
    /// The rules of a process that continues a run. Windows that this process was given as options replace those of the run.
    ///
    /// - Parameter takesOver: the settings are another machine's. If they have no windows, those of the run hold.
    package func continuing(
        _ earlier: RunStartConditions,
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
        rules.windows = try WindowSchedule(earlier.windows.compactMap { MaintenanceWindowSettings($0) }, from: now)
        return rules
    }
}

extension GateNames {
    fileprivate init(_ gates: [GateSettings]) {
        func names(_ place: GateSettings.GatePhase) -> [String] {
            gates.filter { $0.phases.contains(place) }.map(\.name)
        }
        self.init(start: names(.start), waves: names(.waves), nodes: names(.nodes), end: names(.end))
    }
}
