import ClusterModel
import Planning

/// A node is back only when a pod has started on it since its last step.
///
/// A probe pod shows this while the node is still cordoned. Without one, the node is uncordoned, and the first pod that
/// comes to it is the proof.
extension RunStateMachine {
    /// No other node starts while a probe pod has been waiting for longer than this.
    static let slowProbeThreshold: Duration = .seconds(30)
    /// How long after an eviction the run waits for the replacement pod to get a node.
    static let schedulingTimeout: Duration = .seconds(30)

    /// True if the node needs a probe pod before it is uncordoned.
    func needsProbe(_ progress: NodeProgress) -> Bool {
        spec.podCheck != nil && spec.returnsNodes && progress.podStartCheck == .probeIsDue
    }

    /// True while the result of the node's probe pod is of use.
    package func wantsProbe(on node: String) -> Bool {
        guard let progress = nodes[node], progress.isCordoned, needsProbe(progress) else { return false }
        if isAborting { return true }
        if isHurried || progress.skippedBy != nil { return false }
        return progress.phase == .verifying || progress.phase == .failed && progress.isUntouched
    }

    /// Records the pods that prove nodes without a probe pod.
    func startedFirstPods(_ cluster: LiveCluster) -> [RunEffect] {
        podChecks.unprovenNodes.sorted().compactMap { node in
            guard let progress = nodes[node], let pod = cluster.pods(on: node).first(where: { proves($0, progress) })
            else { return nil }
            return .record(.podStarted(node: node, pod: pod.id))
        }
    }

    private func proves(_ pod: Pod, _ progress: NodeProgress) -> Bool {
        if pod.isInHostNetwork { return false }
        // A reboot starts every pod again. The node's clock is trusted here only to the length of the reboot.
        if let orderedAt = progress.boot?.orderedAt, pod.isHealthy, let readySince = pod.readySince,
            readySince + spec.windows.clockOffset > orderedAt
        {
            return true
        }
        // The drain removed all such pods, so this one came after the maintenance.
        let isNew = !progress.isCordoned && pod.isEvictable && !pod.toleratesCordon
        return isNew && (pod.phase == .running || pod.isPendingWithAddress)
    }

    /// Notes which unproven nodes have a pod that should start now.
    mutating func watchFirstPods(_ cluster: LiveCluster) {
        for node in podChecks.unprovenNodes {
            guard [.returned, .recovered].contains(nodes[node]?.phase) else { continue }
            if let pod = podsWithoutNetwork(on: node, cluster).first {
                let since = podChecks.firstPods[node]?.since ?? now
                podChecks.firstPods[node] = PodStartTracker.PendingFirstPod(pod: pod.id, since: since)
            } else if podChecks.firstPods[node] != nil, shortfall(in: cluster, nodesAreOut: true) == nil {
                // Swarm and ECS replace a task that cannot start, so the wait ends only when no workload misses a pod.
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

    /// Fails the nodes whose first pod has not started in time.
    func overdueFirstPods() -> [RunEffect] {
        podChecks.firstPods.sorted { $0.key < $1.key }.map { node, first in
            if now < deadline(of: first) { return .wake(at: deadline(of: first)) }
            let reason =
                "was uncordoned, but no pod has started there in \(DurationFormatter.text(spec.timeouts.nodeReady)): "
                + "\(first.pod) has no network: check the network plugin and the container runtime"
            return .record(.nodeFailed(node: node, phase: .verifying, reason: reason))
        }
    }

    /// A node that fails after its uncordon moves to the present wave, because only that wave's nodes get effects.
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

    /// Cordons a node that failed after its uncordon, and evicts the pods that hang there so that they start elsewhere.
    func isolate(_ node: String, _ progress: NodeProgress, _ cluster: LiveCluster) -> [RunEffect] {
        if !progress.isCordoned { return progress.mayBeCordoned ? [.cordon(node: node)] : [] }
        return podsWithoutNetwork(on: node, cluster)
            .filter { progress.leaving[$0.uid] == nil && progress.refusedSince[$0.uid] == nil }
            .map { .evict(node: node, pod: $0.id, uid: $0.uid) }
    }

    /// True while a pod that is about to start can still show that an unproven node is broken.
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
        let requirements = PodNodeRequirements(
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

    /// The moments at which a check changes what the run may do.
    var podCheckDeadlines: [Instant] {
        let probes = podChecks.probes.values.map { watchGaps.deadline(for: Self.slowProbeThreshold, since: $0.since) }
        let reopenings = cluster.map(reopeningDeadlines) ?? []
        return probes + reopenings
            + (hasUnprovenNodesInService ? [podChecks.lastEviction + Self.schedulingTimeout] : [])
    }
}

/// Keeps the last healthy pod of each workload while a returned node is not proven to start pods.
struct LastHealthyPodEvictionGuard {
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
