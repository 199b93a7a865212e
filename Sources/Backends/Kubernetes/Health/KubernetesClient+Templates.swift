package import BackendAPI
package import ClusterModel
import Foundation
import HTTP
import Support

/// Tests the pod templates of workloads by creating a pod in a server-side dry run.
///
/// If the API server rejects a template, an evicted pod gets no replacement. The workload's controller might not report
/// this problem.
extension KubernetesClient {
    private static let templateKinds = [
        ("Deployment", "deployments"), ("StatefulSet", "statefulsets"), ("DaemonSet", "daemonsets"),
    ]

    package func dryRunPodTemplates(of workloads: Set<WorkloadID>?) async throws -> PodDryRunResult {
        var trial = PodDryRunResult()
        for (kind, plural) in Self.templateKinds where workloads?.contains(where: { $0.kind == kind }) ?? true {
            for (workload, pod) in try await podManifests(of: kind, plural) where workloads?.contains(workload) ?? true
            {
                trial.testedWorkloadCount += 1
                if let reason = try await rejectionReason(of: pod, in: workload.namespace) {
                    trial.rejectionReasons[workload] = reason
                }
            }
        }
        return trial
    }

    /// Builds a pod manifest in JSON from the pod template of each workload of this kind.
    private func podManifests(of kind: String, _ plural: String) async throws -> [(WorkloadID, String)] {
        let request = APITransport.Request(path: "/apis/apps/v1/\(plural)", purpose: "list \(plural)")
        let bytes = try await retryPolicy.run {
            let answer = try await self.transport.exchange(request)
            guard answer.isSuccess else { throw APIStatus(answer).failure(request, at: self.transport.serverName) }
            return answer.bytes
        }
        let list = tryOrLog { try JSONSerialization.jsonObject(with: Data(bytes)) as? [String: Any] }
        return (list?["items"] as? [[String: Any]] ?? []).compactMap { Self.pod(of: $0, kind) }
    }

    private static func pod(of item: [String: Any], _ kind: String) -> (WorkloadID, String)? {
        let metadata = item["metadata"] as? [String: Any]
        let spec = item["spec"] as? [String: Any]
        guard let name = metadata?["name"] as? String, let namespace = metadata?["namespace"] as? String,
            let template = spec?["template"] as? [String: Any], var pod = template["spec"] as? [String: Any]
        else { return nil }
        // A StatefulSet adds the claims from `volumeClaimTemplates` to the pod's volumes.
        let claims = (spec?["volumeClaimTemplates"] as? [[String: Any]] ?? [])
            .compactMap { ($0["metadata"] as? [String: Any])?["name"] as? String }
        pod["volumes"] =
            (pod["volumes"] as? [[String: Any]] ?? []).filter { !claims.contains($0["name"] as? String ?? "") }
            + claims.map { ["name": $0, "persistentVolumeClaim": ["claimName": "\($0)-\(name)-0"]] }
        var head = template["metadata"] as? [String: Any] ?? [:]
        // Policies often except pods by their name, or refuse those without a controller.
        (head["name"], head["namespace"], head["generateName"]) = (nil, nil, "\(name)-")
        if let uid = metadata?["uid"] {
            let controller = kind == "Deployment" ? "ReplicaSet" : kind
            let owner: [String: Any] = [
                "apiVersion": "apps/v1", "kind": controller, "name": name, "uid": uid, "controller": true,
            ]
            head["ownerReferences"] = [owner]
        }
        let object: [String: Any] = ["apiVersion": "v1", "kind": "Pod", "metadata": head, "spec": pod]
        guard let data = tryOrLog({ try JSONSerialization.data(withJSONObject: object, options: .sortedKeys) }) else {
            return nil
        }
        return (WorkloadID(kind: kind, namespace: namespace, name: name), String(decoding: data, as: UTF8.self))
    }

    /// The reason why the API server would reject the pod. Nil if the server would create the pod.
    ///
    /// - Throws: `ClusterAPIError.refused` if the user may not create pods.
    private func rejectionReason(of pod: String, in namespace: String) async throws -> String? {
        let request = APITransport.Request(
            method: .POST,
            path: "/api/v1/namespaces/\(namespace)/pods?dryRun=All",
            purpose: "create pods in namespace \(namespace)",
            json: pod
        )
        return try await retryPolicy.run {
            let answer = try await self.transport.exchange(request)
            if answer.isSuccess { return nil }
            let status = APIStatus(answer)
            let isForbidden = status.code == 403 && status.message.contains("cannot create resource")
            if isForbidden || status.code == 401 || status.code >= 429 && !status.isDenial && !status.isWebhookFailure {
                throw status.failure(request, at: self.transport.serverName)
            }
            // Ignore an exceeded quota: the evicted pod frees its share for the replacement pod.
            return status.message.contains("exceeded quota") ? nil : status.message
        }
    }
}
