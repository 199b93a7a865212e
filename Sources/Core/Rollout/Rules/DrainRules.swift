import ClusterModel

/// The executor halts the run if the API stays away.
struct WaitForWatch: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard run.cluster == nil else { return nil }
        return node.wave.mode == .stopSoon ? .idle : .wait(node.wait(for: "the cluster is unreachable"))
    }
}

struct SkipDeletedNode: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard run.cluster?.node(node.name) == nil, !node.progress.isPoweredOff else { return nil }
        return run.hasEffectInFlight(node.name) ? .idle : .record(.skipped(node: node.name, because: .gone))
    }
}

/// The evicted pods might need the node's labels and taints in order to run on the node that replaces it.
struct CopyNodeMetadata: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard let replacement = run.spec.replacementNode, !node.progress.isMetadataCopied else { return nil }
        let copy = RunEffect.copyNodeMetadata(node: node.name, replacementNode: replacement)
        return .wait(
            DrainWaits.drainWait(
                of: node,
                for: "waiting for the node's labels to be copied to \(replacement)",
                in: run
            ),
            doing: [copy]
        )
    }
}

struct CordonNode: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard let cluster = run.cluster else { return nil }
        let effects =
            node.progress.isCordoned
            ? run.session.cordons.cordonAgain(node.name, node.progress, cluster, in: run)
            : (run.spec.returnsNodes ? recordReadiness(of: node, cluster) : []) + [.cordon(node: node.name)]
        return effects.map { .wait(DrainWaits.drainWait(of: node, for: "cordoning", in: run), doing: $0) }
    }

    private func recordReadiness(of node: NodeInWave, _ cluster: WatchedClusterCache) -> [RunEffect] {
        guard node.progress.readiness == nil, let liveNode = cluster.node(node.name) else { return [] }
        let readiness = NodeReadiness(of: liveNode, in: cluster)
        return readiness.isEmpty ? [] : [.record(.readinessRecorded(node: node.name, readiness: readiness))]
    }
}

/// All nodes of a wave are cordoned before the first eviction, so that no pod moves to a node that is about to drain. A
/// half-maintained node does not wait, because the others might wait for its return.
struct WaitForCordonsOfWave: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard let other = node.wave.uncordonedNode, node.progress.isUntouched else { return nil }
        return .wait(DrainWaits.drainWait(of: node, for: "waiting for \(other) to be cordoned", in: run))
    }
}

struct EvacuateDeadNode: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard let cluster = run.cluster, DeadNodes.isDead(node.name, node.progress, cluster) else { return nil }
        let wait = DrainWaits.drainWait(
            of: node,
            for: "evicting the remaining pods",
            onTimeout: node.remainingPodsText,
            in: run
        )
        return .wait(wait, doing: [.evacuate(node: node.name)])
    }
}

struct RecordGonePods: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        if node.progress.leaving.isEmpty { return nil }
        // A Job's finalizer can keep an evicted pod for minutes after its containers have ended. Treat such a pod as
        // gone, unless it has a PersistentVolumeClaim. See https://github.com/kubernetes/kubernetes/issues/139428
        let present = Set(node.pods.filter { !($0.isBatch && $0.isFinished && $0.claims.isEmpty) }.map(\.uid))
        let gone = node.progress.leaving.filter { !present.contains($0.key) }.sorted { $0.value < $1.value }
        if gone.isEmpty { return nil }
        return Decision(effects: gone.map { .record(.podGone(node: node.name, pod: $0.value, uid: $0.key)) })
    }
}

/// The pods can then move to the first node, and need not move again.
struct KeepPodsForFirstNode: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard !node.isEmpty, run.session.firstNode.nodesKeepingPods.contains(node.name) else { return nil }
        var wait =
            run.session.firstNode.waitForFirstNode(in: run)
            ?? node.wait(for: "waiting to evict pods until the node that went first in this run accepts pods again")
        wait.recheckAt = [
            run.session.firstNode.firstDrainDeadline(in: run)
                ?? run.cluster.flatMap { run.session.cordons.reopeningDeadline($0, in: run) }
        ].compactMap(\.self)
        return .wait(wait)
    }
}

struct PauseEvictions: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        node.isEmpty ? nil : node.wave.evictionPause.map { .wait($0) }
    }
}

/// A server that is not evicted goes down with the node, so its users on other nodes must leave first.
struct WaitForUsersOfStayingPods: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard
            let reason = SharedServiceOrder.sharedServiceWaitText(
                on: node.name,
                node.progress,
                &node.wave.serverPods,
                in: run
            )
        else {
            return nil
        }
        var wait = DrainWaits.drainWait(of: node, for: reason, in: run)
        wait.recheckAt = SharedServiceOrder.sharedServiceDeadlines(node.progress, in: run)
        return .wait(wait)
    }
}

