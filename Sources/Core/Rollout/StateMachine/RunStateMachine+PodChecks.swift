import ClusterModel
import Planning

/// Checks that a node can start pods after its maintenance. The node counts as working only when a pod has started on
/// it since its last step.
///
/// Normally Evenkeel starts a test pod (the probe pod) while the node is still cordoned. If that is not possible, the
/// node is uncordoned, and the first regular pod on it serves as the test.
extension RunStateMachine {
    /// If Evenkeel's test pod has not started after this time, its node might be broken. No other node then starts its
    /// maintenance.
    static let slowProbeThreshold: Duration = .seconds(30)
    /// How long after an eviction the run waits for the replacement pod to get a node.
    static let schedulingTimeout: Duration = .seconds(30)

    /// True if a probe pod (a test pod that Evenkeel creates) must start on the node before it is uncordoned.
    func needsProbe(_ progress: NodeProgress) -> Bool {
        spec.podCheck != nil && spec.returnsNodes && progress.podStartCheck == .probeIsDue
    }

    /// True while the run still needs to know whether Evenkeel's test pod (probe pod) starts on the node.
    package func wantsProbe(on node: String) -> Bool {
        guard let progress = nodes[node], progress.isCordoned, needsProbe(progress) else { return false }
        if isAborting { return true }
        if stopsAfterCurrentStep || progress.skippedBy != nil { return false }
        return progress.phase == .verifying || progress.phase == .failed && progress.isUntouched
    }

    /// What a node still waits for, beside its probe pod.
    package enum WaitBesideProbe: Sendable {
        case kubelet
        /// The kubelet is Ready, but DaemonSet pods or other parts of the node are missing.
        case otherChecks
    }

    /// Returns what else keeps the node cordoned after its maintenance. Nil if it waits only for its probe pod.
    package func waitBesideProbe(on node: String) -> WaitBesideProbe? {
        guard nodes[node]?.phase == .verifying, !isAborting else { return nil }
        guard let cluster else { return .kubelet }
        return switch uncordonBlocker(of: node, cluster) {
        case nil, .probePodNotStarted, .staleReady: nil
        case .gone, .notReady, .noReportSinceReboot: .kubelet
        case .missingComponent, .outdatedAPIServer, .oldKubelet: .otherChecks
        }
    }

    /// Records the first regular pod that starts on a maintained node. If Evenkeel could not create its test pod, this
    /// shows that the node works.
    func firstPodStartEffects(_ cluster: WatchedClusterCache) -> [RunEffect] {
        podStartTracker.nodesAwaitingFirstPod.sorted().compactMap { node in
            // Until the kubelet has reported, the cluster can still show the pods from before the reboot.
            guard let progress = nodes[node], waitBesideProbe(on: node) != .kubelet,
                let pod = cluster.pods(on: node).first(where: { proves($0, progress) })
            else { return nil }
            return .record(.podStarted(node: node, pod: pod.id))
        }
    }

    private func proves(_ pod: Pod, _ progress: NodeProgress) -> Bool {
        if pod.isInHostNetwork { return false }
        // A pod that became Ready after the reboot command proves that the node can start pods. The two times come from
        // different clocks: the node's and Evenkeel's. So the clock skew must be less than the duration of the reboot.
        if let orderedAt = progress.lastReboot?.requestedAt, pod.isHealthy, let readySince = pod.readySince,
            readySince + spec.windows.clockOffset > orderedAt
        {
            return true
        }
        // The drain left no evictable pods on the node, except pods that tolerate the cordon or that a waiver
        // keeps there. So any other evictable pod must have arrived after the maintenance.
        let isNew = !progress.isCordoned && pod.isEvictable && !pod.toleratesCordon && !isKeptForItsImage(pod)
        return isNew && (pod.phase == .running || pod.isPendingWithAddress)
    }

