import ClusterModel
import PlanModel

/// Brings real pods to the nodes that test the playbook.
///
/// Usually the drain of the second node brings these pods, so the test costs no eviction. Otherwise the run moves one
/// replica from a node that it will drain later.
struct SparePods: Sendable {
    /// For each maintained node: the pods that were evicted so that their successors test it.
    private var spareMoves: [String: [Pod]] = [:]

    mutating func forget(_ node: String) { spareMoves[node] = nil }

    /// The scheduler chooses the node, so a moved pod might go elsewhere.
    private static let maxMovesForFirstPod = 3

    /// Nil if a pod serves on the node, or if none will come.
    mutating func bringPod(
        to node: String,
        from draining: [String],
        since: Instant,
        _ cluster: WatchedClusterCache,
        in run: RunView
    ) -> Decision? {
        if let wait = FailingPods.waitForNewPods(on: [node], in: run) { return .wait(wait) }
        guard PodStartCheck.servingPod(on: node, in: run) == nil, let liveNode = cluster.node(node),
            !liveNode.unschedulable || run.ownsCordon(liveNode)
        else { return nil }
        var wait = Wait("waiting for a pod to be scheduled on \(node)", since: since, deadline: nil)
        if run.isEvicting { return .wait(wait) }
        let lastEviction = run.recorded.podStartTracker.lastEviction
        let isSpare = Self.spareTest(for: liveNode, cluster, in: run)
        var ends = [run.session.cordons.reopeningDeadline(cluster, in: run)].compactMap(\.self)
        if draining.contains(where: { cluster.pods(on: $0).contains(where: isSpare) }) {
            ends.append(max(since, lastEviction) + PodStartCheck.schedulingTimeout)
        }
        if run.nodes.values.contains(where: { !$0.leaving.isEmpty })
            || run.shortfall(in: cluster, nodesAreOut: true) != nil
            || PodStartCheck.waitForUnscheduledPods(in: run) != nil
        {
            ends.append(lastEviction + PodStartCheck.schedulingTimeout)
        }
        wait.recheckAt = ends.filter { run.now < $0 }
        if !wait.recheckAt.isEmpty { return .wait(wait) }
        let move = moveSparePod(to: node, besides: draining, limit: Self.maxMovesForFirstPod, cluster, in: run)
        return move.isEmpty ? nil : .wait(wait, doing: move)
    }

    /// Returns a test for a replica whose successor may run on the node, and whose workload has other healthy pods.
    private static func spareTest(for node: Node, _ cluster: WatchedClusterCache, in run: RunView) -> (Pod) -> Bool {
        let lastPods = LastReplicaGuard(
            cluster,
            leaving: EvictionLimits.leavingPods(cluster, in: run),
            testing: node.name
        )
        return { pod in
            pod.isHealthy && pod.mayBeReplica && !pod.isInHostNetwork && !lastPods.isLast(pod)
                && cluster.allowsSuccessor(of: pod, on: node)
        }
    }

    /// Returns a test for a spare replica that may be evicted now, from a node that the run does not drain.
    static func movableTest(for node: Node, _ cluster: WatchedClusterCache, in run: RunView) -> (Pod) -> Bool {
        let (isSpare, riskFinder) = (spareTest(for: node, cluster, in: run), EvictionRiskFinder(cluster.snapshot))
        let budgets = EvictionLimits.makeBudgetTracker(cluster, in: run)
        return { pod in
            var budgets = budgets
            // Only these controllers replace a pod that is evicted from a node without a cordon.
            return pod.isSafeToMove && isSpare(pod) && ["ReplicaSet", "StatefulSet"].contains(pod.owner?.kind)
                && !StuckPods.isKeptForItsImage(pod, in: run) && riskFinder.risks(of: pod).isEmpty
                && budgets.reserveEviction(of: pod) == .mayBeEvicted
        }
    }

    /// Evicts a replica of a workload that the node does not have, and will not get from the `draining` nodes. The pods
    /// of those nodes keep their room.
    mutating func moveSparePod(
        to node: String,
        besides draining: [String],
        limit: Int,
        _ cluster: WatchedClusterCache,
        in run: RunView
    ) -> [RunEffect] {
        let tried = spareMoves[node, default: []]
        guard tried.count < limit, run.nodes[node]?.isInPlace != true, EvictionLimits.freeEvictionSlots(in: run) > 0,
            ControlPlaneBesideWorkers.evictionPause(in: run) == nil, let liveNode = cluster.node(node)
        else { return [] }
        let expected =
            cluster.pods(on: node).filter { !$0.isFinished }
            + draining.flatMap(cluster.pods).filter { $0.isEvictable && !$0.terminating }
        let (known, requests) = (
            Set((tried + expected).map(\.workload)), expected.map(\.requests).reduce(ResourceAmounts(), +)
        )
        let isMovable = Self.movableTest(for: liveNode, cluster, in: run)
        let waves = run.spec.waves.dropFirst(run.waveIndex).filter { $0.number <= run.spec.lastWave ?? .max }
        for source in waves.flatMap(\.nodes) where !ExternalChanges.isBlockedExternally(source, cluster, in: run) {
            // A node that will keep its pods gives back only those that a first node has lost.
            let keepsPods = InPlaceProof.isExpectedInPlace(source, in: run)
            guard keepsPods || run.nodes[source]?.phase == .pending else { continue }
            for pod in cluster.pods(on: source) where !keepsPods || run.session.inPlace.isDisplaced(pod) {
                guard !known.contains(pod.workload), isMovable(pod),
                    liveNode.allocatable.covers(requests + pod.requests)
                else { continue }
                spareMoves[node, default: []].append(pod)
                return [.evict(node: source, pod: pod.id, uid: pod.uid)]
            }
        }
        return []
    }

    func recordGoneSparePods(_ cluster: WatchedClusterCache, in run: RunView) -> [RunEffect] {
        spareMoves.values.joined().compactMap { pod in
            guard let node = pod.node, run.nodes[node]?.phase == .pending, run.nodes[node]?.leaving[pod.uid] != nil,
                cluster.pod(pod.id)?.uid != pod.uid
            else { return nil }
            return .record(.podGone(node: node, pod: pod.id, uid: pod.uid))
        }
    }
}
