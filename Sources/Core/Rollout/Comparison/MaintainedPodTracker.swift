import ClusterModel

/// Follows the pods that do not serve on maintained nodes, and what the same workloads do on the other nodes.
struct MaintainedPodTracker: Sendable {
    /// A pod on a maintained node that does not serve, or has not shown it yet.
    struct Entry: Sendable {
        enum State: Equatable, Sendable {
            case notReady
            /// The pod is Ready, and no connection has been tried yet.
            case awaitsConnection
            case unreachable(reason: LocalizableMessage, mayOpenLater: Bool)
        }

        var pod: Pod
        var node: String
        var workload: WorkloadID
        var state: State
        var since: Instant
    }

    /// The pods of a workload that have ended on one node before they were Ready. Swarm and ECS replace such tasks.
    struct FailedStarts: Sendable {
        var last: Entry
        var count = 1
    }

    /// A crashing container can be Ready for a moment. A new crash within this time continues the earlier ones.
    private static let crashMemory: Duration = .seconds(60)

    private(set) var entries: [PodID: Entry] = [:]
    private(set) var failedStarts: [String: [WorkloadID: FailedStarts]] = [:]
    /// For each workload that has failed on a node without maintenance: that node.
    private(set) var failsElsewhere: [WorkloadID: String] = [:]
    private var crashes: [String: (first: Instant, last: Instant)] = [:]
    /// The UIDs of the pods to which a connection has been tried without a failure.
    private var checkedPods: Set<String> = []
    /// The controllers that have had a healthy pod. The ReplicaSet of a bad rollout is not among them.
    private var healthyOwners: [WorkloadID: Set<OwnerReference>] = [:]
    private var notReadyElsewhere: [WorkloadID: Set<PodID>] = [:]
    /// The pods that have not been Ready since the first snapshot. Nil before that snapshot.
    private var neverReady: Set<PodID>?

    /// True if such a pod has worked before, and none has failed on a node without maintenance.
    func isExpectedToServe(_ entry: Entry) -> Bool {
        failsElsewhere[entry.workload] == nil
            && entry.pod.owner.map { healthyOwners[entry.workload]?.contains($0) == true } == true
    }

    func isNotReadyElsewhere(_ workload: WorkloadID) -> Bool { notReadyElsewhere[workload]?.isEmpty == false }

    /// When the kubelet first reported an error of the pod. Nil while its containers run, because a slow start after
    /// one crash is no crash loop.
    func firstCrash(of pod: Pod) -> Instant? { pod.hasKubeletError ? crashes[pod.uid]?.first : nil }

    mutating func observe(_ pod: Pod, of workload: WorkloadID, onUntouched node: String) {
        rememberOwner(of: pod, workload)
        if pod.terminating || pod.isFinished {
            // The pod was never seen healthy, so nothing is required of its successor.
            if neverReady?.remove(pod.id) != nil { failsElsewhere[workload] = node }
            notReadyElsewhere[workload]?.remove(pod.id)
        } else if pod.ready {
            neverReady?.remove(pod.id)
            notReadyElsewhere[workload]?.remove(pod.id)
        } else {
            notReadyElsewhere[workload, default: []].insert(pod.id)
            if pod.hasKubeletError { failsElsewhere[workload] = node }
        }
    }

    mutating func observe(
        _ pod: Pod,
        of workload: WorkloadID,
        onMaintained node: String,
        needsConnection: Bool,
        at now: Instant
    ) {
        rememberOwner(of: pod, workload)
        notReadyElsewhere[workload]?.remove(pod.id)
        if pod.terminating { entries[pod.id] = nil }
        if pod.terminating || pod.isFinished { return remove(pod) }
        let known = entries[pod.id].flatMap { $0.pod.uid == pod.uid ? $0 : nil }
        var entry = Entry(pod: pod, node: node, workload: workload, state: .notReady, since: now)
        if known?.state == .notReady {
            crashes[pod.uid]?.last = now
        } else if crashes[pod.uid].map({ now.since($0.last) > Self.crashMemory }) == true {
            crashes[pod.uid] = nil
        }
        if pod.ready {
            failedStarts[node]?[workload] = nil
            if let known, known.state != .notReady { return }
            entry.state = .awaitsConnection
            entries[pod.id] = needsConnection && !checkedPods.contains(pod.uid) ? entry : nil
        } else {
            if let known, known.state == .notReady { entry.since = known.since }
            if pod.hasKubeletError { crashes[pod.uid, default: (now, now)].last = now }
            entries[pod.id] = entry
        }
    }

    mutating func apply(_ result: PodReachability.Result, to pod: Pod, at now: Instant) {
        guard let node = pod.node, let workload = pod.workload else { return }
        guard case .failed(let reason, let mayOpenLater) = result else {
            checkedPods.insert(pod.uid)
            entries[pod.id] = nil
            return
        }
        let state = Entry.State.unreachable(
            reason: reason,
            mayOpenLater: mayOpenLater && !checkedPods.contains(pod.uid)
        )
        let since = entries[pod.id]?.since ?? now
        entries[pod.id] = Entry(pod: pod, node: node, workload: workload, state: state, since: since)
    }

    mutating func remove(_ pod: Pod) {
        checkedPods.remove(pod.uid)
        crashes[pod.uid] = nil
        if let workload = pod.workload { notReadyElsewhere[workload]?.remove(pod.id) }
        guard let entry = entries.removeValue(forKey: pod.id), entry.state == .notReady else { return }
        // Pods that started together count once, because a scale-down also removes several at a time.
        let earlier = failedStarts[entry.node]?[entry.workload]
        if let earlier, entry.since.since(earlier.last.since) < .seconds(1) { return }
        failedStarts[entry.node, default: [:]][entry.workload] = FailedStarts(
            last: entry,
            count: (earlier?.count ?? 0) + 1
        )
    }

    /// Forgets the pods that the snapshot does not have. Call this after its pods were observed.
    mutating func finishSnapshot(_ cluster: WatchedClusterCache) {
        for entry in entries.values where cluster.pod(entry.pod.id)?.uid != entry.pod.uid { remove(entry.pod) }
        notReadyElsewhere = notReadyElsewhere.mapValues { $0.filter { cluster.pod($0) != nil } }
        neverReady = neverReady ?? Set(notReadyElsewhere.values.joined())
    }

    mutating func forget(_ node: String) {
        entries = entries.filter { $0.value.node != node }
        failedStarts[node] = nil
    }

    private mutating func rememberOwner(of pod: Pod, _ workload: WorkloadID) {
        if pod.isHealthy, let owner = pod.owner { healthyOwners[workload, default: []].insert(owner) }
    }
}

extension Pod {
    /// True if a container has crashed, or cannot be created.
    fileprivate var hasKubeletError: Bool { startProblem != nil || lastExitReason != nil }

    /// True while the pod waits for its volumes, its sandbox or its first image.
    var isWithoutNetwork: Bool { phase == .pending && !isPendingWithAddress }
}
