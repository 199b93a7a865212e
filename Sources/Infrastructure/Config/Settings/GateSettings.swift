/// Something that must be well before a campaign goes on.
package struct GateSettings: Hashable, Sendable {
    /// Where it stands.
    package enum GatePhase: String, CaseIterable, Hashable, Sendable {
        /// Before the first wave.
        case start = "campaign"
        /// Before each wave.
        case waves
        /// Before a node goes back to service.
        case nodes
        /// After the last wave.
        case end
    }

    /// 2 % of a 30-day budget in an hour: what Google's SRE Workbook (chapter 5) has people woken up for.
    package static let defaultMaxBurnRate = 14.4

    /// In `via`: the node that is about to go back to service.
    package static let currentNodePlaceholder = "$NODE"

    package var name: String
    package var phases: Set<GatePhase>
    package var kind: Kind
    /// The node from which it is looked, over SSH; nil for this machine.
    package var via: String?
    /// How long it may take to open before the run halts.
    package var timeout: Duration
    /// How long it must be open on end.
    package var stableFor: Duration

    package init(
        name: String,
        phases: Set<GatePhase> = [.waves],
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
