import ClusterModel
import Rollout

extension RunExecutor {
    func probe(_ node: String) async throws -> [RunEvent] {
        if checks.probePods == nil { return [.probeUnavailable(node: node, reason: nil)] }
        if let attempt = ProbePodVerdict.earlyAttempt(on: node, in: view) {
            _ = try await nodeChecks.probePods.findOrCreate(on: node)
            throw attempt
        }
        let isEarly = ProbePodVerdict.isEarly(on: node, in: view)
        let test = try await testProbePod(on: node, for: .runProbePod(node: node))
        return try ProbePodVerdict.events(after: test, on: node, isEarly: isEarly, in: view)
    }

    func retest(_ node: String) async throws -> [RunEvent] {
        switch try await testProbePod(on: node, for: .retestNode(node: node)) {
        case .failed(let attempt): throw attempt
        case .refused(let reason): try await skip(.podStart, on: node, because: reason)
        case .passed: break
        }
        let results = try await connect(to: FailingPods.comparedPods(on: node, in: view), on: node)
        return try FirstNodeVerdict.events(afterRetestOf: node, results, in: view)
    }

    private func testProbePod(on node: String, for effect: RunEffect) async throws -> ProbePodTest {
        do {
            switch try await nodeChecks.probePods.start(on: node, for: effect) {
            case .refused(let reason): return .refused(LocalizableMessage(reason))
            case .created(let pod): try await compareConnections(of: pod, on: node)
            case nil: break
            }
            return .passed
        } catch let attempt as FailedAttempt { return .failed(attempt) }
    }
}
