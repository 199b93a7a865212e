import BackendAPI
import ClusterModel
import HTTP

/// Stops autoscalers from removing a node during its maintenance. An empty, cordoned node is a candidate for
/// scale-down.
extension KubernetesClient {
    /// The node annotations that prevent scale-down by Cluster Autoscaler and by Karpenter. Sources: "How can I prevent
    /// Cluster Autoscaler from scaling down a particular node?", and Karpenter's "Disruption" page (node-level
    /// controls).
    private static let noScaleDownAnnotations = [
        "cluster-autoscaler.kubernetes.io/scale-down-disabled", "karpenter.sh/do-not-disrupt",
    ]

    /// The JSON for a merge patch that removes the node annotations which prevent scale-down.
    static var allowScaleDownPatch: String { annotations("null") }

    private static func annotations(_ value: String) -> String {
        (noScaleDownAnnotations + [Node.scaleDownAnnotation]).map { "\(quoted($0)):\(value)" }.joined(separator: ",")
    }

    package func disableScaleDown(node: String) async throws {
        let path = "/api/v1/nodes/\(node)"
        try await writeRetryPolicy.run {
            let request = APITransport.Request(path: path, purpose: "get nodes")
            let head = try await self.getIfExists(request) { cursor in
                var head = ObjectMetadata()
                try cursor.object(at: "metadata") {
                    try head.read(&$0, annotations: .only(Self.noScaleDownAnnotations))
                }
                return head
            }
            // If the node already has an annotation that prevents scale-down, change nothing. Only the tool or user
            // that set the annotation should remove it.
            guard let head, head.annotations.isEmpty else { return }
            try await self.requireLease()
            try await self.write(
                APITransport.Request(
                    method: .PATCH,
                    path: path,
                    purpose: "patch nodes",
                    json: """
                        {"metadata":{"resourceVersion":\(quoted(head.resourceVersion)),\
                        "annotations":{\(Self.annotations("\"true\""))}}}
                        """,
                    contentType: "application/merge-patch+json"
                )
            )
        }
    }
}
