package import ClusterModel
import Planning

/// The limits on evictions: Jobs, disruption budgets, and the number of pods that leave at once.
extension RunStateMachine {
    /// True for a batch pod, such as a Job's pod, that the drain must not evict now. The user's policy for Jobs says to
    /// wait for such a pod to finish.
    func isAwaitedJob(_ pod: Pod, _ progress: NodeProgress) -> Bool {
        guard pod.isBatch else { return false }
        return mustEndByItself(pod) || jobDeadline(for: progress).map { now < $0 } ?? false
    }

    /// True for a batch pod that the drain does not evict, however long it runs.
    private func mustEndByItself(_ pod: Pod) -> Bool {
        guard spec.jobs.awaitsEnd(ofBarePod: pod) else { return spec.jobs == .never }
        return !spec.waivers.contains {
            $0.rule == .barePod && now < $0.expires && ["\(pod.id)", pod.node].contains($0.subject)
        }
    }

    /// Describes the batch pods that the node's drain waits for. Nil if there are none.
    package func jobWaitMessage(on node: String) -> String? {
        let pods = cluster?.pods(on: node).filter { $0.isEvictable && $0.isBatch && !$0.terminating } ?? []
        guard spec.jobs.waitsForJobs, let first = pods.map(\.id).min() else { return nil }
        let work = pods.count == 1 ? "\(first) has" : "\(first) and \(pods.count - 1) more have"
        let limit =
            if case .wait(let limit) = spec.jobs { ", for \(DurationFormatter.text(limit)) at most" } else { "" }
        return "\(node): waits until \(work) ended\(limit)"
    }

    /// Returns the deadline for the drain's wait for Job pods to finish. Nil if the user's policy sets no deadline.
    func jobDeadline(for progress: NodeProgress) -> Instant? {
        if case .wait(let limit) = spec.jobs { progress.phaseStartedAt + limit } else { nil }
    }

    /// The data that the pod's eviction would lose without a waiver. The pod might have arrived after the validation of
    /// its wave.
    func unwaivedDataLoss(onEvicting pod: Pod, _ cluster: WatchedClusterCache) -> DataLoss? {
        cluster.snapshot.dataLosses(onEvicting: pod).first {
            !$0.isWaived(for: pod, by: spec.waivers.filter { now < $0.expires })
        }
    }

    /// True if the run moves the pod by starting its replacement first. A pod that must wait for its own node is evicted.
    package func startsReplacementFirst(of id: PodID, uid: String) -> Bool {
        guard let pod = cluster?.pod(id), pod.uid == uid, pod.startsFirst, pod.isHealthy else { return false }
        return pod.workload.flatMap { recorded.waitingForNode[$0] } ?? 0 == 0
    }

    /// True while an eviction request has no answer.
    var isEvicting: Bool { session.inFlight.nodeEffects.contains { if case .evict = $0 { true } else { false } } }

    private static let maxEvictionsOnSlowServer = 4
    /// Each request without an answer has its own connection to the API server.
    private static let maxEvictionRequests = 48

    /// Returns how many more evictions may start, under the limit for concurrent evictions.
    func freeEvictionSlots() -> Int {
        let requestedEvictions = session.inFlight.nodeEffects.count { if case .evict = $0 { true } else { false } }
        let byPolicy = spec.maxConcurrentEvictions.map { $0 - nodes.values.reduce(0) { $0 + $1.leaving.count } } ?? .max
        return max(
            0,
            min(byPolicy, isServerSlow ? Self.maxEvictionsOnSlowServer : Self.maxEvictionRequests) - requestedEvictions
        )
    }

    /// The pods that count as unavailable although they might look healthy, by UID. They are being evicted, or are on a
    /// node in maintenance.
    func leavingPods(_ cluster: WatchedClusterCache) -> [String: PodID] {
        var leaving = podsDownWithNodes(cluster)
        for progress in nodes.values { leaving.merge(progress.leaving) { first, _ in first } }
        for effect in session.inFlight.nodeEffects {
            switch effect {
            case .evict(_, let pod, let uid), .delete(_, let pod, let uid, _): leaving[uid] = pod
            default: break
            }
        }
        return leaving
    }

    func makeBudgetTracker(_ cluster: WatchedClusterCache) -> AllowedEvictionTracker {
        AllowedEvictionTracker(
            cluster,
            defaultBudget: spec.defaultBudget,
            waivers: spec.waivers.filter { now < $0.expires },
            healthyBefore: recorded.healthyPodsAtWaveStart,
            leaving: leavingPods(cluster),
            pinnedPodCounts: pinnedPodCounts
        )
    }

    /// By cordoned node and workload: the number of pods that can run only on that node.
    private var pinnedPodCounts: [String: [WorkloadID: Int]] {
        if recorded.waitingForNode.isEmpty { return [:] }
        return nodes.filter { $0.value.isCordoned }.reduce(into: [:]) { found, node in
            let carried = session.workloadsToRecover[node.key]
            found[node.key] = recorded.waitingForNode.filter { carried?.contains($0.key) ?? true }
        }
    }

    /// Returns the action for a pod when PDBs block the rest of the drain. The run can still request the eviction,
    /// because a Kubernetes operator might react to it. Later the run deletes the pod, if the user allows bypassing the
    /// PDB.
    func effectForBlockedPod(
        for pod: Pod,
        _ permission: AllowedEvictionTracker.EvictionDecision,
        on node: String,
        _ progress: NodeProgress
    ) -> RunEffect? {
        let request = RunEffect.evict(node: node, pod: pod.id, uid: pod.uid)
        switch permission {
        case .mayBeEvicted, .mayAskOperator: return request
        case .mayBeDeleted(let waiver, let isRefused):
            let hadTime =
                progress.refusedSince[pod.uid].map {
                    now >= session.watchGaps.deadline(for: Self.operatorGracePeriod, since: $0)
                } ?? false
            return isRefused || hadTime ? .delete(node: node, pod: pod.id, uid: pod.uid, waiver: waiver) : request
        case .mustWaitForOtherPod, .mustStay: return nil
        }
    }

    /// After the first refused eviction, a Kubernetes operator gets this long to move the pod or relax its PDB. Then
    /// Evenkeel deletes the pod, if the user allows bypassing the PDB.
    static let operatorGracePeriod: Duration = .seconds(60)
}
