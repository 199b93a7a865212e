import BackendAPI
package import ClusterModel
import HTTP
import Support

/// Copies a node's custom labels, taints and annotations to its replacement node, and deletes Node objects.
extension KubernetesClient: NodeReplacementAPI {
    private static let notReadyKey = "node.kubernetes.io/not-ready"

    package func copyNodeMetadata(from node: String, to replacementNode: String) async throws -> [String] {
        let traits = try await copyableMetadata(of: node, for: replacementNode)
        return try await writeRetryPolicy.run {
            let seen = try await self.requireNode(replacementNode)
            let missing = traits.missing(on: seen.node, annotations: seen.annotations)
            if missing.isEmpty { return [] }
            // Wait for the node controller to remove the not-ready taint. The controller rewrites the whole list of
            // taints, and would drop the taints that Evenkeel adds now.
            if seen.node.ready, seen.node.taints.contains(where: { $0.key == Self.notReadyKey }) {
                let line = "\(replacementNode) has just become Ready; waiting for the node controller to catch up"
                throw RequestFailure(error: .unreachable(line), isRetryable: true)
            }
            try await self.applyJSONPatch(replacementNode, at: seen.node.resourceVersion, seen.changes(adding: missing))
            return missing.lines
        }
    }

    /// Returns the metadata that would be copied to the replacement node. Changes nothing in the cluster.
    package func metadataToCopy(from node: String, for replacementNode: String) async throws -> UserDefinedNodeMetadata
    {
        let traits = try await copyableMetadata(of: node, for: replacementNode)
        let seen = try await writeRetryPolicy.run { try await self.requireNode(replacementNode) }
        return traits.missing(on: seen.node, annotations: seen.annotations)
    }

    package func deleteNode(_ name: String, cordonedBy owner: String) async throws -> Bool {
        try await deleteNode(name) { $0.unschedulable && $0.cordonOwner == owner }
    }

    /// Deletes the Node object with this UID; Kubernetes then removes its remaining pods. Saves the node's custom
    /// metadata first.
    package func deleteNode(_ name: String, uid: String) async throws {
        _ = try await deleteNode(name) { $0.uid == uid }
    }

    /// Deletes the Node object if `matches` accepts the node. Saves the node's custom labels, taints and annotations
    /// first.
    ///
    /// - Returns: false if `matches` rejects the node, for example because a different node has this name now.
    private func deleteNode(_ name: String, where matches: (Node) -> Bool) async throws -> Bool {
        try await writeRetryPolicy.run {
            guard let seen = try await self.annotatedNode(name) else { return true }
            guard matches(seen.node) else { return false }
            try await self.saveMetadata(seen)
            let preconditions =
                "{\"uid\":\(quoted(seen.node.uid)),\"resourceVersion\":\(quoted(seen.node.resourceVersion))}"
            let request = APITransport.Request(
                method: .DELETE,
                path: "/api/v1/nodes/\(name)",
                purpose: "delete nodes",
                json: "{\"apiVersion\":\"v1\",\"kind\":\"DeleteOptions\",\"preconditions\":\(preconditions)}"
            )
            try await self.requireLease()
            try await self.write(request, ignoringNotFound: true)
            return true
        }
    }

    private func saveMetadata(_ seen: NodeWithCompleteMetadata) async throws {
        try await writeRetryPolicy.run {
            var saved = DeletedNodeMetadata(try await self.storedConfigMap(DeletedNodeMetadata.name))
            if saved.traits(of: seen.node.name) == seen.traits { return }
            try saved.store(seen.traits, of: seen.node.name, at: self.time.now)
            try await self.requireLease()
            try await self.write(saved.map.writeRequest)
        }
    }

    /// Returns the metadata to copy, without the labels that volumes use for node affinity. A volume's data stays on
    /// the old node, so the volume must not match the new node.
    private func copyableMetadata(of node: String, for replacementNode: String) async throws -> UserDefinedNodeMetadata
    {
        var collector = KubernetesObjectCollector()
        for kind in WatchedResourceKind.storageKinds {
            collector.merge(try await list(kind, writeRetryPolicy).collector)
        }
        return try await customMetadata(of: node, for: replacementNode).without(
            labels: collector.storage.topologyLabelKeys
        )
    }

    /// Returns the old node's custom labels, taints and annotations. Uses the saved copy if the node is gone or has
    /// rejoined.
    private func customMetadata(of node: String, for replacementNode: String) async throws -> UserDefinedNodeMetadata {
        try await writeRetryPolicy.run {
            if node != replacementNode, let seen = try await self.annotatedNode(node) { return seen.traits }
            let saved = DeletedNodeMetadata(try await self.storedConfigMap(DeletedNodeMetadata.name))
            if let traits = saved.traits(of: node) { return traits }
            throw ClusterAPIError.unexpected(
                """
                no saved labels or taints found for \(node); Evenkeel saves them only when it deletes the Node object \
                itself
                """
            )
        }
    }

    private func requireNode(_ name: String) async throws -> NodeWithCompleteMetadata {
        if let seen = try await annotatedNode(name) { return seen }
        throw ClusterAPIError.unexpected("\(name) is not in the cluster: wait for the machine to join")
    }

    private func annotatedNode(_ name: String) async throws -> NodeWithCompleteMetadata? {
        try await getIfExists(APITransport.Request(path: "/api/v1/nodes/\(name)", purpose: "get nodes")) {
            try NodeWithCompleteMetadata(json: &$0)
        }
    }
}

/// A node with all of its annotations. The nodes in a cluster snapshot lack most annotations.
private struct NodeWithCompleteMetadata {
    var node: Node
    var annotations: Labels

    init(json cursor: inout JSONCursor) throws {
        var ahead = cursor
        var head = ObjectMetadata()
        try ahead.object(at: "metadata") { try head.read(&$0) }
        annotations = head.annotations
        node = try Node(json: &cursor)
    }

    var traits: UserDefinedNodeMetadata {
        UserDefinedNodeMetadata(
            labels: node.labels,
            taints: node.taints,
            annotations: annotations,
            of: node.namesAndAddresses
        )
    }

    /// Returns the JSON Patch operations that add these labels, annotations and taints. The existing taints are not
    /// rewritten, because other controllers have set them and their timestamps must stay.
    func changes(adding traits: UserDefinedNodeMetadata) -> [String] {
        Self.additions(of: traits.labels, to: node.labels, at: "/metadata/labels")
            + Self.additions(of: traits.annotations, to: annotations, at: "/metadata/annotations")
            + additions(of: traits.taints)
    }

    private static func additions(of new: Labels, to present: Labels, at path: String) -> [String] {
        if new.isEmpty { return [] }
        let whole = present.isEmpty ? ["{\"op\":\"add\",\"path\":\"\(path)\",\"value\":{}}"] : []
        return whole
            + new.sorted { $0.key < $1.key }.map { key, value in
                "{\"op\":\"add\",\"path\":\"\(path)/\(jsonPointerEscaped(key))\",\"value\":\(quoted(value))}"
            }
    }

    private func additions(of taints: [Taint]) -> [String] {
        if taints.isEmpty { return [] }
        let whole = node.taints.isEmpty ? ["{\"op\":\"add\",\"path\":\"/spec/taints\",\"value\":[]}"] : []
        return whole
            + taints.map { taint in
                let existingIndex = node.taints.firstIndex { $0.key == taint.key && $0.effect == taint.effect }
                let (operation, index) = existingIndex.map { ("replace", "\($0)") } ?? ("add", "-")
                return "{\"op\":\"\(operation)\",\"path\":\"/spec/taints/\(index)\",\"value\":\(taint.json)}"
            }
    }
}
