import BackendAPI
import NodeAPI
import Rollout

/// Reads what a Node object offers, such as its allocatable resources.
actor NodeOfferCheck: ReturnCheck {
    typealias Verdict = NodeOfferVerdict

    unowned let executor: RunExecutor

    init(_ executor: RunExecutor) { self.executor = executor }

    func observe(_ job: NodePlaybookSteps) async throws -> [String: String]? {
        guard run.recorded.nodeBaselines[job.target.node]?.offer.isEmpty == false else { return nil }
        return try await checks.podNetwork?.nodeFacts(of: job.target.node)
    }
}