    /// Starts a timeout when the first pod on a maintained node is Pending without a network. If the timeout expires,
    /// the node counts as broken.
    mutating func watchFirstPods(_ cluster: WatchedClusterCache) {
        for node in podStartTracker.nodesAwaitingFirstPod {
            guard [.returned, .recovered].contains(nodes[node]?.phase) else { continue }
            if let pod = podsWithoutNetwork(on: node, cluster).first {
                let since = podStartTracker.firstPods[node]?.since ?? now
                podStartTracker.firstPods[node] = PodStartTracker.AwaitedFirstPodAfterMaintenance(
                    pod: pod.id,
                    since: since
                )
            } else if podStartTracker.firstPods[node] != nil, shortfall(in: cluster, nodesAreOut: true) == nil {
                // Cancel the timeout only when all workloads have their pods. A vanished Pending pod does not prove
                // that the node works. Docker Swarm and ECS remove tasks that cannot start.
                podStartTracker.firstPods[node] = nil
            }
        }
    }

    private func podsWithoutNetwork(on node: String, _ cluster: WatchedClusterCache) -> [Pod] {
        cluster.pods(on: node).filter {
            $0.isEvictable && $0.phase == .pending && !$0.isPendingWithAddress && !$0.isInHostNetwork && !$0.terminating
        }
    }

    func deadline(of first: PodStartTracker.AwaitedFirstPodAfterMaintenance) -> Instant {
        watchGaps.deadline(for: spec.timeouts.nodeReady, since: first.since)
    }

    /// Marks a node as failed if the first pod that was scheduled to it after its maintenance has not started in time.
    func firstPodTimeoutFailures() -> [RunEffect] {
        podStartTracker.firstPods.sorted { $0.key < $1.key }.map { node, first in
            if now < deadline(of: first) { return .wake(at: deadline(of: first)) }
            let reason =
                "was uncordoned, but no pod has started there in \(DurationFormatter.text(spec.timeouts.nodeReady)): "
                + "\(first.pod) has no network: check the network plugin and the container runtime"
            return .record(.nodeFailed(node: node, phase: .verifying, reason: reason))
        }
    }

    /// Records that a node failed the checks after its maintenance.
    ///
    /// If the node is already uncordoned, it moves to the current wave. The run can cordon only nodes of that wave.
    mutating func failVerification(of node: String) {
        guard let progress = nodes[node] else { return }
        nodes[node]?.hasFailedVerification = true
        if progress.podStartCheck != .notNeeded { nodes[node]?.podStartCheck = .probeIsDue }
        guard [.returned, .recovered].contains(progress.phase) else { return }
        nodes[node]?.hasFailedInService = true
        nodes[node]?.mayBeCordoned = true
        if currentWave?.nodes.contains(node) == true { return }
        if let past = spec.waves.prefix(waveIndex).lastIndex(where: { $0.nodes.contains(node) }) {
            spec.waves[past].nodes.removeAll { $0 == node }
        }
        if currentWave == nil { spec.waves.append(Wave(number: waveNumbers.last + 1, rounds: 1, nodes: [], moves: [])) }
        spec.waves[waveIndex].nodes.append(node)
    }

    /// Cordons a node that failed after its uncordon. Evicts the pods that are stuck in Pending on that node, so that
    /// they start elsewhere.
    func isolate(_ node: String, _ progress: NodeProgress, _ cluster: WatchedClusterCache) -> [RunEffect] {
        if !progress.isCordoned { return progress.mayBeCordoned ? [.cordon(node: node)] : [] }
        return podsWithoutNetwork(on: node, cluster)
            .filter { progress.leaving[$0.uid] == nil && progress.refusedSince[$0.uid] == nil }
            .map { .evict(node: node, pod: $0.id, uid: $0.uid) }
    }

    /// True if an uncordoned node should soon get its first pod after maintenance. That pod will show whether the node
    /// works.
    func isFirstPodExpected(_ cluster: WatchedClusterCache) -> Bool {
        guard hasUnprovenNodesInService else { return false }
        if !podStartTracker.firstPods.isEmpty { return true }
        return now < podStartTracker.lastEviction + Self.schedulingTimeout && hasUnscheduledReplacements(cluster)
    }

    /// Evictions pause briefly after an uncordon. Returns when each of these pauses ends.
    ///
    /// Kubernetes needs some time to remove the node's `unschedulable` taint. After that, the next replacement pods can
    /// show that the node works.
    func evictionPauseDeadlines(_ cluster: WatchedClusterCache) -> [Instant] {
        podStartTracker.nodesAwaitingFirstPod.compactMap { name in
            guard let progress = nodes[name], [.returned, .recovered].contains(progress.phase),
                let node = cluster.node(name)
            else { return nil }
            let deadline = progress.phaseStartedAt + Self.schedulingTimeout
            return showsOwnCordon(node) && now < deadline ? deadline : nil
        }
    }

