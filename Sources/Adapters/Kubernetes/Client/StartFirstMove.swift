import BackendAPI
import ClusterModel
import HTTP
import Support

/// Moves the only pod of a Deployment without an outage.
///
/// The pod loses its label `pod-template-hash`, and so leaves its ReplicaSet, which creates a replacement. The old pod
/// serves until that is Ready. No Deployment changes, so Argo CD and Flux have nothing to revert.
///
/// All progress is recorded in the pod's annotations, so another process can complete the move.
struct StartFirstMove: Sendable {
    /// Its value is the name of the ReplicaSet that the pod has left.
    static let detachedAnnotation = "evenkeel.io/detached-from"
    /// Marks a pod that has left its Services too, and only waits for its deletion.
    private static let replacedAnnotation = "evenkeel.io/replaced"
    private static let hashLabel = "pod-template-hash"
    /// kube-proxy applies a change within about a second on an idle node.
    private static let proxyDelay: Duration = .seconds(5)
    private static let pollInterval: Duration = .seconds(1)
    private static let evictionInterval: Duration = .seconds(5)

    let client: KubernetesClient
    let id: PodID
    let uid: String

    private struct OldPod {
        var head = ObjectMetadata()
        var hasPreStopHook = false

        var formerReplicaSet: String? { head.owner == nil ? head.annotations[detachedAnnotation] : nil }
        var isReplaced: Bool { head.annotations[replacedAnnotation] != nil }
    }

    private var time: any WallClock { client.time }

    /// Takes the pod out of its ReplicaSet. Nil if it is gone, has no ReplicaSet to leave, or a webhook guards it.
    func begin(askingWebhooks: Bool) async throws -> EvictionOutcome? {
        guard let pod = try await runningPod() else { return nil }
        if pod.formerReplicaSet != nil { return .admitted }
        guard let owner = pod.head.owner, owner.kind == "ReplicaSet",
            pod.head.labels[Self.hashLabel] == Self.hash(ofReplicaSet: owner.name)
        else { return nil }
        if askingWebhooks {
            switch try await client.evict(pod: id, uid: uid, isDryRun: true) {
            // An operator ignores a dry run, and moves its pod only after a real eviction request.
            case .denied: return nil
            case .overloaded(let delay): return .overloaded(retryAfter: delay)
            default: break
            }
        }
        try await setMembership(false, inReplicaSet: owner.name, uid: owner.uid)
        return .admitted
    }

    func complete() async throws -> StartFirstShortcoming? {
        guard let pod = try await runningPod(), let replicaSet = pod.formerReplicaSet else { return nil }
        do {
            if pod.isReplaced { return try await stop(pod) }
            guard let refusal = try await awaitReplacement(from: replicaSet) else { return try await stop(pod) }
            try await cleanUp()
            try await evict()
            return .evicted(reason: refusal)
        } catch {
            // A new task is not cancelled, so it can clean up even when the run ends.
            await Task { await tryOrLog { try await cleanUp() } }.value
            throw error
        }
    }

    /// Waits until the replacement has been Ready for `minReadySeconds`, or a rollout has made it needless.
    ///
    /// - Returns: the ReplicaSet's message, if a quota has no room for a second pod.
    private func awaitReplacement(from name: String) async throws -> String? {
        var readySince: Instant?
        while let set = try await replicaSet(name)?.workload, set.replicas != 0, try await runningPod() != nil {
            if let failure = set.failure, failure.contains("exceeded quota") { return failure }
            readySince = try await hasHealthyPod(ofReplicaSet: name) ? readySince ?? time.now : nil
            if let readySince, time.now.since(readySince) >= .seconds(set.minReadySeconds) { break }
            try await time.sleep(until: time.now + Self.pollInterval)
        }
        return nil
    }

