import ClusterModel
import Config
import Rollout
import Support

/// Asks gates: the configured health checks that must pass before the run continues.
extension RunExecutor {
    func checkGate(_ name: String, _ position: HealthGateTrigger) async throws -> [RunEvent] {
        guard let gate = setup.gates.first(where: { $0.name == name }), let gates = checks.gates else {
            guard name == RecordedOwnerHealth.gateName else {
                return [.gateFailed(gate: name, point: position, reason: "nobody knows this gate any more")]
            }
            if let problem = try await nodeChecks.dataOwners.problemAtEnd() { throw FailedAttempt(.pending, problem) }
            return [.gatePassed(gate: name, point: position)]
        }
        let snapshot = stateMachine.run.cluster?.snapshot
        if let reason = try await gates.failureReason(of: gate, variables: variables(at: position), in: snapshot) {
            throw FailedAttempt(.pending, LocalizableMessage(reason), timeout: gate.timeout)
        }
        if gate.stableFor == .zero { return [.gatePassed(gate: name, point: position)] }
        let reason: LocalizableMessage = "was not open for \(DurationFormatter.text(gate.stableFor)) without a break"
        throw FailedAttempt(.open(stableFor: gate.stableFor), reason, timeout: gate.timeout)
    }

    private func variables(at position: HealthGateTrigger) -> [String: String] {
        var variables = ["RUN_ID": setup.run.id]
        switch position {
        case .wave(let number): variables["WAVE"] = "\(number)"
        case .node(let node): variables["NODE"] = node
        case .task: variables["WAVE"] = "\(stateMachine.run.recorded.waveNumbers.present)"
        case .start, .end: break
        }
        return variables
    }
}
