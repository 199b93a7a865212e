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

/// The gates that have passed. Each `awaitGates` checks, in parallel, the gates that have not passed yet. It returns nil if all have passed.
struct GateAnswers: Sendable {
    private var openGates: Set<TriggeredHealthGate> = []

    mutating func open(_ gate: String, at point: HealthGateTrigger) {
        openGates.insert(TriggeredHealthGate(gate: gate, point: point))
    }

    mutating func forgetAnswers(for node: String) { openGates = openGates.filter { $0.point != .node(node) } }

    /// Makes the next wave or task ask its gates again, because their answers might be outdated.
    mutating func forgetAnswersOfWaveGates() {
        openGates = openGates.filter { gate in
            switch gate.point {
            case .wave, .task: false
            case .start, .node, .end: true
            }
        }
    }

    func awaitGates(before point: HealthGateTrigger, in run: RunView) -> Decision? {
        let first = run.waveIndex == 0 ? run.spec.gates.start.map { TriggeredHealthGate(gate: $0, point: .start) } : []
        return awaitGates(first + run.spec.gates.waves.map { TriggeredHealthGate(gate: $0, point: point) }, in: run)
    }

    func awaitGates(beforeReturnOf node: String, in run: RunView) -> Decision? {
        let gates = run.spec.gates.nodes.map { TriggeredHealthGate(gate: $0, point: .node(node)) }
        return awaitGates(gates, since: run.nodes[node]?.phaseStartedAt, in: run)
    }

    func awaitGatesAtEnd(in run: RunView) -> Decision? {
        let builtIn = run.recorded.ownerHealthBefore.owners.isEmpty ? [] : [RecordedOwnerHealth.gateName]
        return awaitGates((run.spec.gates.end + builtIn).map { TriggeredHealthGate(gate: $0, point: .end) }, in: run)
    }

    private func awaitGates(_ gates: [TriggeredHealthGate], since: Instant? = nil, in run: RunView) -> Decision? {
        let closed = gates.filter { !openGates.contains($0) }
        guard let first = closed.first else { return nil }
        let reason: LocalizableMessage = "gate \u{201C}\(first.gate)\u{201D}"
        let answer = closed.compactMap { waitDescription(ofGate: $0, in: run) }.first
        let wait = Wait(following: answer ?? WaitDescription(reason, since: since ?? run.startOfWait(for: reason)))
        return .wait(wait, doing: closed.map { .checkGate(gate: $0.gate, point: $0.point) })
    }

    private func waitDescription(ofGate gate: TriggeredHealthGate, in run: RunView) -> WaitDescription? {
        let effect = RunEffect.checkGate(gate: gate.gate, point: gate.point)
        guard run.session.checks[effect]?.last.kind == .pending,
            var wait = RetryPolicies.waitDescription(ofCheck: effect, in: run)
        else {
            return nil
        }
        wait.reason = "gate \u{201C}\(gate.gate)\u{201D} is blocking the run: \(wait.reason)"
        return wait
    }
}
