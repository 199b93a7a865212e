package import BackendAPI
package import ClusterModel
import Support
import Synchronization

extension KubernetesClient: StartFirstMoveAPI {
    private static let concurrentAccessReviews = 8

    package var startFirstMoves: (any StartFirstMoveAPI)? { self }

    package func setStartFirstMode(_ mode: StartFirstMode) { startFirstMode.withLock { $0 = mode } }

    package func mayMovePods(in namespace: String) async -> Bool {
        if await isMoveAllowed(in: nil) { return true }
        return await isMoveAllowed(in: namespace)
    }

    package func beginMove(of pod: PodID, uid: String, askingWebhooks: Bool) async throws -> EvictionOutcome? {
        try await StartFirstMove(client: self, id: pod, uid: uid).begin(askingWebhooks: askingWebhooks)
    }

    package func completeMove(of pod: PodID, uid: String) async throws -> StartFirstShortcoming? {
        try await StartFirstMove(client: self, id: pod, uid: uid).complete()
    }

    func startFirstPolicy(for owners: WorkloadControllerIndex) async -> StartFirstPolicy {
        var policy = StartFirstPolicy(mode: startFirstMode.withLock { $0 })
        let namespaces = Set(
            owners.controllers.values.lazy.filter { $0.workload.startFirstOption != nil }.map(\.workload.id.namespace)
        )
        guard policy.mode == .automatic, !namespaces.isEmpty, await !isMoveAllowed(in: nil) else { return policy }
        let permitted = await namespaces.sorted().concurrentMap(limit: Self.concurrentAccessReviews) {
            await self.isMoveAllowed(in: $0) ? [$0] : []
        }
        policy.permittedNamespaces = Set(permitted.joined())
        return policy
    }

    private func isMoveAllowed(in namespace: String?) async -> Bool {
        if let known = startFirstPermissions.withLock({ $0[namespace] }) { return known }
        let answer = await tryOrLog {
            guard try await isAllowed(to: "patch", "pods", in: namespace) else { return false }
            return try await isAllowed(to: "delete", "pods", in: namespace)
        }
        startFirstPermissions.withLock { $0[namespace] = answer }
        return answer ?? false
    }
}
