import ClusterModel

/// Drains a node that has failed with pods on it: after its uncordon, or in place.
///
/// The failing pods go first, as a ``WorkloadControl``. The node keeps its other pods unless that blames it.
enum NodeIsolation {
    /// The run halts if no pod has left the node for this time.
    static let isolationTimeout: Duration = .seconds(180)

    /// Nil if nothing is left to do.
    static func isolate(
        _ node: String,
        _ progress: NodeProgress,
        _ cluster: WatchedClusterCache,
        in run: RunView
    ) -> Decision? {
        let hasPods = progress.hasFailedInService || progress.isInPlace && !progress.isUntouched
        guard hasPods, progress.failure?.phase != .returning, progress.remark == nil else {
            return nil
        }
        var wait = Wait("moving pods off the failed node", since: progress.phaseStartedAt, deadline: nil)
        if run.hasEffectInFlight(node) { return .wait(wait) }
        if run.isUncordonedSuspect(node, cluster) { return .wait(wait, doing: [.cordon(node: node)]) }
        let secondTry = SecondTry(on: node, in: run)
        if let decision = secondTry?.advance() { return decision }
        if !progress.isCordoned { return progress.mayBeCordoned ? .wait(wait, doing: [.cordon(node: node)]) : nil }
        let gone = progress.leaving.filter { cluster.pod($0.value)?.uid != $0.key }.min { $0.value < $1.value }
        if let (uid, pod) = gone { return .record(.podGone(node: node, pod: pod, uid: uid)) }
        let lastEviction = run.recorded.evictedPods[node]?.last?.at
        let start = max(wait.since, lastEviction ?? wait.since)
        let undoes = run.recorded.wantsUndo(on: node) && run.recorded.stepWithoutUndo(on: node) == nil
        let pods = cluster.pods(on: node).filter { !$0.terminating && mayGoBack($0, undoes: undoes, cluster, in: run) }
        let failing = pods.filter { progress.isSuspected && $0.id == progress.failedPod || isFailing($0, in: run) }
        let end: Instant
        var leaving = failing
        switch WorkloadControl.outcome(for: node, progress, since: start, hasFailingPods: !failing.isEmpty, in: run) {
        case .clearsNode(let events): return Decision(effects: events.map { .record($0) })
        case .open(let until): end = until
        case .blamesNode:
            if failing.isEmpty, let decision = secondTry?.begin() { return decision }
            end = start + min(Self.isolationTimeout, run.spec.timeouts.recover)
            let isRecovering = lastEviction != nil && run.shortfall(in: cluster, nodesAreOut: true) != nil
            guard !progress.isSuspected, run.now < end, !pods.isEmpty || isRecovering else { return nil }
            leaving = pods
        }
        if run.recorded.stopsAfterCurrentStep { return nil }
        wait.recheckAt = [end] + progress.retryAt.values
        var budgets = EvictionLimits.makeBudgetTracker(cluster, in: run)
        let due = leaving.filter { pod in
            progress.leaving[pod.uid] == nil && progress.retryAt[pod.uid] ?? run.now <= run.now
                && (failing.contains(pod) || budgets.reserveEviction(of: pod) == .mayBeEvicted)
        }
        return .wait(wait, doing: due.map { .evict(node: node, pod: $0.id, uid: $0.uid) })
    }

    private static func isFailing(_ pod: Pod, in run: RunView) -> Bool {
        if case .unreachable = run.comparison.maintainedPods.entries[pod.id]?.state { return true }
        return !pod.ready || run.comparison.podTraits.missingTrait(of: pod.id) != nil
    }

    /// A pod that serves must not be traded for one that stays Pending. But an undo needs an empty node, as a step does.
    private static func mayGoBack(_ pod: Pod, undoes: Bool, _ cluster: WatchedClusterCache, in run: RunView) -> Bool {
        guard pod.isEvictable, pod.owner != nil, !pod.toleratesCordon, !run.staysWithNode(pod),
            EvictionLimits.unwaivedDataLoss(onEvicting: pod, cluster, in: run) == nil
        else { return false }
        if pod.isWithoutNetwork { return true }
        guard !pod.isBatch, pod.doNotEvictAnnotation == nil, pod.hold == nil,
            StuckPods.siblingWithoutImage(of: pod, cluster, in: run) == nil
        else { return false }
        if undoes { return true }
        let needsOwnNode = !isFailing(pod, in: run) && !(pod.podAntiAffinity.isEmpty && pod.hostPorts.isEmpty)
        return cluster.nodes.contains { other in
            other.ready && run.nodes[other.name]?.phase != .failed && (!other.unschedulable || run.ownsCordon(other))
                && cluster.allowsSuccessor(of: pod, on: other)
                && !(needsOwnNode && cluster.pods(on: other.name).contains { $0.workload == pod.workload })
        }
    }
}
