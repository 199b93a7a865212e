import ClusterModel
import Config
import NodeAPI
import Rollout

/// Asks gates: the user's health checks that must pass before the run continues.
actor GateCheck: RunPart {
    unowned let executor: RunExecutor
    private let dataOwners: DataOwnerCheck

    init(_ executor: RunExecutor, dataOwners: DataOwnerCheck) {
        self.executor = executor
        self.dataOwners = dataOwners
    }

    func checkGate(_ name: String, _ point: HealthGateTrigger) async throws -> [RunEvent] {
        guard let gate = setup.gates.first(where: { $0.name == name }), let gates = checks.gates else {
            var answer = GateVerdict.Answer.unknownGate
            if name == RecordedOwnerHealth.gateName {
                answer = try await dataOwners.problemAtEnd().map { .closed($0) } ?? .open(stableFor: .zero)
            }
            return [try GateVerdict.event(after: answer, of: name, at: point, timeout: nil)]
        }
        let reason = try await gates.failureReason(of: gate, variables: variables(at: point), in: run.cluster?.snapshot)
        let answer: GateVerdict.Answer =
            reason.map { .closed(LocalizableMessage($0)) } ?? .open(stableFor: gate.stableFor)
        return [try GateVerdict.event(after: answer, of: name, at: point, timeout: gate.timeout)]
    }

    private func variables(at position: HealthGateTrigger) -> [String: String] {
        var variables = ["RUN_ID": setup.run.id]
        switch position {
        case .wave(let number): variables["WAVE"] = "\(number)"
        case .node(let node): variables["NODE"] = node
        case .task: variables["WAVE"] = "\(run.recorded.waveNumbers.present)"
        case .start, .end: break
        }
        return variables
    }
}
