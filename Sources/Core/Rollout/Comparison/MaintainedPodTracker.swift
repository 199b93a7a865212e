import ClusterModel

/// Follows the pods that do not serve on maintained nodes.
struct MaintainedPodTracker: Sendable {
    /// A pod on a maintained node that does not serve, or has not shown it yet.
    struct Entry: Sendable {
        enum State: Equatable, Sendable {
            case notReady
            /// The pod is Ready, and no connection has been tried yet.
            case awaitsConnection
            case unreachable(reason: LocalizableMessage, mayOpenLater: Bool)
            /// The pod is Ready, but is not the equal of its predecessor. Only ``PodTraitTracker`` has such entries.
            case lacks(PodTrait)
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
    private var crashes: [String: (first: Instant, last: Instant)] = [:]
    /// When each pod that is not Ready was last seen to restart, by UID.
    private var lastRestarts: [String: Instant] = [:]
    /// The UIDs of the pods to which a connection has been tried without a failure.
    private var checkedPods: Set<String> = []
    /// The fingerprints of the controllers that this process has seen with a healthy pod.
    private(set) var healthyOwners: Set<UInt32> = []
    /// The restart count of each pod that has been Ready on a maintained node, by UID.
    private var restartCounts: [String: Int] = [:]
    /// The pods whose last restart is not in the journal yet.
    var newRestarts: [Pod] = []
    /// The broken pods of the baseline whose recovery is not in the journal yet.
    var recoveredPods: Set<UInt32> = []
    /// The last pod that has made its node a suspect, if it was not Ready then. A pod that got no sandbox does not
    /// count, because its workload's code has never run.
    private(set) var unstartedSuspect: PodID?

    mutating func suspect(_ id: PodID) {
        let pod = entries[id].flatMap { $0.state == .notReady ? $0.pod : nil }
        unstartedSuspect = pod?.phase == .running || pod?.startProblem != nil ? id : nil
    }

    /// When the kubelet first reported an error of the pod. Nil while its containers run, because a slow start after
    /// one crash is no crash loop.
    func firstCrash(of pod: Pod) -> Instant? { pod.hasKubeletError ? crashes[pod.uid]?.first : nil }

    func lastRestart(of pod: Pod) -> Instant? { lastRestarts[pod.uid] }

    mutating func rememberOwner(of pod: Pod) {
        if pod.isHealthy, let owner = PodBaseline.fingerprint(ofOwnerOf: pod) { healthyOwners.insert(owner) }
    }

    /// Returns true if the pod has restarted since it was Ready. Crashes before that belong to its start.
    ///
    /// - Parameter earlierCount: the restart count that an earlier process has seen.
    mutating func hasRestarted(_ pod: Pod, earlierCount: Int?) -> Bool {
        guard let known = restartCounts[pod.uid] ?? earlierCount ?? (pod.ready ? pod.restarts : nil) else {
            return false
        }
        restartCounts[pod.uid] = pod.restarts
        return pod.restarts > known
    }

    mutating func forgetRestarts(of pod: Pod) { restartCounts[pod.uid] = nil }

    mutating func observe(
        _ pod: Pod,
        of workload: WorkloadID,
        onMaintained node: String,
        needsConnection: Bool,
        at now: Instant
    ) {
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
            if pod.restarts > (known?.state == .notReady ? known?.pod.restarts : nil) ?? 0 {
                lastRestarts[pod.uid] = now
            }
            if pod.hasKubeletError { crashes[pod.uid, default: (now, now)].last = now }
            entries[pod.id] = entry
        }
    }

    mutating func apply(_ result: PodReachability.Result, to pod: Pod, at now: Instant) {
        guard let node = pod.node, let workload = pod.workload else { return }
        let state: Entry.State
        switch result {
        case .reached, .unknown:
            checkedPods.insert(pod.uid)
            entries[pod.id] = nil
            return
        case .noData(let reason):
            // Only a pod that has never been tried must wait for an answer.
            guard entries[pod.id]?.state == .awaitsConnection else { return }
            state = .unreachable(reason: reason, mayOpenLater: true)
        case .failed(let reason, let mayOpenLater):
            state = .unreachable(reason: reason, mayOpenLater: mayOpenLater && !checkedPods.contains(pod.uid))
        }
        let since = entries[pod.id]?.since ?? now
        entries[pod.id] = Entry(pod: pod, node: node, workload: workload, state: state, since: since)
    }

    mutating func remove(_ pod: Pod) {
        checkedPods.remove(pod.uid)
        (crashes[pod.uid], restartCounts[pod.uid], lastRestarts[pod.uid]) = (nil, nil, nil)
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
    }

    mutating func forget(_ node: String) {
        entries = entries.filter { $0.value.node != node }
        failedStarts[node] = nil
    }
}

extension Pod {
    /// Equal for the pods that one controller has made from one template.
    var revision: String {
        "\(id.namespace)/\(owner?.kind ?? "")/\(owner?.name ?? id.name)/\(labels["controller-revision-hash"] ?? "")"
    }

    /// True if a container has crashed, or cannot be created.
    var hasKubeletError: Bool { startProblem != nil || lastExitReason != nil }

    /// True while the pod waits for its volumes, its sandbox or its first image.
    var isWithoutNetwork: Bool { phase == .pending && !isPendingWithAddress }
}
