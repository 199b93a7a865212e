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

    private static let patience: Duration = .seconds(60)

    /// - Parameter isMore: one of the pods is new, and takes the place of one that is missing.
    mutating func see(_ pods: Int, of workload: WorkloadID, isMore: Bool = false) {
        if pods >= wanted[workload, default: 0] {
            wanted[workload] = pods
            losses[workload] = nil
        } else if isMore, losses[workload]?.isEmpty == false {
            losses[workload]?.removeFirst()
        }
    }

    /// Takes over how many pods there were before; those that are missing now are given up at the end.
    mutating func recall(_ pods: Int, of workload: WorkloadID, present: Int, until end: Instant) {
        if pods <= present { return }
        wanted[workload] = pods
        losses[workload] = Array(repeating: end + (Duration.zero - Self.patience), count: pods - present)
    }

    /// - Parameter missing: how many pods the workload lacks; others that went have been replaced.
    mutating func lose(podOf workload: WorkloadID, of missing: Int, at instant: Instant) {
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
    mutating func giveUp(until now: Instant) -> [WorkloadID] {
        if losses.isEmpty { return [] }
        var changed: [WorkloadID] = []
        for (workload, instants) in losses {
            let recent = instants.filter { now.since($0) < Self.patience }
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
    mutating func follow(_ change: ClusterChange) -> Bool {
        let before: Pod? =
            switch change {
            case .pod(let pod): view?.pod(pod.id)
            case .podGone(let id, _): view?.pod(id)
            default: nil
            }
        guard view?.apply(change) == true else { return false }
        switch change {
        case .pod(let pod): remember(pod, isNew: pod.uid != before?.uid)
        case .podGone: if let before { lose(before) }
        case .workload(let workload): replicas.forget(workload.id)
        default: break
        }
        return true
    }

    /// Nobody can look at the cluster until there is a new list.
    mutating func loseSight() {
        if let view, !replicas.wanted.isEmpty {
            replicas.lastSeen = view.picture.pods.filter { $0.workload.map { replicas.wanted[$0] != nil } ?? false }
        }
        view = nil
    }

    /// Takes in a new list of all there is.
    mutating func begin(with cluster: Cluster) {
        let earlier = view?.picture.pods ?? replicas.lastSeen
        replicas.lastSeen = []
        view = LiveCluster(cluster)
        for id in replicas.wanted.keys where cluster.workloads[id] != nil { replicas.forget(id) }
        let unread = cluster.pods.lazy.filter { $0.mayBeReplica && !$0.isFinished }.compactMap(\.workload)
        let present = Set(unread).filter { cluster.workloads[$0] == nil }
        for id in present {
            let staying = view?.stayingPods(of: id) ?? 0
            if replicas.wanted[id] == nil { recallPods(of: id, present: staying) }
            replicas.see(staying, of: id)
        }
        if replicas.wanted.isEmpty { return }
        for pod in earlier where hasGone(pod) { lose(pod) }
        for id in replicas.wanted.keys { show(id) }
    }

    /// What an earlier process of the run has seen, which may have taken pods a moment ago. Those that are not there again in
    /// the time that a wave has to recover never will be: an autoscaler may have removed them.
    private mutating func recallPods(of workload: WorkloadID, present: Int) {
        guard let workedAt, now.since(workedAt) < outline.deadlines.recover else { return }
        let end = workedAt + outline.deadlines.recover
        replicas.recall(baseline[workload, default: 0], of: workload, present: present, until: end)
    }

    private func hasGone(_ pod: Pod) -> Bool {
        guard let id = pod.workload, replicas.wanted[id] != nil else { return false }
        return view?.pod(pod.id)?.uid != pod.uid
    }

    /// Gives up pods that nobody has made again in time.
    mutating func giveUpLosses() {
        if view == nil { return }
        for id in replicas.giveUp(until: now) {
            // None is left: somebody has deleted the workload.
            if view?.presentPods[id] == nil { replicas.forget(id) }
            show(id)
        }
    }

    private mutating func remember(_ pod: Pod, isNew: Bool) {
        guard pod.mayBeReplica, let id = pod.workload else { return }
        let isMore = isNew && !pod.isFinished
        guard replicas.wanted[id] != nil || isMore && view?.workloads[id] == nil else { return }
        let staying = view?.stayingPods(of: id) ?? 0
        replicas.see(staying, of: id, isMore: isMore)
        if pod.isFinished, !id.keepsReplicas {
            replicas.lose(podOf: id, of: replicas.wanted[id, default: 0] - staying, at: now)
        }
        show(id)
    }

    private mutating func lose(_ pod: Pod) {
        guard let id = pod.workload, let wanted = replicas.wanted[id], !pod.isFinished else { return }
        let missing = wanted - (view?.stayingPods(of: id) ?? 0)
        if !id.keepsReplicas || !hasTaken(pod) { replicas.lose(podOf: id, of: missing, at: now) }
        show(id)
    }

    /// Whether the pod went because this run wanted it to.
    private func hasTaken(_ pod: Pod) -> Bool {
        guard let node = pod.node else { return false }
        return nodes[node]?.leaving[pod.uid] != nil || isRelocating(pod.uid)
            || inFlight.effects(on: node).contains { $0.takes(pod) }
    }

    /// Only while pods are missing: nothing else that the entry of a workload says is known of this one.
    private mutating func show(_ id: WorkloadID) {
        let wanted = replicas.wanted[id, default: 0]
        if wanted > view?.presentPods[id] ?? 0 {
            view?.apply(.workload(Workload(id: id, replicas: wanted)))
        } else if view?.workloads[id] != nil {
            view?.apply(.workloadGone(id))
        }
    }
}

extension RunEffect {
    fileprivate func takes(_ pod: Pod) -> Bool {
        switch self {
        case .evict(_, _, let uid), .delete(_, _, let uid, _): uid == pod.uid
        case .evacuate: true
        default: false
        }
    }
}
