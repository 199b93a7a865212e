package import BackendAPI
package import ClusterModel
import HTTP

extension KubernetesClient: PullPodAPI {
    package func createPullPod(for request: ImagePullRequest) async throws -> ProbePodCreationResult {
        var refusals: [ProbePodCreationResult] = []
        for manifest in PullPodManifest.manifests(for: request) {
            let outcome = try await createPullPod(for: request, manifest)
            guard case .refused = outcome else { return outcome }
            refusals.append(outcome)
        }
        return refusals[0]
    }

    private func createPullPod(for request: ImagePullRequest, _ manifest: String) async throws -> ProbePodCreationResult
    {
        // A pod can use only the pull secrets of its own namespace.
        let namespaces =
            request.namespace.map { [$0] } ?? [ProbePodManifest.namespaces.own, ProbePodManifest.namespaces.fallback]
        let rights = request.namespace == nil ? "the present docs/rbac.yaml" : "docs/rbac-pull-secrets.yaml"
        return try await retryPolicy.run {
            for namespace in namespaces {
                let pod = PodID(namespace: namespace, name: PullPodManifest.name(for: request.node))
                if let outcome = try await self.create(pod, manifest, rights: rights) { return outcome }
            }
            return .refused(reason: "its namespace is missing")
        }
    }

    package func status(ofPullPod pod: PodID) async throws -> PullPodStatus {
        let request = APITransport.Request(path: Self.path(of: pod), purpose: "get pods in namespace \(pod.namespace)")
        let found = try await retryPolicy.run { try await self.getIfExists(request) { try Pod(json: &$0) } }
        return found?.pullStatus ?? .removed
    }

    package func deletePullPod(_ pod: PodID) async throws { try await deleteProbePod(pod) }

    package func deleteAllPullPods() async throws {
        let selector = "\(PullPodManifest.label.key)%3D\(PullPodManifest.label.value)"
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
