import BackendAPI
package import ClusterModel
import HTTP
import Support

/// Cordons and uncordons nodes, and evicts and deletes pods. An annotation on the node records which run has set the
/// cordon.
extension KubernetesClient: ClusterMaintenanceAPI {
    package func cordon(node: String, owner: String) async throws -> CordonOutcome {
        let outcome = try await markUnschedulable(node, owner: owner)
        // The cordon comes first. After a crash, it shows that the node has to be put back into the load balancer.
        if outcome == .cordoned || outcome == .alreadyOurs {
            try await balancer?.takeOut(node, isNewCordon: outcome == .cordoned)
        }
        return outcome
    }

    package func cordonAndDisableScaleDown(node: String, owner: String) async throws -> CordonOutcome {
        // A second request would conflict with the controller that taints a cordoned node, so one request does both.
        if let known = watched.takeNode(node), known.allowsScaleDown, !known.node.unschedulable,
            await tryWrite({
                try await patch(known.node, annotation: quoted(owner), unschedulable: "true", disablesScaleDown: true)
            })
        {
            try await balancer?.takeOut(node, isNewCordon: true)
            return .cordoned
        }
        let outcome = try await cordon(node: node, owner: owner)
        // A policy might forbid these annotations, which must not stop the maintenance.
        if outcome == .cordoned || outcome == .alreadyOurs { await tryOrLog { try await disableScaleDown(node: node) } }
        return outcome
    }

    package func showDrainReason(_ reason: String, on node: String) async throws {
        let request = APITransport.Request(
            method: .PATCH,
            path: "/api/v1/nodes/\(node)",
            purpose: "patch nodes",
            json: "{\"metadata\":{\"annotations\":{\"\(Node.drainReasonAnnotation)\":\(quoted(reason))}}}",
            contentType: "application/merge-patch+json"
        )
        try await writeRetryPolicy.run { try await self.write(request, ignoringNotFound: true) }
    }

    package func closeForMaintenance(node: String, owner: String) async throws {
        try await balancer?.waitUntilIdle(node)
    }

    package var isSlow: Bool { transport.writeLatency.isSlow(at: time.now) }

    /// Tries a write that rests on the watch's copy of a node. After any failure, the caller reads the node.
    func tryWrite(_ write: () async throws -> Void) async -> Bool {
        do { try await write() } catch {
            DebugLog.dropped(error)
            return false
        }
        return true
    }

    package func cancelWaits() { balancer?.cancelWaits() }

    private func markUnschedulable(_ node: String, owner: String) async throws -> CordonOutcome {
        try await writeRetryPolicy.run {
            if let known = self.watched.takeNode(node)?.node, !known.unschedulable,
                await self.tryWrite({ try await self.patch(known, annotation: quoted(owner), unschedulable: "true") })
            {
                return .cordoned
            }
            guard let current = try await self.node(node) else { return .gone }
            if current.unschedulable {
                return current.cordonOwner == owner ? .alreadyOurs : .cordonedByOther(owner: current.cordonOwner)
            }
            try await self.patch(current, annotation: quoted(owner), unschedulable: "true")
            return .cordoned
        }
    }

    /// Makes the node schedulable again, but only if `owner` has cordoned it.
    ///
    /// - Parameter owner: the value of the annotation that records who cordoned the node. Nil for a cordon without that
    ///   annotation.
    package func uncordon(node: String, cordonedBy owner: String?) async throws -> UncordonOutcome {
        // The cordon goes last, so that the next attempt puts the node back if this one is interrupted.
        if let balancer, let current = try await readNode(node), current.cordonOwner == owner,
            current.unschedulable || owner != nil
        {
            try await requireLease()
            try await balancer.putBack(node)
        }
        return try await writeRetryPolicy.run {
            if let known = self.watched.takeNode(node)?.node, known.unschedulable, known.cordonOwner == owner,
                await self.tryWrite({ try await self.patch(known, annotation: "null", unschedulable: "null") })
            {
                return .uncordoned
            }
            guard let current = try await self.node(node, isUrgent: true) else { return .nothingToDo }
            if current.unschedulable, current.cordonOwner != owner {
                return .cordonedByOther(owner: current.cordonOwner)
            }
            if current.unschedulable {
                try await self.patch(current, annotation: "null", unschedulable: "null")
                return .uncordoned
            }
            // Another tool or user has uncordoned the node. Remove Evenkeel's annotation, or a later cordon would seem
            // to be Evenkeel's.
            if let owner, current.cordonOwner == owner {
                try await self.patch(current, annotation: "null", unschedulable: nil)
            }
            return .nothingToDo
        }
    }

