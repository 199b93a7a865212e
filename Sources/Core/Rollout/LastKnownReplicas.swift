import ClusterModel

/// Estimates the desired replicas of workloads whose controller objects Evenkeel does not read, such as a CloneSet. The
/// estimate is the number of pods that Evenkeel has seen for the workload.
///
/// If this run evicts a pod, the estimate stays the same, however long the replacement takes. If a pod disappears for
/// another reason and is not replaced within one minute, the estimate is lowered. So after an autoscaler scales the
/// workload down, the run does not wait for the removed pods.
///
/// A controller of an unknown kind may never replace pods. For such a controller, the one-minute limit also applies to
/// evicted pods.
struct LastKnownReplicas: Sendable {
    private(set) var wanted: [WorkloadID: Int] = [:]
    /// For each workload: the times when pods disappeared without an eviction by this run. If such a pod is not
    /// replaced within a minute, the workload's estimated replica count is lowered.
    private var losses: [WorkloadID: [Instant]] = [:]
    /// The pods as they were just before the watch on the cluster broke. Contains only the pods of workloads whose
    /// replica count Evenkeel estimates. A comparison with the next snapshot shows which pods have disappeared in the
    /// meantime.
    var lastSeen: [Pod] = []

    private static let replacementTimeout: Duration = .seconds(60)

    /// Records the workload's current number of pods, and raises the estimate of its desired replicas if necessary.
    ///
    /// - Parameter isMore: true if one of the pods is new, and replaces a missing pod.
    mutating func recordCount(_ pods: Int, of workload: WorkloadID, isMore: Bool = false) {
        if pods >= wanted[workload, default: 0] {
            wanted[workload] = pods
            losses[workload] = nil
        } else if isMore, losses[workload]?.isEmpty == false {
            losses[workload]?.removeFirst()
        }
    }

    /// Restores the workload's estimated replica count after the run is resumed. `pods` is the number of pods that the
    /// workload had earlier, and `present` is the number now. If the missing pods are not replaced by the time `end`,
    /// the estimate is lowered again.
    mutating func restoreCount(_ pods: Int, of workload: WorkloadID, present: Int, until end: Instant) {
        if pods <= present { return }
        wanted[workload] = pods
        losses[workload] = Array(repeating: end + (Duration.zero - Self.replacementTimeout), count: pods - present)
    }

    /// Records that a pod of the workload has disappeared at `instant`.
    ///
    /// - Parameter missing: the number of pods that the workload lacks now. Nothing is recorded if this many lost pods
    ///   are already on record.
    mutating func recordLoss(podOf workload: WorkloadID, of missing: Int, at instant: Instant) {
        if losses[workload, default: []].count < missing { losses[workload, default: []].append(instant) }
    }

    /// Gives controllers more time to replace pods that have disappeared. The extra time, `gap`, is how long the watch
    /// on the cluster was down. The API server may have been down too, and then no controller could replace a pod.
    mutating func extend(by gap: Duration) {
        if gap > .zero { losses = losses.mapValues { $0.map { $0 + gap } } }
    }

    mutating func forget(_ workload: WorkloadID) { (wanted[workload], losses[workload]) = (nil, nil) }

    /// Lowers the estimated replicas by one for each lost pod that was not replaced in time. The run then no longer
    /// waits for these pods.
    ///
    /// - Returns: the workloads whose estimate was lowered.
    mutating func expireLosses(until now: Instant) -> [WorkloadID] {
        if losses.isEmpty { return [] }
        var changed: [WorkloadID] = []
        for (workload, instants) in losses {
            let recent = instants.filter { now.since($0) < Self.replacementTimeout }
            if recent.count == instants.count { continue }
            wanted[workload, default: 0] -= instants.count - recent.count
            losses[workload] = recent.isEmpty ? nil : recent
            changed.append(workload)
        }
        return changed
    }
}

