import Planning

/// Which gates stand where.
package struct GateNames: Hashable, Sendable {
    package var campaign: [String]
    package var waves: [String]
    package var nodes: [String]
    package var end: [String]

    package init(campaign: [String] = [], waves: [String] = [], nodes: [String] = [], end: [String] = []) {
        self.campaign = campaign
        self.waves = waves
        self.nodes = nodes
        self.end = end
    }
}

extension RunStateMachine {
    /// A gate that is open here.
    package struct GateAtRunPoint: Hashable, Sendable {
        var gate: String
        var place: GatePointInRun
    }

    /// Nil where all gates before the wave are open.
    func awaitGates(before wave: Wave) -> [RunEffect]? {
        let first = waveIndex == 0 ? outline.gates.campaign.map { GateAtRunPoint(gate: $0, place: .campaign) } : []
        return knock(first + outline.gates.waves.map { GateAtRunPoint(gate: $0, place: .wave(wave.number)) })
    }

    func awaitGates(beforeReturnOf node: String) -> [RunEffect]? {
        knock(outline.gates.nodes.map { GateAtRunPoint(gate: $0, place: .node(node)) })
    }

    func awaitGatesAtEnd() -> [RunEffect]? { knock(outline.gates.end.map { GateAtRunPoint(gate: $0, place: .end) }) }

    /// All gates of a place are looked at together.
    private func knock(_ gates: [GateAtRunPoint]) -> [RunEffect]? {
        let closed = gates.filter { !openGates.contains($0) }
        return closed.isEmpty ? nil : closed.map { .knock(gate: $0.gate, place: $0.place) }
    }

    mutating func open(_ gate: String, at place: GatePointInRun) {
        openGates.insert(GateAtRunPoint(gate: gate, place: place))
    }

    mutating func close(_ gate: String, at place: GatePointInRun, because reason: String) {
        let text = "gate \u{201C}\(gate)\u{201D}: \(reason)"
        if isAborting, case .node(let node) = place { nodes[node]?.remark = text }
        stopping = stopping ?? text
        brokenGate = text
    }
}

extension RunEffect {
    /// Only looks, or can be done again at any time, so that nothing has to be waited for when the run ends.
    var mayBeBrokenOff: Bool {
        switch self {
        case .knock, .prove, .invite, .prepare, .rebalance: true
        default: false
        }
    }
}
