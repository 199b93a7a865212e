import ClusterModel

/// The names of the gates at each point of a run. A gate is a user-defined check that must pass before the run
/// continues.
package struct HealthGatesByTrigger: Hashable, Sendable {
    package var start: [String]
    package var waves: [String]
    package var nodes: [String]
    package var end: [String]

    package init(start: [String] = [], waves: [String] = [], nodes: [String] = [], end: [String] = []) {
        self.start = start
        self.waves = waves
        self.nodes = nodes
        self.end = end
    }
}

/// A gate, together with the point of the run at which it must pass.
struct TriggeredHealthGate: Hashable, Sendable {
    var gate: String
    var point: HealthGateTrigger
}

/// Each `awaitGates` checks, in parallel, the gates that have not passed yet. It returns nil if all have passed.
extension RunStateMachine {
    func awaitGates(before point: HealthGateTrigger) -> Decision? {
        let first = waveIndex == 0 ? spec.gates.start.map { TriggeredHealthGate(gate: $0, point: .start) } : []
        return awaitGates(first + spec.gates.waves.map { TriggeredHealthGate(gate: $0, point: point) })
    }

    func awaitGates(beforeReturnOf node: String) -> Decision? {
        let gates = spec.gates.nodes.map { TriggeredHealthGate(gate: $0, point: .node(node)) }
        return awaitGates(gates, since: nodes[node]?.phaseStartedAt)
    }

    func awaitGatesAtEnd() -> Decision? {
        let builtIn = recorded.ownerHealthBefore.owners.isEmpty ? [] : [RecordedOwnerHealth.gateName]
        return awaitGates((spec.gates.end + builtIn).map { TriggeredHealthGate(gate: $0, point: .end) })
    }

    private func awaitGates(_ gates: [TriggeredHealthGate], since: Instant? = nil) -> Decision? {
        let closed = gates.filter { !session.openGates.contains($0) }
        guard let first = closed.first else { return nil }
        let reason: LocalizableMessage = "gate \u{201C}\(first.gate)\u{201D}"
        let answer = closed.compactMap(waitDescription(ofGate:)).first
        let wait = Wait(following: answer ?? WaitDescription(reason, since: since ?? startOfWait(for: reason)))
        return .wait(wait, doing: closed.map { .checkGate(gate: $0.gate, point: $0.point) })
    }

    private func waitDescription(ofGate gate: TriggeredHealthGate) -> WaitDescription? {
        let effect = RunEffect.checkGate(gate: gate.gate, point: gate.point)
        guard session.checks[effect]?.last.kind == .pending, var wait = waitDescription(ofCheck: effect) else {
            return nil
        }
        wait.reason = "gate \u{201C}\(gate.gate)\u{201D} is closed: \(wait.reason)"
        return wait
    }

    /// Makes the next wave or task ask its gates again, because their answers might be outdated.
    mutating func forgetAnswersOfWaveGates() {
        session.openGates = session.openGates.filter { gate in
            switch gate.point {
            case .wave, .task: false
            case .start, .node, .end: true
            }
        }
    }
}
