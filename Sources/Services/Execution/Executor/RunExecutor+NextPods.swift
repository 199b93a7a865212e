import BackendAPI
import ClusterModel
import Support

/// The dry runs of next pods in this process. An admission rule can be newer than the plan.
struct NextPodAnswers {
    fileprivate(set) var admission = PodAdmission()
    fileprivate var askedAt: [WorkloadID: Instant] = [:]
    fileprivate var isForbidden = false

    /// A refused workload is asked about again after this time, because a user may have repaired it.
    fileprivate static let retryInterval: Duration = .seconds(10)

    func added(to cluster: Cluster) -> Cluster {
        var cluster = cluster
        cluster.podAdmission = admission
        return cluster
    }
}

extension RunExecutor {
    /// Asks about the workloads on these nodes that are not admitted yet. Returns false if one of them is refused.
    @discardableResult
    func askAboutNextPods(on nodes: [String], in cluster: Cluster) async throws -> Bool {
        guard let api = control.podAdmission, !nextPods.isForbidden else { return true }
        let moving = cluster.movingWorkloads(on: Set(nodes))
        let due = moving.filter { id, _ in
            !nextPods.admission.admitted.contains(id)
                && nextPods.askedAt[id].map { time.now.since($0) >= NextPodAnswers.retryInterval } ?? true
        }
        do {
            let answers = try await api.dryRunNextPods(of: due)
            nextPods.admission.merge(answers)
        } catch let error as ClusterAPIError {
            DebugLog.dropped(error)
            if case .refused = error { nextPods.isForbidden = true }
        }
        for id in due.keys { nextPods.askedAt[id] = time.now }
        return moving.keys.allSatisfy { nextPods.admission.rejectionReasons[$0] == nil }
    }
}
