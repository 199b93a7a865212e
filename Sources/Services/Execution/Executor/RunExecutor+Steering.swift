import BackendAPI
import ClusterModel
import Rollout

/// Adds and removes `PreferNoSchedule` taints on the nodes that still await maintenance, so that evicted pods go to
/// other nodes.
extension RunExecutor {
    private static let maxConcurrentTaintRequests = 16

    /// Adds and removes the `PreferNoSchedule` taint, which keeps evicted pods away from nodes that await maintenance.
    ///
    /// A failure to remove the taint throws. A failure to add it is only recorded, because at worst some pods are
    /// evicted twice.
    func updateTaints(_ nodes: [String], addTo mark: [String], removeFrom unmark: [String]) async throws -> [RunEvent] {
        let (control, owner) = (control, setup.run.id)
        let failures = try await forEachNode(mark) { node in
            do {
                try await control.addPreferNoScheduleTaint(node: node, owner: owner)
                return nil
            } catch let error as ClusterAPIError {
                return "\(node) could not be marked: \(error)"
            }
        }
        _ = try await forEachNode(unmark) { node in
            try await control.removePreferNoScheduleTaint(node: node)
            return nil
        }
        return [.steered(nodes: nodes, failure: failures.first)]
    }

    /// Runs `body` for each node, for several nodes in parallel.
    ///
    /// - Returns: the error messages that `body` has returned, in the order of the nodes.
    private func forEachNode(
        _ nodes: [String],
        _ body: @escaping @Sendable (String) async throws -> LocalizableMessage?
    ) async throws -> [LocalizableMessage] {
        try await withThrowingTaskGroup(of: (Int, LocalizableMessage?).self) { group in
            var waiting = nodes.enumerated().makeIterator()
            func add() {
                guard let (index, node) = waiting.next() else { return }
                group.addTask { (index, try await body(node)) }
            }
            for _ in 0..<Self.maxConcurrentTaintRequests { add() }
            var failures: [(Int, LocalizableMessage)] = []
            while let (index, failure) = try await group.next() {
                if let failure { failures.append((index, failure)) }
                add()
            }
            return failures.sorted { $0.0 < $1.0 }.map(\.1)
        }
    }
}