    var hasUnprovenNodesInService: Bool {
        podStartTracker.nodesAwaitingFirstPod.contains { [.returned, .recovered].contains(nodes[$0]?.phase) }
    }

    /// True if a replacement pod is not scheduled yet. That pod could be the first test of a maintained node.
    ///
    /// This includes pods that were predicted to stay Pending. A node might have been uncordoned since that prediction.
    private func hasUnscheduledReplacements(_ cluster: WatchedClusterCache) -> Bool {
        let unscheduled = Dictionary(grouping: cluster.pods(on: "").compactMap(\.workload), by: \.self)
        let waitingPods = Dictionary(grouping: podStartTracker.waitingPods.values.joined(), by: \.workload)
        return shortfalls(in: cluster, nodesAreOut: false).contains { workload, _, wanted in
            let scheduled = cluster.nonTerminatingPods(of: workload) - unscheduled[workload, default: []].count
            let excluded = waitingPods[workload, default: []].count { !mayTestMaintainedNode($0, cluster) }
            return scheduled < wanted - min(excluded, waitingForNode[workload, default: 0])
        }
    }

    /// True if this pod's replacement could be the first pod on a maintained node. Its start would show that the node
    /// works. A `hostNetwork` pod does not show that.
    private func mayTestMaintainedNode(_ pod: Pod, _ cluster: WatchedClusterCache) -> Bool {
        if pod.isInHostNetwork || pod.drainBehavior == .leavesWithNode { return false }
        let requirements = SchedulingRequirements(
            of: pod,
            images: ContainerImageRequirements(),
            volumes: cluster.snapshot.volumes(of: pod)
        )
        return podStartTracker.nodesAwaitingFirstPod.lazy.compactMap(cluster.node).contains { node in
            nodes[node.name]?.isCordoned == false && requirements.mismatch(with: node, afterMaintenance: true) == nil
        }
    }

    /// Saves the pods of this node whose replacements may stay Pending until the uncordon. Their specs are needed
    /// later, to find the nodes that could run the replacements.
    mutating func rememberWaitingPods(on node: String) {
        podStartTracker.waitingPods[node] = cluster?.pods(on: node).filter { pod in
            pod.isEvictable && pod.workload.map { waitingForNode[$0] != nil } ?? false
        }
    }

    /// The deadlines for pods to start on maintained nodes. The state machine must wake up at each of them.
    var podCheckDeadlines: [Instant] {
        let probes = podStartTracker.probes.values.map {
            watchGaps.deadline(for: Self.slowProbeThreshold, since: $0.since)
        }
        let reopenings = cluster.map(evictionPauseDeadlines) ?? []
        return probes + reopenings
            + (hasUnprovenNodesInService ? [podStartTracker.lastEviction + Self.schedulingTimeout] : [])
    }
}

/// Keeps a workload's last healthy pod from being evicted, because maintenance might have broken the uncordoned nodes.
/// The protection ends once each of them has started a pod.
struct LastReplicaGuard {
    private var healthy: [WorkloadID: Int]

    /// Counts the healthy pods of each workload, without the pods that are being evicted.
    ///
    /// - Parameter leaving: the pods that the run has evicted, by UID. The cluster might still show them as healthy.
    init(_ cluster: WatchedClusterCache, leaving: [String: PodID]) {
        healthy = cluster.healthyPods
        for (uid, id) in leaving {
            if let pod = cluster.pod(id), pod.uid == uid { count(evictionOf: pod) }
        }
    }

    func isLast(_ pod: Pod) -> Bool {
        guard pod.isHealthy, !pod.isBatch, !pod.startsFirst, !pod.waitsForReplacement, let workload = pod.workload
        else {
            return false
        }
        return healthy[workload, default: 0] <= 1
    }

    mutating func count(evictionOf pod: Pod) {
        if pod.isHealthy, let workload = pod.workload { healthy[workload, default: 0] -= 1 }
    }
}
