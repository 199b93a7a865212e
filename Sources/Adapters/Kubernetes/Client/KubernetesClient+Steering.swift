import ClusterModel

/// Sets and removes the taint that keeps new pods off nodes that the run will drain later.
extension KubernetesClient {
    static let steeringTaint = EvenkeelTaint(
        key: PendingMaintenanceTaint.taint.key,
        effect: PendingMaintenanceTaint.taint.effect,
        annotation: PendingMaintenanceTaint.ownerAnnotation
    )

    package func addPreferNoScheduleTaint(node: String, owner: String) async throws {
        try await writeRetryPolicy.run {
            if let known = self.watched.takeNode(node)?.steering, known.taintIndex == nil,
                await self.tryWrite({ try await self.addTaint(known, owner: owner) })
            {
                return
            }
            guard let seen = try await self.taintState(onNode: node, of: Self.steeringTaint) else { return }
            if seen.taintIndex != nil, seen.owner == nil || seen.owner == owner { return }
            try await self.addTaint(seen, owner: owner)
        }
    }

    package func removePreferNoScheduleTaint(node: String) async throws {
        try await writeRetryPolicy.run {
            if let known = self.watched.takeNode(node)?.steering, known.owner != nil,
                await self.tryWrite({ try await self.untaint(known) })
            {
                return
            }
            guard let seen = try await self.taintState(onNode: node, of: Self.steeringTaint), seen.owner != nil else {
                return
            }
            try await self.untaint(seen)
        }
    }
}
