import ClusterModel

/// Passes the changes of pods to the trackers of maintained nodes and of the other nodes.
enum PodTracking {
    static func trackAllPods(in run: inout RunView) {
        guard run.spec.podCheck != nil, let cluster = run.cluster else { return }
        let untouched = cluster.snapshot.pods.filter { !$0.traits.isEmpty && $0.node.map(run.hasHadSteps) == false }
        run.comparison.podTraits.learn(from: untouched)
        for pod in cluster.snapshot.pods { track(pod, isInSnapshot: true, in: &run) }
        run.comparison.untouchedPods.finishSnapshot(cluster, at: run.now)
        run.comparison.maintainedPods.finishSnapshot(cluster)
        run.comparison.podTraits.finishSnapshot(cluster)
    }

    static func trackPods(on node: String, in run: inout RunView) {
        run.comparison.maintainedPods.forget(node)
        for pod in run.cluster?.pods(on: node) ?? [] { track(pod, in: &run) }
    }

    /// Call this before `cluster` has the change.
    static func trackPods(before change: ClusterChange, in run: inout RunView) {
        if case .pod(let pod) = change { track(pod, in: &run) }
        if case .podGone(let id, let uid) = change, let pod = run.cluster?.pod(id), pod.uid == uid {
            run.comparison.maintainedPods.remove(pod)
            run.comparison.podTraits.remove(pod)
            run.comparison.untouchedPods.remove(pod, at: run.now)
        }
    }

    static func track(_ answers: [PodReachability], in run: inout RunView) {
        for answer in answers {
            guard let pod = run.cluster?.pod(answer.pod), pod.uid == answer.uid, pod.isHealthy else { continue }
            run.comparison.maintainedPods.apply(answer.result, to: pod, at: run.now)
        }
    }

    private static func track(_ pod: Pod, isInSnapshot: Bool = false, in run: inout RunView) {
        guard let check = run.spec.podCheck, let node = pod.node, let workload = pod.workload, !pod.isBatch else {
            return
        }
        run.comparison.maintainedPods.rememberOwner(of: pod)
        if pod.isHealthy, let broken = run.recorded.baseline?.pods?.brokenPods[workload] {
            run.comparison.maintainedPods.recoveredPods.formUnion(
                broken.intersection([PodBaseline.fingerprint(of: pod.uid)])
            )
        }
        run.comparison.podTraits.observe(pod, isOnMaintainedNode: run.hasHadSteps(node), at: run.now)
        if run.hasHadSteps(node) {
            let isCompared = check.checksConnections && run.recorded.baseline?.workloads[workload] != nil
            run.comparison.untouchedPods.forget(pod.id, of: workload, at: run.now)
            run.comparison.daemonSets.observe(pod, of: workload, onMaintained: node, in: run)
            trackRestarts(of: pod, on: node, isInSnapshot: isInSnapshot, in: &run)
            run.comparison.maintainedPods.observe(
                pod,
                of: workload,
                onMaintained: node,
                needsConnection: isCompared && run.isBackInService(node),
                at: run.now
            )
        } else if run.cluster?.node(node)?.ready == true {
            run.comparison.untouchedPods.observe(pod, of: workload, on: node, isNew: isInSnapshot, at: run.now)
            guard WorkloadControl.mustReach(pod, in: run) || run.comparison.maintainedPods.entries[pod.id] != nil
            else { return }
            run.comparison.maintainedPods.observe(
                pod,
                of: workload,
                onMaintained: node,
                needsConnection: true,
                at: run.now
            )
        }
    }

    private static func trackRestarts(of pod: Pod, on node: String, isInSnapshot: Bool, in run: inout RunView) {
        guard run.isBackInService(node), !pod.isMirror, !pod.terminating else {
            return run.comparison.maintainedPods.forgetRestarts(of: pod)
        }
        // A pod that has come after the maintenance might have restarted while no process watched it.
        let isUnwatched =
            isInSnapshot && pod.isEvictable && run.hasBecomeReady(pod, within: FailingPods.maxRestartDelay)
        let earlierCount = run.recorded.restarts[pod.uid]?.count ?? (isUnwatched ? 0 : nil)
        guard run.comparison.maintainedPods.hasRestarted(pod, earlierCount: earlierCount), let cluster = run.cluster,
            !hasOutage(besides: Set([pod.workload].compactMap(\.self)), in: cluster, run)
        else { return }
        run.comparison.maintainedPods.newRestarts.append(pod)
    }

    /// True if a control-plane node is in maintenance, or if another workload has no healthy pod.
    private static func hasOutage(
        besides workloads: Set<WorkloadID>,
        in cluster: WatchedClusterCache,
        _ run: RunView
    ) -> Bool {
        run.session.liveControlPlaneNodes.contains { [.inMaintenance, .verifying].contains(run.nodes[$0]?.phase) }
            || run.shortfalls(in: cluster, nodesAreOut: false).contains {
                $0.healthy == 0 && !workloads.contains($0.workload)
            }
    }

    /// Records how long another workload or the API is down. A pod that crashes because of that gets more time.
    static func trackOtherOutages(_ cluster: WatchedClusterCache, in run: inout RunView) {
        let suspects = Set(
            FailingPods.podsExpectedToServe(in: run).filter {
                run.now >= FailingPods.limits(of: $0, in: run).suspectFrom
            }.map(\.workload)
        )
        guard !suspects.isEmpty else { return run.comparison.otherOutage = nil }
        let isDown = hasOutage(besides: suspects, in: cluster, run)
        let since = run.comparison.otherOutage.flatMap { $0.isOpen ? $0.since : nil }
        if isDown || since != nil { run.comparison.otherOutage = (since ?? run.now, run.now, isDown) }
    }
}
