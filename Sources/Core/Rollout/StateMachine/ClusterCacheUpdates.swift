import ClusterModel

/// Keeps the run's copy of the cluster up to date, and adds estimated replica counts to it, such as those of CloneSets.
/// All checks then use them as if they came from the API.
enum ClusterCacheUpdates {
    /// Applies a change from the watch to the run's in-memory copy of the cluster.
    ///
    /// - Returns: false if the change contains nothing new.
    static func applyChange(_ change: ClusterChange, in run: inout RunView) -> Bool {
        let before: Pod? =
            switch change {
            case .pod(let pod): run.cluster?.pod(pod.id)
            case .podGone(let id, _): run.cluster?.pod(id)
            default: nil
            }
        guard run.cluster?.apply(change) == true else { return false }
        switch change {
        case .pod(let pod): trackPod(pod, isNew: pod.uid != before?.uid, in: &run)
        case .podGone: if let before { trackLostPod(before, in: &run) }
        case .workload(let workload): run.session.lastKnownReplicas.forget(workload.id)
        default: break
        }
        return true
    }

    /// Discards the run's in-memory copy of the cluster when the watch is interrupted. The cluster's state is unknown
    /// until the next snapshot.
    static func dropCluster(in run: inout RunView) {
        if let cluster = run.cluster, !run.session.lastKnownReplicas.wanted.isEmpty {
            run.session.lastKnownReplicas.podsBeforeWatchLoss = cluster.snapshot.pods.filter {
                $0.workload.map { run.session.lastKnownReplicas.wanted[$0] != nil } ?? false
            }
        }
        run.cluster = nil
    }

    /// Replaces the run's in-memory copy of the cluster with a new snapshot.
    static func applySnapshot(_ snapshot: Cluster, in run: inout RunView) {
        let earlier = run.cluster?.snapshot.pods ?? run.session.lastKnownReplicas.podsBeforeWatchLoss
        run.session.lastKnownReplicas.podsBeforeWatchLoss = []
        run.cluster = WatchedClusterCache(snapshot)
        for id in run.session.lastKnownReplicas.wanted.keys where snapshot.workloads[id] != nil {
            run.session.lastKnownReplicas.forget(id)
        }
        let unread = snapshot.pods.lazy.filter { $0.mayBeReplica && !$0.isFinished }.compactMap(\.workload)
        let present = Set(unread).filter { snapshot.workloads[$0] == nil }
        for id in present {
            let staying = run.cluster?.nonTerminatingPods(of: id) ?? 0
            if run.session.lastKnownReplicas.wanted[id] == nil { restorePodCount(of: id, present: staying, in: &run) }
            run.session.lastKnownReplicas.recordCount(staying, of: id)
        }
        if run.session.lastKnownReplicas.wanted.isEmpty { return }
        for pod in earlier where hasGone(pod, in: run) { trackLostPod(pod, in: &run) }
        for id in run.session.lastKnownReplicas.wanted.keys { storeEstimatedReplicas(id, in: &run) }
    }

    /// After a resume, evicted pods might still be missing. So the estimate is restored from the healthy pods at the
    /// start of the wave.
    ///
    /// It expires after `timeouts.recover`, because an autoscaler might have removed those pods.
    private static func restorePodCount(of workload: WorkloadID, present: Int, in run: inout RunView) {
        guard let lastNodeEventAt = run.recorded.lastNodeEventAt,
            run.now.since(lastNodeEventAt) < run.spec.timeouts.recover
        else {
            return
        }
        let end = lastNodeEventAt + run.spec.timeouts.recover
        run.session.lastKnownReplicas.restoreCount(
            run.recorded.healthyPodsAtWaveStart[workload, default: 0],
            of: workload,
            present: present,
            until: end
        )
    }

    private static func hasGone(_ pod: Pod, in run: RunView) -> Bool {
        guard let id = pod.workload, run.session.lastKnownReplicas.wanted[id] != nil else { return false }
        return run.cluster?.pod(pod.id)?.uid != pod.uid
    }

    /// Lowers the estimated replicas of workloads whose lost pods were not replaced in time. The run then no longer
    /// waits for these pods.
    static func expireLostPods(in run: inout RunView) {
        if run.cluster == nil { return }
        for id in run.session.lastKnownReplicas.expireLosses(until: run.now) {
            // If the workload has no pod left, assume that it was deleted, and forget its estimated replicas.
            if run.cluster?.unfinishedPods[id] == nil { run.session.lastKnownReplicas.forget(id) }
            storeEstimatedReplicas(id, in: &run)
        }
    }

    private static func trackPod(_ pod: Pod, isNew: Bool, in run: inout RunView) {
        guard pod.mayBeReplica, let id = pod.workload else { return }
        let hasNewPod = isNew && !pod.isFinished
        guard run.session.lastKnownReplicas.wanted[id] != nil || hasNewPod && run.cluster?.workloads[id] == nil else {
            return
        }
        let staying = run.cluster?.nonTerminatingPods(of: id) ?? 0
        run.session.lastKnownReplicas.recordCount(staying, of: id, hasNewPod: hasNewPod)
        if pod.isFinished, !id.keepsReplicas {
            run.session.lastKnownReplicas.recordLoss(
                podOf: id,
                of: run.session.lastKnownReplicas.wanted[id, default: 0] - staying,
                at: run.now
            )
        }
        storeEstimatedReplicas(id, in: &run)
    }

    private static func trackLostPod(_ pod: Pod, in run: inout RunView) {
        guard let id = pod.workload, let wanted = run.session.lastKnownReplicas.wanted[id], !pod.isFinished else {
            return
        }
        let missing = wanted - (run.cluster?.nonTerminatingPods(of: id) ?? 0)
        if !id.keepsReplicas || !hasEvicted(pod, in: run) {
            run.session.lastKnownReplicas.recordLoss(podOf: id, of: missing, at: run.now)
        }
        storeEstimatedReplicas(id, in: &run)
    }

    /// True if this run has evicted or deleted the pod.
    private static func hasEvicted(_ pod: Pod, in run: RunView) -> Bool {
        guard let node = pod.node else { return false }
        return run.nodes[node]?.leaving[pod.uid] != nil || run.isRelocating(pod.uid)
            || run.session.inFlight.effects(on: node).contains { $0.removes(pod) }
    }

    /// Stores the estimated replica count as a `Workload` in the run's in-memory copy of the cluster. Removes that
    /// `Workload` once no pod is missing.
    private static func storeEstimatedReplicas(_ id: WorkloadID, in run: inout RunView) {
        let wanted = run.session.lastKnownReplicas.wanted[id, default: 0]
        if wanted > run.cluster?.unfinishedPods[id] ?? 0 {
            run.cluster?.apply(.workload(Workload(id: id, replicas: wanted)))
        } else if run.cluster?.workloads[id] != nil {
            run.cluster?.apply(.workloadGone(id))
        }
    }
}

extension RunEffect {
    fileprivate func removes(_ pod: Pod) -> Bool {
        switch self {
        case .evict(_, _, let uid), .delete(_, _, let uid, _): uid == pod.uid
        case .evacuate: true
        default: false
        }
    }
}
