import ClusterModel

/// Evenkeel cannot read the replica count of some kinds, such as CloneSet. This type estimates it by counting pods.
///
/// The estimate drops if a lost pod is not replaced within one minute. An autoscaler might have removed that pod. Pods
/// evicted by the run lower it only if their controller is unknown. Such a controller might never replace them.
struct DesiredReplicaCountEstimator: Sendable {
    private(set) var wanted: [WorkloadID: Int] = [:]
    /// For each workload: the times when pods disappeared without an eviction by this run.
    private var podLossTimes: [WorkloadID: [Instant]] = [:]
    /// The pods of these workloads just before the watch failed. The next snapshot shows which pods have disappeared
    /// since.
    var podsBeforeWatchLoss: [Pod] = []

    private static let replacementTimeout: Duration = .seconds(60)

    /// Records the workload's current number of pods, and raises its estimated replicas if necessary.
    mutating func recordCount(_ pods: Int, of workload: WorkloadID, hasNewPod: Bool = false) {
        if pods >= wanted[workload, default: 0] {
            wanted[workload] = pods
            podLossTimes[workload] = nil
        } else if hasNewPod, podLossTimes[workload]?.isEmpty == false {
            podLossTimes[workload]?.removeFirst()
        }
    }

    /// Restores the workload's estimated replica count, `pods`, after a resume. Only `present` pods exist now. The
    /// missing pods must be back by `end`, or the estimate is lowered.
    mutating func restoreCount(_ pods: Int, of workload: WorkloadID, present: Int, until end: Instant) {
        if pods <= present { return }
        wanted[workload] = pods
        podLossTimes[workload] = Array(
            repeating: end + (Duration.zero - Self.replacementTimeout),
            count: pods - present
        )
    }

    /// Records that a pod of the workload has disappeared at `instant`.
    ///
    /// - Parameter missing: how many pods the workload lacks now. At most this many losses are recorded.
    mutating func recordLoss(podOf workload: WorkloadID, of missing: Int, at instant: Instant) {
        if podLossTimes[workload, default: []].count < missing { podLossTimes[workload, default: []].append(instant) }
    }

    /// Gives controllers more time to replace lost pods. While the watch was down, the API server might have been down
    /// too.
    mutating func extendDeadlines(by watchDowntime: Duration) {
        if watchDowntime > .zero { podLossTimes = podLossTimes.mapValues { $0.map { $0 + watchDowntime } } }
    }

    mutating func forget(_ workload: WorkloadID) { (wanted[workload], podLossTimes[workload]) = (nil, nil) }

    /// Lowers the estimated replicas by one for each lost pod that was not replaced in time. The run then no longer
    /// waits for these pods.
    ///
    /// - Returns: the workloads whose estimate was lowered.
    mutating func expireLosses(until now: Instant) -> [WorkloadID] {
        if podLossTimes.isEmpty { return [] }
        var changed: [WorkloadID] = []
        for (workload, instants) in podLossTimes {
            let recent = instants.filter { now.since($0) < Self.replacementTimeout }
            if recent.count == instants.count { continue }
            wanted[workload, default: 0] -= instants.count - recent.count
            podLossTimes[workload] = recent.isEmpty ? nil : recent
            changed.append(workload)
        }
        return changed
    }
}

/// Adds estimated replica counts, such as those of CloneSets, to the run's copy of the cluster. All checks then use
/// them as if they came from the API.
extension RunStateMachine {
    /// Applies a change from the watch to the run's in-memory copy of the cluster.
    ///
    /// - Returns: false if the change contains nothing new.
    mutating func applyChange(_ change: ClusterChange) -> Bool {
        let before: Pod? =
            switch change {
            case .pod(let pod): cluster?.pod(pod.id)
            case .podGone(let id, _): cluster?.pod(id)
            default: nil
            }
        guard cluster?.apply(change) == true else { return false }
        switch change {
        case .pod(let pod): trackPod(pod, isNew: pod.uid != before?.uid)
        case .podGone: if let before { trackLostPod(before) }
        case .workload(let workload): session.lastKnownReplicas.forget(workload.id)
        default: break
        }
        return true
    }

    /// Discards the run's in-memory copy of the cluster when the watch is interrupted. The cluster's state is unknown
    /// until the next snapshot.
    mutating func dropCluster() {
        if let cluster, !session.lastKnownReplicas.wanted.isEmpty {
            session.lastKnownReplicas.podsBeforeWatchLoss = cluster.snapshot.pods.filter {
                $0.workload.map { session.lastKnownReplicas.wanted[$0] != nil } ?? false
            }
        }
        cluster = nil
    }

