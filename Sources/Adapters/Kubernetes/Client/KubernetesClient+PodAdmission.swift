package import BackendAPI
package import ClusterModel
import Foundation
import HTTP
import Support

/// Tests the pod templates of workloads by creating a pod in a server-side dry run.
///
/// If the API server rejects a template, an evicted pod gets no replacement. The workload's controller might not report
/// this problem.
extension KubernetesClient: PodAdmissionAPI {
    private struct NextPod: Sendable {
        var workload: WorkloadID
        var json: String
        /// True for the copy of a running pod. A webhook can make it invalid, by adding a container a second time.
        var isCopy = false
    }

    private static let templateKinds = [
        "Deployment": "deployments", "StatefulSet": "statefulsets", "DaemonSet": "daemonsets",
    ]
    /// The service accounts in `kube-system` that create the pods of these workloads.
    private static let controllers = [
        "Deployment": "replicaset-controller", "StatefulSet": "statefulset-controller",
        "DaemonSet": "daemon-set-controller",
    ]
    private static let concurrentDryRuns = 8

    package var podAdmission: (any PodAdmissionAPI)? { self }

    package func dryRunNextPods(of workloads: [WorkloadID: PodID]?) async throws -> PodAdmission {
        var all = PodAdmission()
        guard let workloads = workloads?.sorted(by: { $0.key < $1.key }) else {
            for (kind, plural) in Self.templateKinds.sorted(by: <) {
                for pod in try await nextPods(of: kind, plural, at: plural) { all.merge(try await answer(to: pod)) }
            }
            return all
        }
        // The first request goes alone, so that a missing right costs only one refusal in the audit log.
        for batch in [workloads.prefix(1), workloads.dropFirst()] {
            let answers = try await Array(batch).concurrentMap(limit: Self.concurrentDryRuns) { workload, running in
                guard let pod = try await self.nextPod(of: workload, after: running) else { return PodAdmission() }
                return try await self.answer(to: pod)
            }
            for answer in answers { all.merge(answer) }
        }
        return all
    }

    private func nextPod(of workload: WorkloadID, after running: PodID) async throws -> NextPod? {
        guard let plural = Self.templateKinds[workload.kind] else { return try await copy(of: running, in: workload) }
        // `docs/rbac.yaml` allows to list workloads, but not to get one.
        let path = "namespaces/\(workload.namespace)/\(plural)?fieldSelector=metadata.name%3D\(workload.name)"
        return try await nextPods(of: workload.kind, plural, at: path).first { $0.workload == workload }
    }

    private func nextPods(of kind: String, _ plural: String, at path: String) async throws -> [NextPod] {
        let list = try await jsonObject(at: "/apis/apps/v1/\(path)", purpose: "list \(plural)")
        return (list["items"] as? [[String: Any]] ?? []).compactMap { Self.pod(of: $0, kind) }
    }

    /// Empty if the object is gone.
    private func jsonObject(at path: String, purpose: String) async throws -> [String: Any] {
        let request = APITransport.Request(path: path, purpose: purpose)
        let data = try await retryPolicy.run {
            let answer = try await self.transport.exchange(request)
            if answer.status == 404 { return Data("{}".utf8) }
            guard answer.isSuccess else { throw APIStatus(answer).failure(request, at: self.transport.serverName) }
            return Data(answer.bytes)
        }
        return tryOrLog { try JSONSerialization.jsonObject(with: data) as? [String: Any] } ?? [:]
    }

    /// Evenkeel cannot read the template of a custom controller, so a running pod stands for its next one.
    private func copy(of id: PodID, in workload: WorkloadID) async throws -> NextPod? {
        let pod = try await jsonObject(at: "/api/v1/namespaces/\(id.namespace)/pods/\(id.name)", purpose: "get pods")
        guard let metadata = pod["metadata"] as? [String: Any], var spec = pod["spec"] as? [String: Any] else {
            return nil
        }
        for field in ["nodeName", "ephemeralContainers", "priority", "overhead"] { spec[field] = nil }
        var head = metadata.filter { ["labels", "annotations"].contains($0.key) }
        head["generateName"] = "\(workload.name)-"
        // `blockOwnerDeletion` can need a right on the owner.
        head["ownerReferences"] = (metadata["ownerReferences"] as? [[String: Any]])?.map {
            $0.filter { $0.key != "blockOwnerDeletion" }
        }
        return Self.manifest(head, spec).map { NextPod(workload: workload, json: $0, isCopy: true) }
    }

    private static func manifest(_ head: [String: Any], _ spec: [String: Any]) -> String? {
        let object: [String: Any] = ["apiVersion": "v1", "kind": "Pod", "metadata": head, "spec": spec]
        return tryOrLog { String(decoding: try JSONSerialization.data(withJSONObject: object), as: UTF8.self) }
    }

    private static func pod(of item: [String: Any], _ kind: String) -> NextPod? {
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
        let workload = WorkloadID(kind: kind, namespace: namespace, name: name)
        return manifest(head, pod).map { NextPod(workload: workload, json: $0) }
    }

    /// Empty if the API server's answer says nothing about the real next pod.
    private func answer(to pod: NextPod) async throws -> PodAdmission {
        let (own, isByPolicy) = try await dryRun(pod, as: nil)
        // A policy can judge the user, and the real pod comes from its controller.
        guard isByPolicy, let account = Self.controllers[pod.workload.kind], await mayImpersonate(account) else {
            return own
        }
        let user = "system:serviceaccount:kube-system:\(account)"
        return await tryOrLog { try await dryRun(pod, as: user).answer } ?? own
    }

    /// Asks first, because a refused impersonation looks like an attack in the audit log.
    private func mayImpersonate(_ account: String) async -> Bool {
        await tryOrLog { try await isAllowed(to: "impersonate", "serviceaccounts", named: account, in: "kube-system") }
            ?? false
    }

    private func dryRun(_ pod: NextPod, as user: String?) async throws -> (answer: PodAdmission, isByPolicy: Bool) {
        let namespace = pod.workload.namespace
        let request = APITransport.Request(
            method: .POST,
            path: "/api/v1/namespaces/\(namespace)/pods?dryRun=All",
            purpose: "create pods in namespace \(namespace)",
            json: pod.json,
            impersonatedUser: user
        )
        return try await retryPolicy.run {
            let answer = try await self.transport.exchange(request)
            var result = PodAdmission()
            if answer.isSuccess {
                result.admitted = [pod.workload]
                return (result, false)
            }
            let status = APIStatus(answer)
            let isForbidden = status.code == 403 && status.message.contains("cannot create resource")
            if isForbidden || status.code == 401 || status.code >= 429 && !status.isDenial && !status.isWebhookFailure {
                throw status.failure(request, at: self.transport.serverName)
            }
            // Quotas are checked last, and the evicted pod frees its share for the replacement pod.
            if status.message.contains("exceeded quota") {
                result.admitted = [pod.workload]
            } else if status.isDenial || status.isWebhookFailure || status.code == 403
                || status.code == 422 && !pod.isCopy
            {
                // The generated name is that of no real pod, and would make each answer look new.
                result.rejectionReasons[pod.workload] = String(
                    status.message.trimmingPrefix(#/pods "[^"]*" is forbidden: /#)
                )
            }
            return (result, status.isDenial)
        }
    }
}
