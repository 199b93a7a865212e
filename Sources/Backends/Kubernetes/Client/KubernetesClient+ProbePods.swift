package import BackendAPI
package import ClusterModel
import HTTP
import Support
import Synchronization

extension KubernetesClient: ProbePodAPI {
    package func createProbePod(on node: String) async throws -> ProbePodCreationResult {
        do {
            return try await retryPolicy.run {
                let image = try await self.probeImage(on: node)
                let manifest = ProbePodManifest.manifest(on: node, image: image)
                let (own, fallback) = (ProbePodManifest.namespaces.own, ProbePodManifest.namespaces.fallback)
                for namespace in self.probeNamespace.withLock({ $0 }) == fallback ? [fallback] : [own, fallback] {
                    let pod = PodID(namespace: namespace, name: ProbePodManifest.name(for: node))
                    guard let outcome = try await self.create(pod, manifest) else { continue }
                    self.probeNamespace.withLock { $0 = if case .created = outcome { namespace } else { nil } }
                    return outcome
                }
                return .refused(
                    reason: "the namespace \(ProbePodManifest.namespaces.own) is missing: apply docs/rbac.yaml"
                )
            }
        } catch let error as ClusterAPIError {
            if case .unreachable = error { throw error }
            return .refused(reason: "\(error)")
        }
    }

    package func status(ofProbePod pod: PodID, explain: Bool) async throws -> ProbePodStatus {
        if let known = watched.probePod(pod)?.state.status, !explain || known == .started { return known }
        let request = APITransport.Request(path: Self.path(of: pod), purpose: "get pods in namespace \(pod.namespace)")
        let state = try await retryPolicy.run { try await self.getIfExists(request) { try ParsedProbePod(json: &$0) } }
        guard let state else { return .removed(reason: "the probe pod \(pod) was deleted") }
        guard explain, case .waiting(let reason) = state.status else { return state.status }
        do {
            return .waiting(reason: try await kubeletWarning(about: pod, uid: state.uid) ?? reason)
        } catch let error as ClusterAPIError {
            return .waiting(reason: "\(reason) (its events cannot be read: \(error))")
        }
    }

    package func deleteProbePod(_ pod: PodID) async throws {
        try await retryPolicy.run { try await self.deleteOnce(pod) }
    }

    /// Creates a probe pod or a pull pod from `manifest`.
    ///
    /// - Parameter rights: the file that gives the right to create the pod.
    /// - Returns: nil if the pod's namespace does not exist.
    func create(
        _ pod: PodID,
        _ manifest: String,
        rights: String = "the present docs/rbac.yaml"
    ) async throws -> ProbePodCreationResult? {
        let request = APITransport.Request(
            method: .POST,
            path: "/api/v1/namespaces/\(pod.namespace)/pods",
            purpose: "create pods in namespace \(pod.namespace)",
            json: manifest
        )
        try await requireLease()
        let answer = try await transport.exchange(request)
        if answer.isSuccess {
            let created = tryOrLog {
                try answer.read(for: request, at: transport.serverName) {
                    try WatchedNodesAndProbePods.ProbePod(json: &$0)
                }
            }
            watched.recordCreation(of: pod, created)
            return .created(pod)
        }
        let status = APIStatus(answer)
        let failure = status.failure(request, at: transport.serverName)
        switch status.code {
        case 404: return nil
        case 409:
            // An old probe pod exists. It might have started before the maintenance ended, so it proves nothing. Delete
            // it, and try again.
            try await deleteOnce(pod)
            throw WriteConflictError(error: failure.error)
        case 403 where status.isForbidden:
            return .refused(reason: "no right to create it: apply \(rights)")
        default:
            if failure.isRetryable, !status.isWebhookFailure { throw failure }
            return .refused(reason: status.message)
        }
    }

    private func deleteOnce(_ pod: PodID) async throws {
        let request = APITransport.Request(
            method: .DELETE,
            path: Self.path(of: pod),
            purpose: "delete pods in namespace \(pod.namespace)",
            json: #"{"apiVersion":"v1","kind":"DeleteOptions","gracePeriodSeconds":0}"#
        )
        try await requireLease()
        try await write(request, ignoringNotFound: true)
    }

    private func probeImage(on node: String) async throws -> String {
        if let known = watched.node(node) { return known.probeImage }
        let request = APITransport.Request(path: "/api/v1/nodes/\(node)", purpose: "get nodes")
        let read = try await getIfExists(request) { try WatchedNodesAndProbePods.WatchedNode(json: &$0) }
        if let read { watched.record(read) }
        return read?.probeImage ?? ProbePodManifest.image(among: [])
    }

    private static let warningReasons: Set = [
        "FailedCreatePodSandBox", "FailedCreatePodContainer", "NetworkNotReady", "FailedMount", "FailedAttachVolume",
        "Unhealthy",
    ]

    package func kubeletWarning(about pod: PodID, uid: String) async throws -> String? {
        let path = "/api/v1/namespaces/\(pod.namespace)/events?fieldSelector=involvedObject.uid%3D\(uid)"
        return try await requester.get(path, to: "list events in namespace \(pod.namespace)") { cursor in
            var events: [[String: String]] = []
            try cursor.object(at: "items") { events = try $0.list { try $0.map() } }
            let failed = events.last { Self.warningReasons.contains($0["reason"] ?? "") }
            return failed?["message"]?.split(whereSeparator: \.isNewline).first.map(String.init)
        }
    }

    static func path(of pod: PodID) -> String { "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)" }
}