    /// Replaces the run's in-memory copy of the cluster with a new snapshot.
    mutating func applySnapshot(_ snapshot: Cluster) {
        let earlier = cluster?.snapshot.pods ?? session.lastKnownReplicas.podsBeforeWatchLoss
        session.lastKnownReplicas.podsBeforeWatchLoss = []
        cluster = WatchedClusterCache(snapshot)
        for id in session.lastKnownReplicas.wanted.keys where snapshot.workloads[id] != nil {
            session.lastKnownReplicas.forget(id)
        }
        let unread = snapshot.pods.lazy.filter { $0.mayBeReplica && !$0.isFinished }.compactMap(\.workload)
        let present = Set(unread).filter { snapshot.workloads[$0] == nil }
        for id in present {
            let staying = cluster?.nonTerminatingPods(of: id) ?? 0
            if session.lastKnownReplicas.wanted[id] == nil { restorePodCount(of: id, present: staying) }
            session.lastKnownReplicas.recordCount(staying, of: id)
        }
        if session.lastKnownReplicas.wanted.isEmpty { return }
        for pod in earlier where hasGone(pod) { trackLostPod(pod) }
        for id in session.lastKnownReplicas.wanted.keys { storeEstimatedReplicas(id) }
    }

    /// After a resume, evicted pods might still be missing. So the estimate is restored from the healthy pods at the
    /// start of the wave.
    ///
    /// It expires after `timeouts.recover`, because an autoscaler might have removed those pods.
    private mutating func restorePodCount(of workload: WorkloadID, present: Int) {
        guard let lastNodeEventAt = recorded.lastNodeEventAt, now.since(lastNodeEventAt) < spec.timeouts.recover else {
            return
        }
        let end = lastNodeEventAt + spec.timeouts.recover
        session.lastKnownReplicas.restoreCount(
            recorded.healthyPodsAtWaveStart[workload, default: 0],
            of: workload,
            present: present,
            until: end
        )
    }

    private func hasGone(_ pod: Pod) -> Bool {
        guard let id = pod.workload, session.lastKnownReplicas.wanted[id] != nil else { return false }
        return cluster?.pod(pod.id)?.uid != pod.uid
    }

    /// Lowers the estimated replicas of workloads whose lost pods were not replaced in time. The run then no longer
    /// waits for these pods.
    mutating func expireLostPods() {
        if cluster == nil { return }
        for id in session.lastKnownReplicas.expireLosses(until: now) {
            // If the workload has no pod left, assume that it was deleted, and forget its estimated replicas.
            if cluster?.unfinishedPods[id] == nil { session.lastKnownReplicas.forget(id) }
            storeEstimatedReplicas(id)
        }
    }

    private mutating func trackPod(_ pod: Pod, isNew: Bool) {
        guard pod.mayBeReplica, let id = pod.workload else { return }
        let hasNewPod = isNew && !pod.isFinished
        guard session.lastKnownReplicas.wanted[id] != nil || hasNewPod && cluster?.workloads[id] == nil else { return }
        let staying = cluster?.nonTerminatingPods(of: id) ?? 0
        session.lastKnownReplicas.recordCount(staying, of: id, hasNewPod: hasNewPod)
        if pod.isFinished, !id.keepsReplicas {
            session.lastKnownReplicas.recordLoss(
                podOf: id,
                of: session.lastKnownReplicas.wanted[id, default: 0] - staying,
                at: now
            )
        }
        storeEstimatedReplicas(id)
    }

    private mutating func trackLostPod(_ pod: Pod) {
        guard let id = pod.workload, let wanted = session.lastKnownReplicas.wanted[id], !pod.isFinished else { return }
        let missing = wanted - (cluster?.nonTerminatingPods(of: id) ?? 0)
        if !id.keepsReplicas || !hasEvicted(pod) {
            session.lastKnownReplicas.recordLoss(podOf: id, of: missing, at: now)
        }
        storeEstimatedReplicas(id)
    }

    /// True if this run has evicted or deleted the pod.
    private func hasEvicted(_ pod: Pod) -> Bool {
        guard let node = pod.node else { return false }
        return nodes[node]?.leaving[pod.uid] != nil || isRelocating(pod.uid)
            || session.inFlight.effects(on: node).contains { $0.removes(pod) }
    }

    /// Stores the estimated replica count as a `Workload` in the run's in-memory copy of the cluster. Removes that
    /// `Workload` once no pod is missing.
    private mutating func storeEstimatedReplicas(_ id: WorkloadID) {
        let wanted = session.lastKnownReplicas.wanted[id, default: 0]
        if wanted > cluster?.unfinishedPods[id] ?? 0 {
            cluster?.apply(.workload(Workload(id: id, replicas: wanted)))
        } else if cluster?.workloads[id] != nil {
            cluster?.apply(.workloadGone(id))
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
