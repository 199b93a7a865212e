import ClusterModel
import Config
import Rollout
import Support

/// Waits for gates: the configured health checks that must pass before the run continues.
extension RunExecutor {
    private static let pause: Duration = .seconds(5)

    func awaitGate(_ name: String, _ position: HealthGateTrigger) async throws -> [RunEvent] {
        guard let gate = setup.gates.first(where: { $0.name == name }), let gates else {
            guard name == RecordedOwnerHealth.gateName else {
                return [.gateFailed(gate: name, point: position, reason: "nobody knows this gate any more")]
            }
            return try await pollGate(name, position, timeout: stateMachine.spec.timeouts.recover, stableFor: .zero) {
                try await ownerHealthProblemAtEnd()
            }
        }
        return try await pollGate(name, position, timeout: gate.timeout, stableFor: gate.stableFor) {
            try await gates.failureReason(
                of: gate,
                variables: variables(at: position),
                in: stateMachine.cluster?.snapshot
            ).map { LocalizableMessage($0) }
        }
    }

    private func pollGate(
        _ name: String,
        _ position: HealthGateTrigger,
        timeout: Duration,
        stableFor: Duration,
        failureReason: () async throws -> LocalizableMessage?
    ) async throws -> [RunEvent] {
        let (start, deadline) = (time.now, time.now + timeout)
        var openSince: Instant?
        while true {
            let obstacle = try await failureReason()
            let now = time.now
            openSince = obstacle == nil ? openSince ?? now : nil
            if let openSince, now.since(openSince) >= stableFor {
                return [.gatePassed(gate: name, point: position)]
            }
            if now >= deadline {
                let reason = obstacle ?? "was not open for \(DurationFormatter.text(stableFor)) without a break"
                return [
                    .gateFailed(
                        gate: name,
                        point: position,
                        reason: "\(reason), after \(DurationFormatter.text(timeout))"
                    )
                ]
            }
            if let obstacle {
                let wait = RunWaitReason.gate(name: name, reason: obstacle, until: deadline)
                let description = WaitDescription(wait.text, since: start, until: deadline)
                stateMachine.receive(.gateClosed(gate: name, point: position, description), at: now)
                reportWait(wait)
            }
            try await time.sleep(until: min(now + Self.pause, max(deadline, now + .milliseconds(100))))
        }
    }

    private func variables(at position: HealthGateTrigger) -> [String: String] {
        var variables = ["RUN_ID": setup.run.id]
        switch position {
        case .wave(let number): variables["WAVE"] = "\(number)"
        case .node(let node): variables["NODE"] = node
        case .task: variables["WAVE"] = "\(stateMachine.recorded.waveNumbers.present)"
        case .start, .end: break
        }
        return variables
    }
}