/// Pods that tolerate the cordon go down with the node. Their disruption budgets and the policy for Jobs must allow
/// that.
struct WaitForBudgetsOfStayingPods: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        let pods = node.pods.filter(run.staysWithNode)
        guard let first = pods.first, let cluster = run.cluster else { return nil }
        // Reserve evictions for all pods of the node, or for none. A partial reservation would not help this node, and
        // would block other nodes.
        var tracker = node.wave.budgetTracker ?? EvictionLimits.makeBudgetTracker(cluster, in: run)
        let mayAllGoDown = pods.allSatisfy { pod in
            switch tracker.reserveEviction(of: pod) {
            case .mayBeEvicted, .mayBeDeleted: !EvictionLimits.isAwaitedJob(pod, node.progress, in: run)
            case .mayAskOperator, .mustWaitForOtherPod, .mustStay: false
            }
        }
        if mayAllGoDown {
            node.wave.budgetTracker = tracker
            return nil
        }
        var wait = DrainWaits.drainWait(
            of: node,
            for: "\(first.id) was recreated on the node; checking whether it can safely go down with the node",
            in: run
        )
        wait.recheckAt = [EvictionLimits.jobDeadline(for: node.progress, in: run)].compactMap(\.self)
        return .wait(wait)
    }
}

/// Only a node that leaves for good waits for the successors of its pods. Otherwise they might need the node's room.
struct WaitForSuccessors: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard !run.spec.returnsNodes, let cluster = run.cluster,
            let missing = run.shortfall(in: cluster, nodesAreOut: true)
        else { return nil }
        let (reason, limit) = (StuckPods.text(missing, in: run), DurationFormatter.text(run.spec.timeouts.drain))
        let deadline = node.failure(
            at: DrainWaits.drainDeadline(node.progress, in: run),
            "all pods were evicted, but the wait for workloads to recover timed out after \(limit); \(reason)"
        )
        return .wait(Wait(reason, since: node.progress.phaseStartedAt, deadline: deadline))
    }
}

struct WaitForVolumes: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard let count = run.cluster.flatMap(node.volumesToDetach) else { return nil }
        let limit = DurationFormatter.text(run.spec.timeouts.drain)
        var wait = node.wait(for: "\(count, "volume") still attached")
        wait.deadline = node.failure(
            at: DrainWaits.drainDeadline(node.progress, in: run),
            "all pods were evicted, but the node still has attached volumes (\(count) remaining) after \(limit)"
        )
        return .wait(wait)
    }
}

struct RecordDrain: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        .record(.drained(node: node.name))
    }
}

/// The timeouts of a drain.
enum DrainWaits {
    /// Returns a wait that fails the node when its drain times out, or when an evicted pod takes too long to end.
    ///
    /// - Parameter onTimeout: the cause that the failure names in place of `reason`.
    static func drainWait(
        of node: NodeInWave,
        for reason: LocalizableMessage,
        onTimeout: LocalizableMessage? = nil,
        in run: RunView
    ) -> Wait {
        let (limit, end) = (run.spec.timeouts.drain, drainDeadline(node.progress, in: run))
        var wait = node.wait(for: reason)
        // The start of a held drain moves on, to postpone its timeout. The user must see how long it has really waited.
        wait.since = run.nodes[node.name]?.phaseStartedAt ?? wait.since
        wait.deadline = node.failure(
            at: end,
            "the drain timed out after \(DurationFormatter.text(limit)); \(onTimeout ?? reason)"
        )
        guard let podLimit = run.spec.timeouts.pod, let (pod, since) = node.firstLeavingPod else { return wait }
        let podEnd = run.deadline(for: podLimit, since: since)
        if podEnd < end {
            wait.deadline = node.failure(
                at: podEnd,
                "\(pod) is still Terminating after \(DurationFormatter.text(podLimit))"
            )
        }
        return wait
    }

    /// If the drain may wait for Jobs to finish, that time is added to its timeout.
    static func drainDeadline(_ progress: NodeProgress, in run: RunView) -> Instant {
        run.deadline(
            for: run.spec.timeouts.drain,
            since: EvictionLimits.jobDeadline(for: progress, in: run) ?? progress.phaseStartedAt
        )
    }
}

extension NodeInWave {
    /// The evicted pod that has been ending for the longest time.
    var firstLeavingPod: (pod: PodID, since: Instant)? {
        progress.leaving.compactMap { uid, pod in progress.leavingSince[uid].map { (pod: pod, since: $0) } }
            .min { ($0.since, $0.pod) < ($1.since, $1.pod) }
    }

    /// Nil if none is attached, or if a pod on the node might need one.
    func volumesToDetach(_ cluster: WatchedClusterCache) -> Int? {
        guard let live = cluster.node(name), live.ready, live.attachedVolumes > 0, pods.allSatisfy(\.claims.isEmpty)
        else { return nil }
        return live.attachedVolumes
    }

    var remainingPodsText: LocalizableMessage? {
        guard let pod = podsToLeave.first?.id else { return nil }
        return podsToLeave.count == 1
            ? "\(pod) is still on the node" : "\(podsToLeave.count) pods are still on the node, including \(pod)"
    }
}
