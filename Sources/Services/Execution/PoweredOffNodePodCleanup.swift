package import ClusterModel
package import Support

/// Removes the pods from a node whose machine is known to be powered off. The node's kubelet is not running, so it
/// cannot stop the pods. Instead the node gets the out-of-service taint, which makes Kubernetes delete the pods.
package struct PoweredOffNodePodCleanup: Sendable {
    private let node: String
    private let owner: String
    private let control: any DeadNodeCleanupOperations
    private let time: any WallClock

    package init(of node: String, owner: String, control: any DeadNodeCleanupOperations, time: any WallClock) {
        (self.node, self.owner, self.control, self.time) = (node, owner, control, time)
    }

    /// Adds the out-of-service taint to the node, waits until the node's pods and volumes are gone, and removes the
    /// taint.
    ///
    /// - Parameter shouldContinue: called every second while the pods are being removed. If it returns false, the
    ///   method stops waiting.
    /// - Returns: the pods that were removed; nil if `shouldContinue` returned false.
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
        // The machine might be powered on again later. Remove the out-of-service taint, because it would keep pods away
        // from the node forever.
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
