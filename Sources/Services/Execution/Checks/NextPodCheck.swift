import BackendAPI
import ClusterModel
import Rollout
import Support

/// Makes dry runs of the pods that will replace evicted ones. An admission rule can be newer than the plan.
actor NextPodCheck: RunPart {
    unowned let executor: RunExecutor
    private var admission = PodAdmission()
    private var askedAt: [WorkloadID: Instant] = [:]
    private var isForbidden = false

    init(_ executor: RunExecutor) { self.executor = executor }

    /// A refused workload is asked about again after this time, because a user may have repaired it.
    private static let retryInterval: Duration = .seconds(10)

    func addingAnswers(to cluster: Cluster) -> Cluster {
        var cluster = cluster
        cluster.podAdmission = admission
        return cluster
    }

    /// Asks about the workloads on these nodes that are not admitted yet. Returns false if one of them is refused.
    @discardableResult
    func askAboutNextPods(on nodes: [String], in cluster: Cluster) async throws -> Bool {
        guard let api = control.podAdmission, !isForbidden else { return true }
        let moving = cluster.movingWorkloads(on: Set(nodes))
        let due = moving.filter { id, _ in
            !admission.admitted.contains(id)
                && askedAt[id].map { time.now.since($0) >= Self.retryInterval } ?? true
        }
        do {
            let answers = try await api.dryRunNextPods(of: due)
            admission.merge(answers)
        } catch let error as ClusterAPIError {
            DebugLog.dropped(error)
            if case .refused = error { isForbidden = true }
        }
        for id in due.keys { askedAt[id] = time.now }
        return moving.keys.allSatisfy { admission.rejectionReasons[$0] == nil }
    }
}
