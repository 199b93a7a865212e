package import BackendAPI
package import ClusterModel
import HTTP
import Support
import Synchronization

/// The API server's answer to the creation of a probe pod or a pull pod.
enum OwnPodCreation: Sendable {
    case created(PodID)
    case noNamespace
    case noRight
    case refused(reason: String)
}

extension KubernetesClient: ProbePodAPI {
    private static let missingNamespaceReason =
        "the namespace \(ProbePodManifest.namespaces.own) does not exist; apply docs/rbac.yaml to create it"

    package func createProbePod(on node: String, sandboxImage: String?) async throws -> ProbePodCreationResult {
        do {
            var image = sandboxImage
            if image == nil { image = try await listedPauseImage(on: node) ?? watched.pauseImage }
            let outcome = try await sendProbePod(on: node, image: image, isDryRun: false)
            probeNamespace.withLock { $0 = if case .created(let pod) = outcome { pod.namespace } else { nil } }
            switch outcome {
            case .created(let pod): return .created(pod)
            case .noNamespace: return .refused(reason: Self.missingNamespaceReason)
            case .noRight:
                return .refused(reason: "Evenkeel is not allowed to create it; apply the latest docs/rbac.yaml")
            case .refused(let reason): return .refused(reason: reason)
            }
        } catch let error as ClusterAPIError {
            if case .unreachable = error { throw error }
            return .refused(reason: "\(error)")
        }
    }

    /// Sends the probe pod as a server-side dry run.
    package func comparisonGap(on node: String, in cluster: Cluster) async throws -> ComparisonGap? {
        // No watch runs during a plan, so the images of the other nodes come from the snapshot.
        let others = cluster.nodes.lazy.compactMap { ProbePodManifest.pauseImage(among: $0.images?.sorted() ?? []) }
        let listed = try await listedPauseImage(on: node)
        switch try await sendProbePod(on: node, image: listed ?? others.first, isDryRun: true) {
        case .created(let pod): return try await mayAskKubelet(about: pod) ? nil : .noRightToAskKubelet
        case .noNamespace: return .probePodRefused(reason: Self.missingNamespaceReason)
        case .noRight: return .noRightToCreateProbePod
        case .refused(let reason): return .probePodRefused(reason: reason)
        }
    }

    /// The API server checks the right before it looks for the pod, which a dry run has not created.
    private func mayAskKubelet(about pod: PodID) async throws -> Bool {
        let logs = APITransport.Request(path: Self.path(of: pod) + "/log", purpose: "get pods/log", accept: "*/*")
        var stream = logs
        (stream.method, stream.path, stream.purpose) = (
            .POST, Self.path(of: pod) + "/portforward", "create pods/portforward"
        )
        for request in [logs, stream] where APIStatus(try await transport.exchange(request)).isForbidden {
            return false
        }
        return true
    }

    private func sendProbePod(on node: String, image: String?, isDryRun: Bool) async throws -> OwnPodCreation {
        let (own, fallback) = (ProbePodManifest.namespaces.own, ProbePodManifest.namespaces.fallback)
        let namespaces = probeNamespace.withLock({ $0 }) == fallback ? [fallback] : [own, fallback]
        return try await createFirstAdmitted(
            of: ProbePodManifest.manifests(on: node, image: image ?? ProbePodManifest.fallbackImage),
            named: ProbePodManifest.name(for: node),
            in: namespaces,
            isDryRun: isDryRun
        )
    }

    package func status(ofProbePod pod: PodID, explain: Bool) async throws -> ProbePodStatus {
        if let known = watched.probePod(pod)?.state.status, !explain || known == .started { return known }
        let request = APITransport.Request(path: Self.path(of: pod), purpose: "get pods in namespace \(pod.namespace)")
        let state = try await retryPolicy.run { try await self.getIfExists(request) { try ParsedProbePod(json: &$0) } }
        guard let state else { return .removed(reason: "the probe pod \(pod) was deleted") }
        guard explain, case .waiting(let reason) = state.status else { return state.status }
        do {
            return try await kubeletWarning(about: pod, uid: state.uid).map { .failing(reason: $0) } ?? state.status
        } catch let error as ClusterAPIError {
            return .waiting(reason: "\(reason); the pod's events could not be read (\(error))")
        }
    }

    package func deleteProbePod(_ pod: PodID) async throws {
        try await retryPolicy.run { try await self.deleteOnce(pod) }
    }

    /// Creates a probe pod or a pull pod in the first namespace that exists, from the first manifest that is admitted.
    ///
    /// - Returns: the first refusal, if no manifest is admitted.
    func createFirstAdmitted(
        of manifests: [String],
        named name: String,
        in namespaces: [String],
        isDryRun: Bool = false
    ) async throws -> OwnPodCreation {
        var refusals: [OwnPodCreation] = []
        for manifest in manifests {
            let outcome: OwnPodCreation = try await retryPolicy.run {
                for namespace in namespaces {
                    let pod = PodID(namespace: namespace, name: name)
                    if let answer = try await self.create(pod, manifest, isDryRun: isDryRun) { return answer }
                }
                return OwnPodCreation.noNamespace
            }
            guard case .refused = outcome else { return outcome }
            refusals.append(outcome)
        }
        return refusals[0]
    }

    /// - Returns: nil if the pod's namespace does not exist.
    private func create(_ pod: PodID, _ manifest: String, isDryRun: Bool) async throws -> OwnPodCreation? {
        let query = isDryRun ? "?dryRun=All" : ""
        let request = APITransport.Request(
            method: .POST,
            path: "/api/v1/namespaces/\(pod.namespace)/pods\(query)",
            purpose: "create pods in namespace \(pod.namespace)",
            json: manifest
        )
        if !isDryRun { try await requireLease() }
        let answer = try await transport.exchange(request)
        // The API server finds a conflict of names only after it has admitted the pod.
        if isDryRun, answer.isSuccess || answer.status == 409 { return .created(pod) }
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
        case 403 where status.isForbidden: return .noRight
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

    private func listedPauseImage(on node: String) async throws -> String? {
        if let known = watched.node(node) { return known.pauseImage }
        let request = APITransport.Request(path: "/api/v1/nodes/\(node)", purpose: "get nodes")
        let read = try await retryPolicy.run {
            try await self.getIfExists(request) { try WatchedNodesAndProbePods.WatchedNode(json: &$0) }
        }
        if let read { watched.record(read) }
        return read?.pauseImage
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
