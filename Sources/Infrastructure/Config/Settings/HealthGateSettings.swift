/// A health condition that must be true before a run continues.
package struct HealthGateSettings: Hashable, Sendable {
    /// When a run performs a health check from the `gates` section of the settings.
    package enum TimeOfCheck: String, CaseIterable, Hashable, Sendable {
        /// The condition is checked before the first wave.
        case start = "campaign"
        /// The condition is checked before each wave.
        case waves
        /// The condition is checked before a node returns to service.
        case nodes
        /// The condition is checked after the last wave.
        case end
    }

    /// This burn rate uses 2 % of a 30-day error budget in one hour. It is the paging threshold in Google's SRE
    /// Workbook (chapter 5).
    package static let defaultMaxBurnRate = 14.4

    /// The value of `via` that runs a health check on each maintained node, just before its uncordon.
    package static let currentNodePlaceholder = "$NODE"

    package var name: String
    package var phases: Set<TimeOfCheck>
    package var kind: Kind
    /// The node from which the check runs, over SSH. Nil to run it on the computer that runs Evenkeel.
    package var via: String?
    /// How long to wait for the condition to become true. After this time, the run halts.
    package var timeout: Duration
    /// How long the condition must stay true without interruption before the run continues.
    package var stableFor: Duration

    package init(
        name: String,
        phases: Set<TimeOfCheck> = [.waves],
        kind: Kind,
        via: String? = nil,
        timeout: Duration = .seconds(300),
        stableFor: Duration = .zero
    ) {
        self.name = name
        self.phases = phases
        self.kind = kind
        self.via = via
        self.timeout = timeout
        self.stableFor = stableFor
    }
}