    package func evict(pod: PodID, uid: String) async throws -> EvictionOutcome {
        try await evict(pod: pod, uid: uid, isDryRun: false)
    }

    func evict(pod: PodID, uid: String, isDryRun: Bool) async throws -> EvictionOutcome {
        let request = APITransport.Request(
            method: .POST,
            path: "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)/eviction\(isDryRun ? "?dryRun=All" : "")",
            purpose: "create pods/eviction in namespace \(pod.namespace)",
            json: """
                {"apiVersion":"\(evictionVersion)","kind":"Eviction",\
                "metadata":{"name":\(quoted(pod.name)),"namespace":\(quoted(pod.namespace))},\
                "deleteOptions":{"preconditions":{"uid":\(quoted(uid))}}}
                """
        )
        return try await send(request, toRemove: pod, uid)
    }

    /// Deletes the pod without an eviction, so no PDB applies.
    package func delete(pod: PodID, uid: String) async throws -> EvictionOutcome {
        let request = APITransport.Request(
            method: .DELETE,
            path: "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)",
            purpose: "delete pods in namespace \(pod.namespace)",
            json: """
                {"apiVersion":"v1","kind":"DeleteOptions","preconditions":{"uid":\(quoted(uid))}}
                """
        )
        return try await send(request, toRemove: pod, uid)
    }

    private func send(
        _ request: APITransport.Request,
        toRemove pod: PodID,
        _ uid: String
    ) async throws -> EvictionOutcome {
        try await writeRetryPolicy.run {
            try await self.requireLease()
            let answer = try await self.transport.exchange(request)
            if answer.isSuccess { return .admitted }
            let status = APIStatus(answer)
            switch status.evictionErrorKind {
            case .outcome(.impossible) where try await self.hasAtMostOneBudget(pod):
                throw status.failure(request, at: self.transport.serverName)
            case .outcome(let outcome): return outcome
            case .other: throw status.failure(request, at: self.transport.serverName)
            case .podChanged:
                if try await self.uid(of: pod) != uid { return .gone }
                throw WriteConflictError(error: status.failure(request, at: self.transport.serverName).error)
            }
        }
    }

    /// True if at most one PDB selects the pod. False if the PDBs cannot be read.
    ///
    /// An eviction returns 500 both for overlapping PDBs and for a server error. This check tells the two apart.
    private func hasAtMostOneBudget(_ pod: PodID) async throws -> Bool {
        let namespacePath = "/namespaces/\(pod.namespace)"
        let podRequest = APITransport.Request(path: "/api/v1\(namespacePath)/pods/\(pod.name)", purpose: "get pods")
        let request = APITransport.Request(
            path: "/apis/\(policyVersion)\(namespacePath)/poddisruptionbudgets",
            purpose: "list poddisruptionbudgets"
        )
        let isBeta = policyVersion == "policy/v1beta1"
        guard let current = try await getIfExists(podRequest, { try Pod(json: &$0, JSONParseCache()) }) else {
            return false
        }
        let count = try await getIfExists(request) { cursor in
            var count = 0
            try cursor.object(at: "items") { cursor in
                try cursor.array { cursor in
                    let budget = try DisruptionBudget(json: &cursor, isBeta: isBeta, JSONParseCache())
                    if budget.selects(current) { count += 1 }
                }
            }
            return count
        }
        return count.map { $0 < 2 } ?? false
    }

