package import ClusterModel
import PlanModel

/// Checks that a node can start pods after its maintenance. The node counts as working only when a pod has started on
/// it since its last step.
///
/// Normally Evenkeel starts a test pod (the probe pod) while the node is still cordoned. If that is not possible, the
/// node is uncordoned, and the first regular pod on it serves as the test.
package enum PodStartCheck {
    /// A pod that has come to the node after its maintenance, is Ready, and is reached if its predecessor was.
    package static func servingPod(on node: String, in run: RunView) -> Pod? {
        run.cluster?.pods(on: node).first { pod in
            pod.isHealthy && pod.drainBehavior == .moves && !pod.isInHostNetwork && !pod.toleratesCordon
                && !StuckPods.isKeptForItsImage(pod, in: run) && run.comparison.maintainedPods.entries[pod.id] == nil
                && run.comparison.podTraits.missingTrait(of: pod.id) == nil
        }
    }

    /// If Evenkeel's test pod has not started after this time, its node might be broken. No other node then starts its
    /// maintenance.
    static let slowProbeThreshold: Duration = .seconds(30)
    /// How long after an eviction the run waits for the replacement pod to get a node.
    static let schedulingTimeout: Duration = .seconds(30)

    /// True if a probe pod (a test pod that Evenkeel creates) must start on the node before it is uncordoned.
    static func needsProbe(_ progress: NodeProgress, in run: RunView) -> Bool {
        run.spec.podCheck != nil && run.spec.returnsNodes && progress.podStartCheck == .probeIsDue
    }

    /// True while the run still needs to know whether Evenkeel's test pod (probe pod) starts on the node.
    package static func wantsProbe(on node: String, in run: RunView) -> Bool {
        run.nodes[node].map { needsProbe($0, in: run) } == true && run.wantsChecks(on: node)
            && !DaemonSetControl.endsChecks(on: node, in: run)
    }

    /// What a node still waits for, beside its probe pod.
    package enum WaitBesideProbe: Sendable {
        case kubelet
        /// The kubelet is Ready, but DaemonSet pods or other parts of the node are missing.
        case otherChecks
    }

    /// Returns what else keeps the node cordoned after its maintenance. Nil if it waits only for its probe pod.
    package static func waitBesideProbe(on node: String, in run: RunView) -> WaitBesideProbe? {
        guard run.isVerifying(node) else { return nil }
        guard let cluster = run.cluster else { return .kubelet }
        return switch NodeFitness.uncordonBlocker(of: node, cluster, in: run) {
        case nil, .probePodNotStarted, .lostConnection, .connectionsNotTried, .staleReady: nil
        case .machineNotCompared, .servicesNotAsked, .serviceFails: nil
        case .gone, .notReady, .noReportSinceReboot: .kubelet
        case .missingComponent, .outdatedAPIServer, .oldKubelet: .otherChecks
        }
    }

    /// Records the first regular pod that starts on a maintained node. If Evenkeel could not create its test pod, this
    /// shows that the node works.
    static func firstPodStartEffects(_ cluster: WatchedClusterCache, in run: RunView) -> [RunEffect] {
        run.recorded.podStartTracker.nodesAwaitingFirstPod.sorted().compactMap { node in
            // Until the kubelet has reported, the cluster can still show the pods from before the reboot.
            guard let progress = run.nodes[node], waitBesideProbe(on: node, in: run) != .kubelet,
                let pod = cluster.pods(on: node).first(where: { proves($0, progress, in: run) })
            else { return nil }
            return .record(.podStarted(node: node, pod: pod.id))
        }
    }

    private static func proves(_ pod: Pod, _ progress: NodeProgress, in run: RunView) -> Bool {
        if pod.isInHostNetwork { return false }
        // A pod that became Ready after the reboot command proves that the node can start pods. The two times come from
        // different clocks: the node's and Evenkeel's. So the clock skew must be less than the duration of the reboot.
        if let orderedAt = progress.lastReboot?.requestedAt, pod.isHealthy, let readySince = pod.readySince,
            readySince + run.spec.windows.clockOffset > orderedAt
        {
            return true
        }
        // The drain left no evictable pods on the node, except pods that tolerate the cordon or that a waiver
        // keeps there. So any other evictable pod must have arrived after the maintenance.
        let isNew =
            !progress.isCordoned && pod.isEvictable && !pod.toleratesCordon
            && !StuckPods.isKeptForItsImage(pod, in: run)
        return isNew && (pod.phase == .running || pod.isPendingWithAddress)
    }

    /// The wait for a successor that could be the first pod on a maintained node, and would show whether it works.
    static func waitForUnscheduledPods(in run: RunView) -> Wait? {
        let since = run.recorded.podStartTracker.lastEviction
        let end = since + Self.schedulingTimeout
        guard run.now < end, !unprovenNodes(in: run).isEmpty, let cluster = run.cluster,
            hasUnscheduledReplacements(cluster, in: run)
        else { return nil }
        return Wait(
            "waiting for the replacements of evicted pods to be scheduled",
            since: since,
            deadline: nil,
            recheckAt: [end]
        )
    }

    /// The short pause of evictions after an uncordon.
    ///
    /// Kubernetes needs some time to remove the node's `unschedulable` taint. After that, the next replacement pods can
    /// show that the node works.
    static func waitForSchedulableNode(in run: RunView) -> Wait? {
        for name in run.recorded.podStartTracker.nodesAwaitingFirstPod.sorted() {
            guard let progress = run.nodes[name], [.returned, .recovered].contains(progress.phase),
                let node = run.cluster?.node(name), run.showsOwnCordon(node)
            else { continue }
            let (since, end) = (progress.phaseStartedAt, progress.phaseStartedAt + Self.schedulingTimeout)
            if run.now < end {
                return Wait("waiting for \(name) to accept pods again", since: since, deadline: nil, recheckAt: [end])
            }
        }
        return nil
    }

    /// The nodes in service whose new pods must serve before another node starts its playbook.
    static func unprovenNodes(in run: RunView) -> [String] {
        let withoutPod = run.recorded.podStartTracker.nodesAwaitingFirstPod.filter {
            [.returned, .recovered].contains(run.nodes[$0]?.phase)
        }
        return withoutPod.sorted()
            + (PlaybookTest.nodeUnderTest(in: run).map { [$0] } ?? PlaybookTest.onlyChangedNodes(in: run))
    }

    /// True if a replacement pod is not scheduled yet. That pod could be the first test of a maintained node.
    ///
    /// This includes pods that were predicted to stay Pending. A node might have been uncordoned since that prediction.
    private static func hasUnscheduledReplacements(_ cluster: WatchedClusterCache, in run: RunView) -> Bool {
        let unscheduled = Dictionary(grouping: cluster.pods(on: "").compactMap(\.workload), by: \.self)
        let waitingPods = Dictionary(grouping: run.session.recovery.waitingPods.values.joined(), by: \.workload)
        return run.shortfalls(in: cluster, nodesAreOut: false).contains { workload, _, wanted in
            let scheduled = cluster.nonTerminatingPods(of: workload) - unscheduled[workload, default: []].count
            let excluded = waitingPods[workload, default: []].count { !mayTestMaintainedNode($0, cluster, in: run) }
            return scheduled < wanted - min(excluded, run.recorded.waitingForNode[workload, default: 0])
        }
    }

    /// True if this pod's replacement could be the first pod on a maintained node. Its start would show that the node
    /// works. A `hostNetwork` pod does not show that.
    private static func mayTestMaintainedNode(_ pod: Pod, _ cluster: WatchedClusterCache, in run: RunView) -> Bool {
        !pod.isInHostNetwork
            && unprovenNodes(in: run).compactMap(cluster.node).contains { cluster.allowsSuccessor(of: pod, on: $0) }
    }

    /// The time from which a probe pod that has not started makes its node a suspect.
    static func slowProbeTime(on node: String, in run: RunView) -> Instant? {
        NodeFitness.probePodCheck(on: node, in: run).map { run.deadline(for: Self.slowProbeThreshold, since: $0.since) }
    }
}
