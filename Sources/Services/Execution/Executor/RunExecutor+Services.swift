import ClusterModel
import Rollout
import Support

/// Runs the user's probes, and asks the load balancer.
extension RunExecutor {
    func reportServices() async throws -> [RunEvent] {
        let (start, required) = (time.now, stateMachine.run.recorded.baseline?.services ?? [])
        var (answers, errors) = try await observeServices()
        for observation in required {
            if let error = errors[observation.kind] { answers[observation] = .noData(error) }
        }
        let removed = required.filter { answers[$0] == nil }.map(\.name)
        if !removed.isEmpty {
            try await skip(.services, because: "these are not configured any more: \(Self.list(removed))")
        }
        stateMachine.receive(.servicesObserved(answers, askedAt: start), at: time.now)
        return []
    }

    /// Returns the observations that work now. One lost request must not take a probe out of the baseline, so a second
    /// round follows if anything fails.
    func workingServices() async throws -> Set<ServiceObservation> {
        var (answers, errors) = try await observeServices()
        if !errors.isEmpty || answers.values.contains(where: { $0 != .works }) {
            let second = try await observeServices()
            answers.merge(second.answers) { $0 == .works ? $0 : $1 }
            errors = errors.filter { second.errors[$0.key] != nil }
        }
        let failing = answers.filter { $0.value != .works }.map(\.key.name).sorted()
        if let error = errors.values.min() {
            try await skip(.services, because: error)
        } else if !failing.isEmpty {
            try await skip(.services, because: "these did not work before the maintenance: \(Self.list(failing))")
        }
        return Set(answers.filter { $0.value == .works }.keys)
    }

    private func observeServices() async throws -> (
        answers: [ServiceObservation: ServiceObservation.Answer], errors: [ServiceObservation.Kind: LocalizableMessage]
    ) {
        var answers: [ServiceObservation: ServiceObservation.Answer] = [:]
        var errors: [ServiceObservation.Kind: LocalizableMessage] = [:]
        for observer in checks.services {
            do { answers.merge(try await observer.observe()) { $1 } } catch { errors[observer.kind] = "\(error)" }
        }
        try Task.checkCancellation()
        return (answers, errors)
    }
}