    private func uid(of pod: PodID) async throws -> String? {
        let path = "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)"
        let purpose = "get pods in namespace \(pod.namespace)"
        return try await getIfExists(APITransport.Request(path: path, purpose: purpose)) { cursor in
            var head = ObjectMetadata()
            try cursor.object(at: "metadata") { try head.read(&$0) }
            return head.uid
        }
    }

    /// The cluster's unique ID: the UID of the namespace `kube-system`, which lives as long as the cluster.
    package func identity() async throws -> String? {
        let request = APITransport.Request(path: "/api/v1/namespaces/kube-system", purpose: "get namespaces")
        return try await getIfExists(request) { cursor in
            var head = ObjectMetadata()
            try cursor.object(at: "metadata") { try head.read(&$0) }
            return head.uid
        }
    }

    /// Reads a node. Nil if the cluster has no node of this name.
    package func readNode(_ name: String) async throws -> Node? {
        try await writeRetryPolicy.run { try await self.node(name) }
    }

    private func node(_ name: String, isUrgent: Bool = false) async throws -> Node? {
        try await getIfExists(
            APITransport.Request(path: "/api/v1/nodes/\(name)", purpose: "get nodes", isUrgent: isUrgent)
        ) {
            try Node(json: &$0)
        }
    }

    /// Reads an object. Nil if the server answers that it does not exist.
    func getIfExists<Value>(
        _ request: APITransport.Request,
        _ body: (inout JSONCursor) throws -> Value
    ) async throws -> Value? {
        let answer = try await transport.exchange(request)
        if answer.isSuccess { return try answer.read(for: request, at: transport.serverName, body) }
        let status = APIStatus(answer)
        if status.code == 404, status.isStatus { return nil }
        throw status.failure(request, at: transport.serverName)
    }

    /// Patches `spec.unschedulable` and the annotation that records who cordoned the node. Fails if the node has
    /// changed since it was read. The `unschedulable` taint is not written, because a Kubernetes controller maintains
    /// it.
    private func patch(
        _ node: Node,
        annotation: String,
        unschedulable: String?,
        disablesScaleDown: Bool = false
    ) async throws {
        let spec = unschedulable.map { ",\"spec\":{\"unschedulable\":\($0)}" } ?? ""
        let startOfWork = disablesScaleDown ? ",\(Self.disableScaleDownPatch)" : ""
        let endOfWork = annotation == "null" && node.isKeptFromScaleDown ? ",\(Self.allowScaleDownPatch)" : ""
        let oldReason = node.hasDrainReason ? ",\"\(Node.drainReasonAnnotation)\":null" : ""
        let request = APITransport.Request(
            method: .PATCH,
            // One request sets both `spec.unschedulable` and the annotation that records who cordoned the node. So
            // `managedFields` later shows that the same client has set both; see `CordonOwnership`.
            path: "/api/v1/nodes/\(node.name)",
            purpose: "patch nodes",
            json: """
                {"metadata":{"resourceVersion":\(quoted(node.resourceVersion)),\
                "annotations":{"\(Node.cordonOwnerAnnotation)":\(annotation)\(startOfWork)\(endOfWork)\(oldReason)}}\(spec)}
                """,
            contentType: "application/merge-patch+json",
            isUrgent: annotation == "null"
        )
        try await requireLease()
        try await write(request)
    }

    /// Sends one write request to the API server, and throws if it fails.
    ///
    /// - Parameter ignoringNotFound: treats a 404 as success, for an object that might be deleted already.
    /// - Throws: `WriteConflictError` if another client changed the object since it was read; otherwise
    ///   `RequestFailure`.
    func write(_ request: APITransport.Request, ignoringNotFound: Bool = false) async throws {
        let answer = try await transport.exchange(request)
        if answer.isSuccess { return }
        let status = APIStatus(answer)
        if status.code == 404, ignoringNotFound { return }
        let failure = status.failure(request, at: transport.serverName)
        if status.code == 409 { throw WriteConflictError(error: failure.error) }
        throw failure
    }
}
