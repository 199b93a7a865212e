import ClusterModel

/// How many pods those workloads want whose controllers nobody reads, such as a CloneSet: as many as they have had.
///
/// A pod that this run has taken is missed until there is another one, however long that takes. One that goes otherwise is
/// missed for a minute: by then its controller has made another one, or somebody has scaled it down. So an autoscaler does not
/// hold the run up. The same is true for all pods of a controller that nobody knows: it may never make one again.
struct LastKnownReplicas: Sendable {
    private(set) var wanted: [WorkloadID: Int] = [:]
    /// When pods went that this run has not taken, as long as their workloads miss any.
    private var losses: [WorkloadID: [Instant]] = [:]
    /// Their pods as they were before the cluster went out of sight.
    var lastSeen: [Pod] = []

    private static let replacementTimeout: Duration = .seconds(60)

    /// - Parameter isMore: one of the pods is new, and takes the place of one that is missing.
    mutating func recordCount(_ pods: Int, of workload: WorkloadID, isMore: Bool = false) {
        if pods >= wanted[workload, default: 0] {
            wanted[workload] = pods
            losses[workload] = nil
        } else if isMore, losses[workload]?.isEmpty == false {
            losses[workload]?.removeFirst()
        }
    }

    /// Takes over how many pods there were before; those that are missing now are given up at the end.
    mutating func restoreCount(_ pods: Int, of workload: WorkloadID, present: Int, until end: Instant) {
        if pods <= present { return }
        wanted[workload] = pods
        losses[workload] = Array(repeating: end + (Duration.zero - Self.replacementTimeout), count: pods - present)
    }

    /// - Parameter missing: how many pods the workload lacks; others that went have been replaced.
    mutating func recordLoss(podOf workload: WorkloadID, of missing: Int, at instant: Instant) {
        if losses[workload, default: []].count < missing { losses[workload, default: []].append(instant) }
    }

    /// While nobody could look, no controller could make a pod again either.
    mutating func extend(by gap: Duration) {
        if gap > .zero { losses = losses.mapValues { $0.map { $0 + gap } } }
    }

    mutating func forget(_ workload: WorkloadID) { (wanted[workload], losses[workload]) = (nil, nil) }

    /// Gives up pods that nobody has made again in time.
    ///
    /// - Returns: workloads that want fewer pods from now on.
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

/// What is remembered stands in the picture of the cluster as if it had been read there, so that it holds for every rule: for
/// budgets, for proofs, and for the end of a wave.
extension RunStateMachine {
    /// Takes in a change of the cluster.
    ///
    /// - Returns: false where it says nothing new.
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

    /// Nobody can look at the cluster until there is a new list.
    mutating func dropCluster() {
        if let cluster, !replicas.wanted.isEmpty {
            replicas.lastSeen = cluster.snapshot.pods.filter { $0.workload.map { replicas.wanted[$0] != nil } ?? false }
        }
        cluster = nil
    }

    /// Takes in a new list of all there is.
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

    /// What an earlier process of the run has seen, which may have taken pods a moment ago. Those that are not there again in
    /// the time that a wave has to recover never will be: an autoscaler may have removed them.
    private mutating func restorePodCount(of workload: WorkloadID, present: Int) {
        guard let lastNodeEventAt, now.since(lastNodeEventAt) < spec.timeouts.recover else { return }
        let end = lastNodeEventAt + spec.timeouts.recover
        replicas.restoreCount(baseline[workload, default: 0], of: workload, present: present, until: end)
    }

    private func hasGone(_ pod: Pod) -> Bool {
        guard let id = pod.workload, replicas.wanted[id] != nil else { return false }
        return cluster?.pod(pod.id)?.uid != pod.uid
    }

    /// Gives up pods that nobody has made again in time.
    mutating func expireLostPods() {
        if cluster == nil { return }
        for id in replicas.expireLosses(until: now) {
            // None is left: somebody has deleted the workload.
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

    /// Whether the pod went because this run wanted it to.
    private func hasEvicted(_ pod: Pod) -> Bool {
        guard let node = pod.node else { return false }
        return nodes[node]?.leaving[pod.uid] != nil || isRelocating(pod.uid)
            || inFlight.effects(on: node).contains { $0.removes(pod) }
    }

    /// Only while pods are missing: nothing else that the entry of a workload says is known of this one.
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
