import ClusterModel

/// Estimates the desired replicas of workloads whose controller objects Evenkeel does not read, such as a CloneSet. The
/// estimate is the number of pods that the workload has had.
///
/// If this run evicts a pod, the estimate stays the same, however long the replacement takes. If a pod disappears for
/// another reason and is not replaced within one minute, the estimate is lowered. So a scale-down by an autoscaler
/// cannot block the run.
///
/// A controller of an unknown kind may never replace pods. For such a controller, the one-minute limit also applies to
/// evicted pods.
struct LastKnownReplicas: Sendable {
    private(set) var wanted: [WorkloadID: Int] = [:]
    /// For each workload: the times when its pods disappeared without an eviction by this run. The times are kept as
    /// long as the workload has fewer pods than estimated.
    private var losses: [WorkloadID: [Instant]] = [:]
    /// The pods of the workloads with estimated replicas, as last seen before the watch of the cluster was interrupted.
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

    /// Sets the estimate of the workload's desired replicas to an earlier pod count, `pods`. Only `present` pods exist
    /// now. If the missing pods are not replaced by `end`, the estimate is lowered again.
    mutating func restoreCount(_ pods: Int, of workload: WorkloadID, present: Int, until end: Instant) {
        if pods <= present { return }
        wanted[workload] = pods
        losses[workload] = Array(repeating: end + (Duration.zero - Self.replacementTimeout), count: pods - present)
    }

    /// Records that a pod of the workload has disappeared at `instant`.
    ///
    /// - Parameter missing: the number of pods that the workload lacks now. At most this many losses are recorded,
    ///   because all other lost pods have been replaced.
    mutating func recordLoss(podOf workload: WorkloadID, of missing: Int, at instant: Instant) {
        if losses[workload, default: []].count < missing { losses[workload, default: []].append(instant) }
    }

    /// Gives lost pods more time to be replaced. `gap` is the time for which the watch of the cluster was interrupted.
    /// While the API was down, no controller could replace a pod.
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

/// Writes estimated replica counts into the run's in-memory copy of the cluster, as if they had been read from the API.
/// So all checks use the estimates: the disruption limits, the validation of a wave, and the decision that a wave is
/// finished.
extension RunStateMachine {
    /// Applies a change of the cluster.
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
        cluster = LiveCluster(snapshot)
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

    /// After a resume, restores the workload's pod count that the run's previous process saw. The current count may be
    /// too low, because that process may have just evicted pods. The run waits for the missing pods only until the
    /// recovery timeout, because an autoscaler may have removed them.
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

    /// Adds the workload with its estimated replicas to the run's in-memory copy of the cluster, if the workload lacks
    /// pods. Otherwise removes that entry again. The entry has only a replica count, because nothing else is known
    /// about the workload.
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
