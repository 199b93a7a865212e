import ClusterModel
import Planning

/// Checks that a node can start pods after its maintenance. The node counts as working only when a pod has started on
/// it since its last step.
///
/// Normally Evenkeel starts a test pod (the probe pod) while the node is still cordoned. If that is not possible, the
/// node is uncordoned, and the first regular pod on it serves as the test.
extension RunStateMachine {
    /// Evenkeel starts a test pod (probe pod) on each maintained node. If that pod has not started after this time, the
    /// node may be broken. No other node then starts its maintenance while the run waits for the pod.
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
        if isHurried || progress.skippedBy != nil { return false }
        return progress.phase == .verifying || progress.phase == .failed && progress.isUntouched
    }

    /// Records the maintained nodes on which a regular pod has started. That start shows that the node works. The run
    /// needs this evidence only if Evenkeel could not create its own test pod on the node.
    func startedFirstPods(_ cluster: WatchedClusterCache) -> [RunEffect] {
        podChecks.unprovenNodes.sorted().compactMap { node in
            guard let progress = nodes[node], let pod = cluster.pods(on: node).first(where: { proves($0, progress) })
            else { return nil }
            return .record(.podStarted(node: node, pod: pod.id))
        }
    }

    private func proves(_ pod: Pod, _ progress: NodeProgress) -> Bool {
        if pod.isInHostNetwork { return false }
        // A reboot restarts every pod. So if a pod became Ready after the reboot command, the node can start pods.
        // Evenkeel's clock gives the time of the command, and the node's clock gives `readySince`. The comparison is
        // correct as long as the clocks differ by less than the duration of the reboot.
        if let orderedAt = progress.boot?.orderedAt, pod.isHealthy, let readySince = pod.readySince,
            readySince + spec.windows.clockOffset > orderedAt
        {
            return true
        }
        // The drain removed all evictable pods that do not tolerate the cordon. So if the node has such a pod now, the
        // pod came after the maintenance.
        let isNew = !progress.isCordoned && pod.isEvictable && !pod.toleratesCordon
        return isNew && (pod.phase == .running || pod.isPendingWithAddress)
    }

    /// Watches the first pod that is scheduled to each node after the node's maintenance and uncordon. If that pod is
    /// Pending without a network, records when this state began. If the state lasts too long, the run treats the node
    /// as broken.
    mutating func watchFirstPods(_ cluster: WatchedClusterCache) {
        for node in podChecks.unprovenNodes {
            guard [.returned, .recovered].contains(nodes[node]?.phase) else { continue }
            if let pod = podsWithoutNetwork(on: node, cluster).first {
                let since = podChecks.firstPods[node]?.since ?? now
                podChecks.firstPods[node] = PodStartTracker.PendingFirstPodOnNode(pod: pod.id, since: since)
            } else if podChecks.firstPods[node] != nil, shortfall(in: cluster, nodesAreOut: true) == nil {
                // The node no longer has a Pending pod, but that alone does not show that the pod has started. Docker
                // Swarm and ECS remove a pod (task) that cannot start, and create a new one. In this branch, no
                // workload lacks a pod either. So it is safe to stop the timeout for the node's first pod.
                podChecks.firstPods[node] = nil
            }
        }
    }

    private func podsWithoutNetwork(on node: String, _ cluster: WatchedClusterCache) -> [Pod] {
        cluster.pods(on: node).filter {
            $0.isEvictable && $0.phase == .pending && !$0.isPendingWithAddress && !$0.isInHostNetwork && !$0.terminating
        }
    }

    func deadline(of first: PodStartTracker.PendingFirstPodOnNode) -> Instant {
        watchGaps.deadline(for: spec.timeouts.nodeReady, since: first.since)
    }

    /// Marks a node as failed if the first pod that was scheduled to it after its maintenance has not started in time.
    func overdueFirstPods() -> [RunEffect] {
        podChecks.firstPods.sorted { $0.key < $1.key }.map { node, first in
            if now < deadline(of: first) { return .wake(at: deadline(of: first)) }
            let reason =
                "was uncordoned, but no pod has started there in \(DurationFormatter.text(spec.timeouts.nodeReady)): "
                + "\(first.pod) has no network: check the network plugin and the container runtime"
            return .record(.nodeFailed(node: node, phase: .verifying, reason: reason))
        }
    }

    /// Records that a node has failed the checks after its maintenance. If the node was already uncordoned, it is moved
    /// to the current wave. The run acts only on the nodes of the current wave, and must cordon this node again.
    mutating func failVerification(of node: String) {
        guard let progress = nodes[node] else { return }
        nodes[node]?.hasFailedVerification = true
        if progress.podStartCheck != .notNeeded { nodes[node]?.podStartCheck = .probeIsDue }
        guard [.returned, .recovered].contains(progress.phase) else { return }
        nodes[node]?.hasFailedInService = true
        nodes[node]?.mayBeCordoned = true
        if wave?.nodes.contains(node) == true { return }
        if let past = spec.waves.prefix(waveIndex).lastIndex(where: { $0.nodes.contains(node) }) {
            spec.waves[past].nodes.removeAll { $0 == node }
        }
        if wave == nil { spec.waves.append(Wave(number: waveNumbers.last + 1, rounds: 1, nodes: [], moves: [])) }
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

    /// True if a pod is expected to start soon on a maintained node that has not started any pod since its uncordon. If
    /// that pod fails to start, the run learns that the node is broken.
    func isFirstPodExpected(_ cluster: WatchedClusterCache) -> Bool {
        guard hasUnprovenNodesInService else { return false }
        if !podChecks.firstPods.isEmpty { return true }
        return now < podChecks.lastEviction + Self.schedulingTimeout && hasUnscheduledReplacements(cluster)
    }

    /// Returns how long evictions must pause after recent uncordons, as one deadline for each node.
    ///
    /// A maintained node may be broken until a pod has started on it. So the next replacement pods should go to that
    /// node, to show whether it works. But Kubernetes removes the `unschedulable` taint only some time after the
    /// uncordon. Without the pause, the replacement pods would go to other nodes.
    func reopeningDeadlines(_ cluster: WatchedClusterCache) -> [Instant] {
        podChecks.unprovenNodes.compactMap { name in
            guard let progress = nodes[name], [.returned, .recovered].contains(progress.phase),
                let node = cluster.node(name)
            else { return nil }
            let isClosed =
                node.unschedulable ? ownsCordon(node) : node.taints.contains { $0.key == Taint.unschedulableKey }
            let deadline = progress.since + Self.schedulingTimeout
            return isClosed && now < deadline ? deadline : nil
        }
    }

    var hasUnprovenNodesInService: Bool {
        podChecks.unprovenNodes.contains { [.returned, .recovered].contains(nodes[$0]?.phase) }
    }

    /// True if a replacement pod is not scheduled yet, and may still go to an unproven node. A maintained node is
    /// unproven until a pod has started on it.
    ///
    /// Before the wave, Evenkeel predicted that some pods would stay Pending because no other node can take them. Such
    /// a pod is included if it can run on an unproven node. The prediction may be outdated, because that node may still
    /// have been unschedulable then.
    private func hasUnscheduledReplacements(_ cluster: WatchedClusterCache) -> Bool {
        let unscheduled = Dictionary(grouping: cluster.pods(on: "").compactMap(\.workload), by: \.self)
        let waitingPods = Dictionary(grouping: podChecks.waitingPods.values.joined(), by: \.workload)
        return shortfalls(in: cluster, nodesAreOut: false).contains { workload, _, wanted in
            let scheduled = cluster.stayingPods(of: workload) - unscheduled[workload, default: []].count
            let excluded = waitingPods[workload, default: []].count { !mayTestUnprovenNode($0, cluster) }
            return scheduled < wanted - min(excluded, waitingForNode[workload, default: 0])
        }
    }

    /// True if the replacement of this pod could show that an unproven node works, by starting on it. A maintained node
    /// is unproven until a pod has started on it. The pod must use the pod network, and must be able to run on an
    /// uncordoned, unproven node.
    private func mayTestUnprovenNode(_ pod: Pod, _ cluster: WatchedClusterCache) -> Bool {
        if pod.isInHostNetwork || pod.drainBehavior == .leavesWithNode { return false }
        let requirements = SchedulingRequirements(
            of: pod,
            images: ContainerImageRequirements(),
            volumes: cluster.snapshot.volumes(of: pod)
        )
        return podChecks.unprovenNodes.lazy.compactMap(cluster.node).contains { node in
            nodes[node.name]?.isCordoned == false && requirements.mismatch(with: node, isBack: true) == nil
        }
    }

    /// Saves the specs of some pods on the node, before the drain deletes them. The replacements of these pods may stay
    /// Pending until this node is uncordoned. The run later uses the specs to find out which nodes could run the
    /// replacements.
    mutating func rememberWaitingPods(on node: String) {
        podChecks.waitingPods[node] = cluster?.pods(on: node).filter { pod in
            pod.isEvictable && pod.workload.map { waitingForNode[$0] != nil } ?? false
        }
    }

    /// The run checks that each maintained node can start pods. These are the deadlines of the checks. The state
    /// machine must be woken up at each deadline.
    var podCheckDeadlines: [Instant] {
        let probes = podChecks.probes.values.map { watchGaps.deadline(for: Self.slowProbeThreshold, since: $0.since) }
        let reopenings = cluster.map(reopeningDeadlines) ?? []
        return probes + reopenings
            + (hasUnprovenNodesInService ? [podChecks.lastEviction + Self.schedulingTimeout] : [])
    }
}

/// Protects the last healthy pod of each workload from eviction. Used while an uncordoned node has not started any pod
/// since its maintenance, and so may be broken.
struct LastReplicaGuard {
    private var healthy: [WorkloadID: Int]

    /// Counts the healthy pods of each workload, without the pods that are being evicted.
    ///
    /// - Parameter leaving: the pods that the run has evicted, by UID. The cluster may still show them as healthy.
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
