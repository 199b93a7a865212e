import ClusterModel
import NodeAPI
import Rollout
import Support

/// Runs the user's probes, and asks the load balancer.
actor ServiceCheck: RunPart {
    unowned let executor: RunExecutor

    init(_ executor: RunExecutor) { self.executor = executor }

    func observe() async throws {
        let start = time.now
        let round = try await ask()
        let (answers, gaps) = ServiceVerdict.answers(of: round, in: run)
        try await record(gaps)
        tell(.servicesObserved(answers, askedAt: start))
    }

    /// Returns the observations that work now. One lost request must not take a probe out of the baseline, so a second
    /// round follows if anything fails.
    func workingServices() async throws -> Set<ServiceObservation> {
        let first = try await ask()
        let (working, gaps) = ServiceVerdict.baseline(after: first, first.hasPassed ? nil : try await ask())
        try await record(gaps)
        return working
    }

    private func ask() async throws -> ServiceRound {
        var round = ServiceRound()
        for observer in checks.services {
            do { round.answers.merge(try await observer.observe()) { $1 } } catch {
                round.errors[observer.kind] = "\(error)"
            }
        }
        try Task.checkCancellation()
        return round
    }
}