    /// A deleted pod gets SIGTERM at the moment when it leaves the EndpointSlices. The proxies on the nodes learn that
    /// later, so a program that exits at once loses requests. Only a label takes a running pod out of a Service first.
    private func stop(_ pod: OldPod) async throws -> StartFirstShortcoming? {
        let keys = pod.hasPreStopHook || pod.isReplaced ? [] : try await serviceSelectorKeys(of: pod.head)
        let risk = keys.isEmpty ? nil : try await reasonToKeepLabels()
        if !keys.isEmpty, risk == nil {
            let labels = keys.sorted().map { "\(quoted($0)):null" }.joined(separator: ",")
            try await patch(#""labels":{\#(labels)},"annotations":{"\#(Self.replacedAnnotation)":"true"}"#)
            try await time.sleep(until: time.now + Self.proxyDelay)
        }
        // Admission rules for DELETE on `pods` do not match the `pods/eviction` subresource.
        if case .denied = try await client.delete(pod: id, uid: uid) { try await evict() }
        return risk.map { .stoppedInService(reason: $0) }
    }

    /// Leaves no detached pod behind. One that still serves returns to its ReplicaSet, which deletes the surplus pod.
    private func cleanUp() async throws {
        guard let pod = try await runningPod(), let name = pod.formerReplicaSet else { return }
        if pod.isReplaced {
            _ = try await client.delete(pod: id, uid: uid)
        } else if let set = try await replicaSet(name) {
            try await setMembership(true, inReplicaSet: name, uid: set.uid)
        }
    }

    /// The drain's timeout ends the attempts.
    private func evict() async throws {
        while ![.admitted, .gone, .namespaceTerminating].contains(try await client.evict(pod: id, uid: uid)) {
            try await time.sleep(until: time.now + Self.evictionInterval)
        }
    }

    // MARK: Requests

    /// A detached pod keeps an owner that is not its controller. Argo CD would otherwise prune a pod that has the
    /// application's label, and the garbage collector would not delete it with the Deployment.
    private func setMembership(_ isMember: Bool, inReplicaSet name: String, uid: String) async throws {
        let (hash, detached) = isMember ? (quoted(Self.hash(ofReplicaSet: name)), "null") : ("null", quoted(name))
        try await patch(
            """
            "labels":{"\(Self.hashLabel)":\(hash)},"annotations":{"\(Self.detachedAnnotation)":\(detached)},\
            "ownerReferences":[{"apiVersion":"apps/v1","kind":"ReplicaSet","name":\(quoted(name)),\
            "uid":\(quoted(uid)),"controller":\(isMember)}]
            """
        )
    }

    /// A Deployment names each ReplicaSet `NAME-HASH`.
    private static func hash(ofReplicaSet name: String) -> String { String(name.split(separator: "-").last ?? "") }

    /// - Parameter metadata: JSON members.
    private func patch(_ metadata: String) async throws {
        let request = APITransport.Request(
            method: .PATCH,
            path: podPath,
            purpose: "patch pods in namespace \(id.namespace)",
            json: #"{"metadata":{"uid":\#(quoted(uid)),\#(metadata)}}"#,
            contentType: "application/strategic-merge-patch+json"
        )
        try await client.writeRetryPolicy.run {
            try await client.requireLease()
            try await client.write(request, ignoringNotFound: true)
        }
    }

    private var podPath: String { "/api/v1/namespaces/\(id.namespace)/pods/\(id.name)" }

    /// Nil if the pod is gone or Terminating.
    private func runningPod() async throws -> OldPod? {
        let request = APITransport.Request(path: podPath, purpose: "get pods in namespace \(id.namespace)")
        let pod = try await client.writeRetryPolicy.run { try await client.getIfExists(request, Self.oldPod) }
        return pod?.head.uid == uid && pod?.head.isTerminating == false ? pod : nil
    }

    private static func oldPod(_ cursor: inout JSONCursor) throws -> OldPod {
        var pod = OldPod()
        func readContainer(_ cursor: inout JSONCursor) throws {
            try cursor.object(at: "lifecycle") { cursor in
                try cursor.object(at: "preStop") { cursor in
                    pod.hasPreStopHook = true
                    try cursor.skip()
                }
            }
        }
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try pod.head.read(&cursor, annotations: .only([detachedAnnotation, replacedAnnotation]))
            case "spec": try cursor.object(at: "containers") { try $0.array(readContainer) }
            default: try cursor.skip()
            }
        }
        return pod
    }

    private func replicaSet(_ name: String) async throws -> (workload: Workload, uid: String)? {
        // `docs/rbac.yaml` allows to list ReplicaSets, but not to get one.
        try await list("/apis/apps/v1", "replicasets", query: "fieldSelector=metadata.name%3D\(name)") { cursor in
            var (head, ahead) = (ObjectMetadata(), cursor)
            try ahead.object(at: "metadata") { try head.read(&$0, annotations: .none) }
            return (workload: try WorkloadController(kind: "ReplicaSet", json: &cursor).workload, uid: head.uid)
        }?.first
    }

    /// The ReplicaSet's status cannot tell, because it counts the old pod for a moment after the detachment.
    private func hasHealthyPod(ofReplicaSet name: String) async throws -> Bool {
        let query = "labelSelector=\(Self.hashLabel)%3D\(Self.hash(ofReplicaSet: name))"
        let pods = try await list("/api/v1", "pods", query: query) { try Pod(json: &$0) }
        return pods?.contains { $0.uid != uid && $0.owner?.name == name && $0.isHealthy } ?? false
    }

    private func list<Item: Sendable>(
        _ api: String,
        _ plural: String,
        query: String,
        _ item: (inout JSONCursor) throws -> Item
    ) async throws -> [Item]? {
        let path = "\(api)/namespaces/\(id.namespace)/\(plural)?\(query)"
        let request = APITransport.Request(path: path, purpose: "list \(plural)")
        return try await client.writeRetryPolicy.run {
            try await client.getIfExists(request) { cursor in
                var items: [Item] = []
                try cursor.object(at: "items") { items = try $0.list(item) }
                return items
            }
        }
    }

    /// Returns one label key for each Service that selects the pod.
    private func serviceSelectorKeys(of pod: ObjectMetadata) async throws -> Set<String> {
        let request = APITransport.Request(
            path: "/api/v1/namespaces/\(id.namespace)/services",
            purpose: "list services"
        )
        let selectors = try await client.readIfAllowed(request) { cursor in
            var selectors: [Labels] = []
            try cursor.object(at: "items") { cursor in
                try cursor.array { cursor in
                    try cursor.object(at: "spec") { try $0.object(at: "selector") { selectors.append(try $0.map()) } }
                }
            }
            return selectors
        }
        let matching = (selectors ?? []).filter { $0.allSatisfy { pod.labels[$0.key] == $0.value } }
        return Set(matching.compactMap { $0.keys.min() })
    }

    /// A NetworkPolicy might cut the connections of a pod that loses a label.
    private func reasonToKeepLabels() async throws -> String? {
        let request = APITransport.Request(
            path: "/apis/networking.k8s.io/v1/namespaces/\(id.namespace)/networkpolicies?limit=1",
            purpose: "list networkpolicies"
        )
        let count = try await client.readIfAllowed(request) { cursor in
            var count = 0
            try cursor.object(at: "items") { count = try $0.list { try $0.skip() }.count }
            return count
        }
        guard let count else {
            return """
                that could change which NetworkPolicies apply to the pod, and Evenkeel needs \
                docs/rbac-start-first.yaml to list them
                """
        }
        return count == 0 ? nil : "that could change which of the namespace's NetworkPolicies apply to the pod"
    }
}
