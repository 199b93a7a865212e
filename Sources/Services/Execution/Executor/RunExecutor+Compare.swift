import ClusterModel
import Rollout
import Support

extension RunExecutor {
    /// - Parameter name: a node, or a machine that is no Node.
    func compareMachine(of name: String) async throws -> [RunEvent] {
        guard stateMachine.run.recorded.machinesToCompare.contains(name) else { return [] }
        guard let job = setup.jobs[name] else { throw MachineVerdict.withoutLogin }
        try await nodeChecks.machines.requireNewLogin(on: name)
        // The first attempt usually passes, so it tests the connections in parallel with the other checks. A retry tests
        // them only after those have passed, to send fewer requests to other servers.
        let isFirstAttempt = stateMachine.run.attempts(of: .compareMachine(node: name)) == nil
        async let earlyConnections: Void = isFirstAttempt ? compareConnections(ofMachine: name) : ()
        var (findings, finishes) = (NodeFindings(), [@Sendable () async throws -> Void]())
        for check in nodeChecks.afterSteps {
            guard let result = try await check.examine(job) else { continue }
            findings.add(result.findings)
            finishes.append(result.finish)
        }
        try await nodeChecks.machines.enforce(findings, on: name)
        do {
            if isFirstAttempt { try await earlyConnections } else { try await compareConnections(ofMachine: name) }
        } catch let attempt as FailedAttempt { throw findings.failure(attempt) }
        for finish in finishes { try await finish() }
        return [findings.event(forPassed: name)]
    }

    func isWaived(code: String) -> Bool { MachineWaivers(of: view, at: time.now).waiver(of: code, on: nil) != nil }

    func addingSuspects(to reason: LocalizableMessage, on name: String) async -> LocalizableMessage {
        let names = await nodeChecks.machines.suspects(on: name)
        return names.isEmpty ? reason : "\(reason); the steps have changed: \(names.joined(separator: ", "))"
    }
}
