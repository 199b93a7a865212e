import BackendAPI
import ClusterModel
import HTTP
import Synchronization

/// Moves the only pod of a Deployment without an outage, by a rollout restart.
///
/// A rollout restart starts the new pod before the old pod ends. The old node is cordoned, so the new pod starts on
/// another node.
extension KubernetesClient {
    /// This pod template annotation holds the UID of the moved pod. It prevents a second rollout restart for the same
    /// pod.
    private static let movedPodAnnotation = "evenkeel.io/moved-pod"

    /// The fields of a Deployment that show the state of its rollout.
    struct DeploymentRolloutState {
        var version = ""
        var replicas = 1
        /// True if the Deployment is paused, so that it creates no new pod.
        var isPaused = false
        var movedPod: String?
        /// True if all pods have the current template and no old pod is left.
        var isDone = false
        var readyPods = 0
        var minReadySeconds = 0
        /// The Deployment's own `minReadySeconds`. Set only while Evenkeel delays the rollout.
        var savedMinReadySeconds: Int?
    }

    /// Moves a Deployment's only pod so that the new pod starts before the old pod stops.
    ///
    /// - Returns: nil if the pod must be evicted as usual.
    func moveByRolloutRestart(_ pod: PodID, _ uid: String) async throws -> EvictionOutcome? {
        let candidates = startFirstCandidates(for: pod)
        if candidates.isEmpty { return nil }
        return try await writeRetryPolicy.run {
            guard let owner = try await self.replicaSet(of: pod, uid),
                let deployment = candidates.first(where: { "\($0.name)-\(owner.hash)" == owner.name }),
                // Check again that the Deployment has only one replica. A user or an autoscaler might have scaled it up
                // since it was last listed.
                let rollout = try await self.rollout(of: deployment), rollout.replicas == 1, !rollout.isPaused
            else { return nil }
            if rollout.movedPod == uid { return .admitted }
            guard rollout.isDone else {
                // A successor that does not start must be able to leave its node, or the rollout never ends.
                if owner.isStarting { return nil }
                return .denied(message: "a rollout of \(deployment.namespace)/\(deployment.name) is under way")
            }
            try await self.requireLease()
            try await self.write(self.restart(deployment, rollout.version, for: uid))
            return .admitted
        }
    }

    /// The start-first Deployments that might own the pod, judged by its name.
    func startFirstCandidates(for pod: PodID) -> Set<WorkloadID> {
        startFirstDeployments.withLock { $0 }.filter {
            $0.namespace == pod.namespace && pod.name.hasPrefix("\($0.name)-")
        }
    }

    /// The pod's ReplicaSet and template hash. Nil if the pod is gone, or has no ReplicaSet as its owner.
    private func replicaSet(
        of pod: PodID,
        _ uid: String
    ) async throws -> (name: String, hash: String, isStarting: Bool)? {
        let path = "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)"
        let purpose = "get pods in namespace \(pod.namespace)"
        let seen = try await getIfExists(APITransport.Request(path: path, purpose: purpose)) {
            try Pod(json: &$0, JSONParseCache())
        }
        guard let seen, seen.uid == uid, let owner = seen.owner, owner.kind == "ReplicaSet" else { return nil }
        return seen.labels["pod-template-hash"].map { (owner.name, $0, !seen.ready && seen.phase != .unknown) }
    }

    private func restart(_ deployment: WorkloadID, _ version: String, for uid: String) -> APITransport.Request {
        APITransport.Request(
            method: .PATCH,
            path: Self.path(of: deployment),
            purpose: "patch deployments in namespace \(deployment.namespace)",
            json: """
                {"metadata":{"resourceVersion":\(quoted(version))},\
                "spec":{"template":{"metadata":{"annotations":{"\(Self.movedPodAnnotation)":\(quoted(uid))}}}}}
                """,
            contentType: "application/merge-patch+json"
        )
    }

    static func path(of deployment: WorkloadID) -> String {
        "/apis/apps/v1/namespaces/\(deployment.namespace)/deployments/\(deployment.name)"
    }

    func rollout(of deployment: WorkloadID) async throws -> DeploymentRolloutState? {
        let purpose = "get deployments in namespace \(deployment.namespace)"
        return try await getIfExists(APITransport.Request(path: Self.path(of: deployment), purpose: purpose)) {
            cursor in
            var rollout = DeploymentRolloutState()
            var head = ObjectMetadata()
            var counts: [String: Int] = [:]
            try cursor.object { cursor, key in
                switch key {
                case "metadata": try head.read(&cursor, annotations: .one(Self.ownMinReadyAnnotation))
                case "spec":
                    try cursor.object { cursor, key in
                        switch key {
                        case "replicas": rollout.replicas = try cursor.integer() ?? 1
                        case "minReadySeconds": rollout.minReadySeconds = try cursor.integer() ?? 0
                        case "paused": rollout.isPaused = try cursor.boolean()
                        case "template":
                            var template = ObjectMetadata()
                            try cursor.object(at: "metadata") {
                                try template.read(&$0, annotations: .one(Self.movedPodAnnotation))
                            }
                            rollout.movedPod = template.annotations[Self.movedPodAnnotation]
                        default: try cursor.skip()
                        }
                    }
                case "status":
                    try cursor.object { cursor, key in
                        switch key {
                        case "observedGeneration": counts["seen"] = try cursor.integer()
                        case "replicas": counts["all"] = try cursor.integer()
                        case "readyReplicas": rollout.readyPods = try cursor.integer() ?? 0
                        case "updatedReplicas": counts["new"] = try cursor.integer()
                        default: try cursor.skip()
                        }
                    }
                default: try cursor.skip()
                }
            }
            rollout.version = head.resourceVersion
            rollout.savedMinReadySeconds = head.annotations[Self.ownMinReadyAnnotation].flatMap { Int($0) }
            rollout.isDone = counts["seen"] ?? 0 >= head.generation && counts["all"] == 1 && counts["new"] == 1
            return rollout
        }
    }
}