/// For some workloads, such as a CloneSet, Evenkeel does not read the desired replicas and estimates them instead. This
/// extension writes the estimates into the run's in-memory copy of the cluster, as if they came from the API. So all
/// checks of the run use the estimates, for example the disruption limits.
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
        case .workload(let workload): replicas.forget(workload.id)
        default: break
        }
        return true
    }

    /// Discards the run's in-memory copy of the cluster when the watch is interrupted. The cluster's state is unknown
    /// until the next snapshot.
    mutating func dropCluster() {
        if let cluster, !replicas.wanted.isEmpty {
            replicas.lastSeen = cluster.snapshot.pods.filter { $0.workload.map { replicas.wanted[$0] != nil } ?? false }
        }
        cluster = nil
    }

    /// Replaces the run's in-memory copy of the cluster with a new snapshot.
    mutating func applySnapshot(_ snapshot: Cluster) {
        let earlier = cluster?.snapshot.pods ?? replicas.lastSeen
        replicas.lastSeen = []
        cluster = WatchedClusterCache(snapshot)
        for id in replicas.wanted.keys where snapshot.workloads[id] != nil { replicas.forget(id) }
        let unread = snapshot.pods.lazy.filter { $0.mayBeReplica && !$0.isFinished }.compactMap(\.workload)
        let present = Set(unread).filter { snapshot.workloads[$0] == nil }
        for id in present {
            let staying = cluster?.stayingPods(of: id) ?? 0
            if replicas.wanted[id] == nil { restorePodCount(of: id, present: staying) }
            replicas.recordCount(staying, of: id)
        }
        if replicas.wanted.isEmpty { return }
        for pod in earlier where hasGone(pod) { trackLostPod(pod) }
        for id in replicas.wanted.keys { publishReplicas(id) }
    }

    /// Estimates the workload's desired replicas after the run is resumed. The current pod count may be too low,
    /// because the run may have evicted pods just before it stopped. So the estimate is the number of healthy pods at
    /// the start of the wave.
    ///
    /// However, an autoscaler may have removed the missing pods on purpose. So the run waits for them only until the
    /// timeout `recover` expires.
    private mutating func restorePodCount(of workload: WorkloadID, present: Int) {
        guard let lastNodeEventAt, now.since(lastNodeEventAt) < spec.timeouts.recover else { return }
        let end = lastNodeEventAt + spec.timeouts.recover
        replicas.restoreCount(baseline[workload, default: 0], of: workload, present: present, until: end)
    }

    private func hasGone(_ pod: Pod) -> Bool {
        guard let id = pod.workload, replicas.wanted[id] != nil else { return false }
        return cluster?.pod(pod.id)?.uid != pod.uid
    }

    /// Lowers the estimated replicas of workloads whose lost pods were not replaced in time. The run then no longer
    /// waits for these pods.
    mutating func expireLostPods() {
        if cluster == nil { return }
        for id in replicas.expireLosses(until: now) {
            // If the workload has no pod left, assume that it was deleted, and forget its estimated replicas.
            if cluster?.presentPods[id] == nil { replicas.forget(id) }
            publishReplicas(id)
        }
    }

    private mutating func trackPod(_ pod: Pod, isNew: Bool) {
        guard pod.mayBeReplica, let id = pod.workload else { return }
        let isMore = isNew && !pod.isFinished
        guard replicas.wanted[id] != nil || isMore && cluster?.workloads[id] == nil else { return }
        let staying = cluster?.stayingPods(of: id) ?? 0
        replicas.recordCount(staying, of: id, isMore: isMore)
        if pod.isFinished, !id.keepsReplicas {
            replicas.recordLoss(podOf: id, of: replicas.wanted[id, default: 0] - staying, at: now)
        }
        publishReplicas(id)
    }

    private mutating func trackLostPod(_ pod: Pod) {
        guard let id = pod.workload, let wanted = replicas.wanted[id], !pod.isFinished else { return }
        let missing = wanted - (cluster?.stayingPods(of: id) ?? 0)
        if !id.keepsReplicas || !hasEvicted(pod) { replicas.recordLoss(podOf: id, of: missing, at: now) }
        publishReplicas(id)
    }

    /// True if this run has evicted or deleted the pod.
    private func hasEvicted(_ pod: Pod) -> Bool {
        guard let node = pod.node else { return false }
        return nodes[node]?.leaving[pod.uid] != nil || isRelocating(pod.uid)
            || inFlight.effects(on: node).contains { $0.removes(pod) }
    }

    /// Writes the workload's estimated replica count into the run's in-memory copy of the cluster, as a `Workload`
    /// entry. The entry exists only while the workload has fewer pods than estimated; otherwise this method removes it.
    /// The entry has no other data, because Evenkeel does not read the workload's controller object.
    private mutating func publishReplicas(_ id: WorkloadID) {
        let wanted = replicas.wanted[id, default: 0]
        if wanted > cluster?.presentPods[id] ?? 0 {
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
