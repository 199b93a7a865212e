package import BackendAPI
package import ClusterModel
import HTTP

extension KubernetesClient: PullPodAPI {
    package func createPullPod(for request: ImagePullRequest) async throws -> ProbePodCreationResult {
        // A pod can use only the pull secrets of its own namespace.
        let namespaces =
            request.namespace.map { [$0] } ?? [ProbePodManifest.namespaces.own, ProbePodManifest.namespaces.fallback]
        let rights = request.namespace == nil ? "the latest docs/rbac.yaml" : "docs/rbac-pull-secrets.yaml"
        let (manifests, name) = (PullPodManifest.manifests(for: request), PullPodManifest.name(for: request.node))
        switch try await createFirstAdmitted(of: manifests, named: name, in: namespaces) {
        case .created(let pod): return .created(pod)
        case .noNamespace: return .refused(reason: "its namespace does not exist")
        case .noRight: return .refused(reason: "Evenkeel is not allowed to create it; apply \(rights)")
        case .refused(let reason): return .refused(reason: reason)
        }
    }

    package func status(ofPullPod pod: PodID) async throws -> PullPodStatus {
        let request = APITransport.Request(path: Self.path(of: pod), purpose: "get pods in namespace \(pod.namespace)")
        let found = try await retryPolicy.run { try await self.getIfExists(request) { try Pod(json: &$0) } }
        return found?.pullStatus ?? .removed
    }

    package func deletePullPod(_ pod: PodID) async throws { try await deleteProbePod(pod) }

    package func deleteAllPullPods() async throws {
        let selector = "\(OwnPodManifest.labelKey)%3D\(PullPodManifest.kind)"
        let pods = try await requester.get("/api/v1/pods?labelSelector=\(selector)&resourceVersion=0", to: "list pods")
        {
            cursor in
            var pods: [Pod] = []
            try cursor.object(at: "items") { pods = try $0.list { try Pod(json: &$0) } }
            return pods
        }
        for pod in pods where pod.isProbePod { try await deletePullPod(pod.id) }
    }
}
