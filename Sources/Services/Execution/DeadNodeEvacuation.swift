package import ClusterModel
package import Support

/// Empties a node whose machine is proven off: nobody ends its pods there, so the cluster is told to remove them.
package struct DeadNodeEvacuation: Sendable {
    private let node: String
    private let owner: String
    private let control: any DeadNodeCleanupOperations
    private let time: any WallClock

    package init(of node: String, owner: String, control: any DeadNodeCleanupOperations, time: any WallClock) {
        (self.node, self.owner, self.control, self.time) = (node, owner, control, time)
    }

    /// - Parameter goesOn: asked every second; false gives up.
    /// - Returns: the pods that are gone; nil where it was given up.
    package func run(while shouldContinue: () async throws -> Bool) async throws -> [Pod]? {
        let pods = try await control.remainingResources(on: node).pods
        try await control.markOutOfService(node, owner: owner)
        let isEmpty: Bool
        do {
            isEmpty = try await becomesEmpty(while: shouldContinue)
        } catch {
            await tryOrLog { try await control.unmarkOutOfService(node, owner: owner) }
            throw error
        }
        // The machine may come back: what is said of it here would keep it empty for ever.
        try await control.unmarkOutOfService(node, owner: owner)
        return isEmpty ? pods : nil
    }

    private func becomesEmpty(while shouldContinue: () async throws -> Bool) async throws -> Bool {
        while try await shouldContinue() {
            let remains = try await control.remainingResources(on: node)
            if remains.pods.isEmpty, remains.volumes == 0 { return true }
            try await time.sleep(until: time.now + .seconds(1))
        }
        return false
    }
}
