import BackendAPI
package import ClusterModel

/// Marks a powered-off node with the taint `node.kubernetes.io/out-of-service`. Evenkeel never removes this taint if
/// another tool has set it.
extension KubernetesClient: PoweredOffNodeAPI {
    private static let outOfService = EvenkeelTaint(
        key: Taint.outOfServiceKey,
        value: "nodeshutdown",
        effect: .noExecute,
        annotation: "evenkeel.io/out-of-service-by"
    )
    /// The first Kubernetes release whose controllers honor the `out-of-service` taint without a feature gate.
    private static let firstOutOfServiceRelease = Version(major: 1, minor: 26)

    package func markingUnsupportedReason(in cluster: Cluster) -> String? {
        guard let version = cluster.serverVersion, version < Self.firstOutOfServiceRelease else { return nil }
        return
            "this cluster is older than Kubernetes \(Self.firstOutOfServiceRelease) and does not support the out-of-service taint"
    }

    package func markOutOfService(_ node: String, owner: String) async throws {
        try await writeRetryPolicy.run {
            guard let seen = try await self.taintState(onNode: node, of: Self.outOfService), seen.taintIndex == nil
            else { return }
            try await self.addTaint(seen, owner: owner)
        }
    }

    package func unmarkOutOfService(_ node: String, owner: String) async throws {
        try await writeRetryPolicy.run {
            guard let seen = try await self.taintState(onNode: node, of: Self.outOfService), seen.owner == owner else {
                return
            }
            try await self.untaint(seen)
        }
    }

    /// The pods and the number of attached volumes that are still on a node. The number is zero if the user is not
    /// allowed to list VolumeAttachments.
    package func remainingResources(on node: String) async throws -> (pods: [Pod], volumes: Int) {
        (try await podsLeft(on: node), try await attachedVolumes(of: node) ?? 0)
    }

    /// The pods that are bound to a node, except DaemonSet pods, mirror pods and finished pods.
    private func podsLeft(on node: String) async throws -> [Pod] {
        let shared = JSONParseCache()
        return try await requester.get("/api/v1/pods?fieldSelector=spec.nodeName%3D\(node)", to: "list pods") {
            cursor in
            var pods: [Pod] = []
            try cursor.object(at: "items") { cursor in
                try cursor.array { cursor in
                    let pod = try Pod(json: &cursor, shared)
                    if pod.isEvictable { pods.append(pod) }
                }
            }
            return pods.sorted { $0.id < $1.id }
        }
    }

    /// The number of VolumeAttachments of a node. Nil if the user may not list them.
    private func attachedVolumes(of node: String) async throws -> Int? {
        let request = APITransport.Request(
            path: WatchedResourceKind.attachments.path,
            purpose: "list volumeattachments"
        )
        do {
            return try await writeRetryPolicy.run {
                try await self.getIfExists(request) { cursor in
                    var count = 0
                    try cursor.object(at: "items") { cursor in
                        try cursor.array { cursor in
                            try cursor.object(at: "spec") { cursor in
                                try cursor.object(at: "nodeName") { if try $0.text() == node { count += 1 } }
                            }
                        }
                    }
                    return count
                }
            }
        } catch ClusterAPIError.refused {
            return nil
        }
    }
}
