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

    static var disableScaleDownPatch: String { annotations("\"true\"") }

    /// Reads a node's metadata, with only the annotations that prevent scale-down.
    static func scaleDownMetadata(ofNode cursor: inout JSONCursor) throws -> ObjectMetadata {
        var head = ObjectMetadata()
        try cursor.object(at: "metadata") { try head.read(&$0, annotations: .only(noScaleDownAnnotations)) }
        return head
    }

    private static func annotations(_ value: String) -> String {
        (noScaleDownAnnotations + [Node.scaleDownAnnotation]).map { "\(quoted($0)):\(value)" }.joined(separator: ",")
    }

    func disableScaleDown(node: String) async throws {
        let path = "/api/v1/nodes/\(node)"
        try await writeRetryPolicy.run {
            let request = APITransport.Request(path: path, purpose: "get nodes")
            let head = try await self.getIfExists(request) { try Self.scaleDownMetadata(ofNode: &$0) }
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
                        "annotations":{\(Self.disableScaleDownPatch)}}}
                        """,
                    contentType: "application/merge-patch+json"
                )
            )
        }
    }
}
