import ClusterModel
import Planning

/// Checks that a node can start pods after its maintenance. The node counts as working only when a pod has started on
/// it since its last step.
///
/// Normally Evenkeel starts a test pod (the probe pod) while the node is still cordoned. If that is not possible, the
/// node is uncordoned, and the first regular pod on it serves as the test.
extension RunStateMachine {
    /// A probe pod tests that a maintained node can start pods. While a probe pod has been waiting for longer than
    /// this, no other node starts its maintenance.
    static let slowProbeThreshold: Duration = .seconds(30)
    /// How long after an eviction the run waits for the replacement pod to get a node.
    static let schedulingTimeout: Duration = .seconds(30)

    /// True if a probe pod (a test pod that Evenkeel creates) must start on the node before it is uncordoned.
    func needsProbe(_ progress: NodeProgress) -> Bool {
        spec.podCheck != nil && spec.returnsNodes && progress.podStartCheck == .probeIsDue
    }

    /// True while the run still needs the result of the node's probe pod.
    package func wantsProbe(on node: String) -> Bool {
        guard let progress = nodes[node], progress.isCordoned, needsProbe(progress) else { return false }
        if isAborting { return true }
        if isHurried || progress.skippedBy != nil { return false }
        return progress.phase == .verifying || progress.phase == .failed && progress.isUntouched
    }

    /// Looks at the maintained nodes that have not yet shown that they can start pods. Records each node on which a
    /// regular pod has started by now. Such a pod replaces Evenkeel's test pod where none could be created.
    func startedFirstPods(_ cluster: LiveCluster) -> [RunEffect] {
        podChecks.unprovenNodes.sorted().compactMap { node in
            guard let progress = nodes[node], let pod = cluster.pods(on: node).first(where: { proves($0, progress) })
            else { return nil }
            return .record(.podStarted(node: node, pod: pod.id))
        }
    }

    private func proves(_ pod: Pod, _ progress: NodeProgress) -> Bool {
        if pod.isInHostNetwork { return false }
        // A reboot restarts every pod. So a pod that became Ready after the reboot command shows that the node can
        // start pods. This comparison tolerates clock skew up to the length of the reboot.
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

    /// Looks at the uncordoned nodes that have not started any pod since their maintenance. Tracks which of them have a
    /// Pending pod that should start now.
    mutating func watchFirstPods(_ cluster: LiveCluster) {
        for node in podChecks.unprovenNodes {
            guard [.returned, .recovered].contains(nodes[node]?.phase) else { continue }
            if let pod = podsWithoutNetwork(on: node, cluster).first {
                let since = podChecks.firstPods[node]?.since ?? now
                podChecks.firstPods[node] = PodStartTracker.PendingFirstPod(pod: pod.id, since: since)
            } else if podChecks.firstPods[node] != nil, shortfall(in: cluster, nodesAreOut: true) == nil {
                // The Pending pod is gone, but that does not mean that it started: Swarm and ECS replace a task that
                // cannot start. So stop waiting for this node only when no workload lacks a pod.
                podChecks.firstPods[node] = nil
            }
        }
    }

    private func podsWithoutNetwork(on node: String, _ cluster: LiveCluster) -> [Pod] {
        cluster.pods(on: node).filter {
            $0.isEvictable && $0.phase == .pending && !$0.isPendingWithAddress && !$0.isInHostNetwork && !$0.terminating
        }
    }

    func deadline(of first: PodStartTracker.PendingFirstPod) -> Instant {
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

    /// Records that a node has failed verification. An already uncordoned node moves to the current wave, because the
    /// run acts only on that wave's nodes.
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
    func isolate(_ node: String, _ progress: NodeProgress, _ cluster: LiveCluster) -> [RunEffect] {
        if !progress.isCordoned { return progress.mayBeCordoned ? [.cordon(node: node)] : [] }
        return podsWithoutNetwork(on: node, cluster)
            .filter { progress.leaving[$0.uid] == nil && progress.refusedSince[$0.uid] == nil }
            .map { .evict(node: node, pod: $0.id, uid: $0.uid) }
    }

    /// True while an uncordoned node has not started any pod since its maintenance, and a new pod may soon test it.
    /// That pod can still show that the node is broken.
    func isFirstPodExpected(_ cluster: LiveCluster) -> Bool {
        guard hasUnprovenNodesInService else { return false }
        if !podChecks.firstPods.isEmpty { return true }
        return now < podChecks.lastEviction + Self.schedulingTimeout && hasUnscheduledReplacements(cluster)
    }

    /// Returns until when evictions wait for each unproven node that the scheduler does not use yet.
    ///
    /// Kubernetes removes the taint `unschedulable` some time after the uncordon. Pods that are evicted before that go to
    /// other nodes, and so cannot show that the node is broken.
    func reopeningDeadlines(_ cluster: LiveCluster) -> [Instant] {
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

    /// A pod counts even if the wave's proof expected it to wait for its own node. The proof may have seen the unproven
    /// node before its cordon or its `unschedulable` taint was removed.
    private func hasUnscheduledReplacements(_ cluster: LiveCluster) -> Bool {
        let unscheduled = Dictionary(grouping: cluster.pods(on: "").compactMap(\.workload), by: \.self)
        let waitingPods = Dictionary(grouping: podChecks.waitingPods.values.joined(), by: \.workload)
        return shortfalls(in: cluster, nodesAreOut: false).contains { workload, _, wanted in
            let scheduled = cluster.stayingPods(of: workload) - unscheduled[workload, default: []].count
            let excluded = waitingPods[workload, default: []].count { !mayTestUnprovenNode($0, cluster) }
            return scheduled < wanted - min(excluded, waitingForNode[workload, default: 0])
        }
    }

    /// True if the pod's replacement needs the pod network, and may run on an unproven node that is uncordoned.
    private func mayTestUnprovenNode(_ pod: Pod, _ cluster: LiveCluster) -> Bool {
        if pod.isInHostNetwork || pod.drainBehavior == .leavesWithNode { return false }
        let requirements = SchedulingRequirements(
            of: pod,
            images: ImageRequirements(),
            volumes: cluster.snapshot.volumes(of: pod)
        )
        return podChecks.unprovenNodes.lazy.compactMap(cluster.node).contains { node in
            nodes[node.name]?.isCordoned == false && requirements.mismatch(with: node, isBack: true) == nil
        }
    }

    /// Keeps the specs of the pods that may wait for this node, because the drain deletes these pods.
    mutating func rememberWaitingPods(on node: String) {
        podChecks.waitingPods[node] = cluster?.pods(on: node).filter { pod in
            pod.isEvictable && pod.workload.map { waitingForNode[$0] != nil } ?? false
        }
    }

    /// The deadlines of the checks that maintained nodes can start pods. At each of these times, the run must decide
    /// again.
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

    /// - Parameter leaving: pods by UID that the run has evicted, and that the cluster may still show as healthy.
    init(_ cluster: LiveCluster, leaving: [String: PodID]) {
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
