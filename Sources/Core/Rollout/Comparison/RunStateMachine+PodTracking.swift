import ClusterModel

/// Passes the changes of pods to the trackers of maintained nodes and of the other nodes.
extension RunStateMachine {
    /// True if a step has begun or ended on the node.
    func hasHadSteps(_ node: String) -> Bool { nodes[node].map { $0.lastStepEnd != nil || !$0.isUntouched } ?? false }

    func hasBecomeReady(_ pod: Pod, within time: Duration) -> Bool {
        pod.readySince.map { wallTime < $0 + time } ?? false
    }

    mutating func trackAllPods() {
        guard spec.podCheck != nil, let cluster else { return }
        for pod in cluster.snapshot.pods { track(pod, isInSnapshot: true) }
        session.untouchedPods.finishSnapshot(cluster, at: now)
        session.maintainedPods.finishSnapshot(cluster)
    }

    mutating func trackPods(on node: String) {
        session.maintainedPods.forget(node)
        for pod in cluster?.pods(on: node) ?? [] { track(pod) }
    }

    /// Call this before `cluster` has the change.
    mutating func trackPods(before change: ClusterChange) {
        if case .pod(let pod) = change { track(pod) }
        if case .podGone(let id, let uid) = change, let pod = cluster?.pod(id), pod.uid == uid {
            session.maintainedPods.remove(pod)
            session.untouchedPods.remove(pod, at: now)
        }
    }

    mutating func track(_ answers: [PodReachability]) {
        for answer in answers {
            guard let pod = cluster?.pod(answer.pod), pod.uid == answer.uid, pod.isHealthy else { continue }
            session.maintainedPods.apply(answer.result, to: pod, at: now)
        }
    }

    private mutating func track(_ pod: Pod, isInSnapshot: Bool = false) {
        guard let check = spec.podCheck, let node = pod.node, let workload = pod.workload, !pod.isBatch else { return }
        session.maintainedPods.rememberOwner(of: pod)
        if pod.isHealthy, let broken = recorded.baseline?.pods?.brokenPods[workload] {
            session.maintainedPods.recoveredPods.formUnion(broken.intersection([PodBaseline.fingerprint(of: pod.uid)]))
        }
        if hasHadSteps(node) {
            let isCompared = check.checksConnections && recorded.baseline?.workloads[workload] != nil
            session.untouchedPods.forget(pod.id, of: workload, at: now)
            trackRestarts(of: pod, on: node, isInSnapshot: isInSnapshot)
            session.maintainedPods.observe(
                pod,
                of: workload,
                onMaintained: node,
                needsConnection: isCompared && isBackInService(node),
                at: now
            )
        } else if cluster?.node(node)?.ready == true {
            session.untouchedPods.observe(pod, of: workload, on: node, isNew: isInSnapshot, at: now)
        }
    }

    private mutating func trackRestarts(of pod: Pod, on node: String, isInSnapshot: Bool) {
        guard isBackInService(node), !pod.isMirror, !pod.terminating else {
            return session.maintainedPods.forgetRestarts(of: pod)
        }
        // A pod that has come after the maintenance might have restarted while no process watched it.
        let isUnwatched = isInSnapshot && pod.isEvictable && hasBecomeReady(pod, within: Self.maxRestartDelay)
        let earlierCount = recorded.restarts[pod.uid]?.count ?? (isUnwatched ? 0 : nil)
        guard session.maintainedPods.hasRestarted(pod, earlierCount: earlierCount), let cluster,
            !hasOutage(besides: Set([pod.workload].compactMap(\.self)), in: cluster)
        else { return }
        session.maintainedPods.newRestarts.append(pod)
    }

    /// True if a control-plane node is in maintenance, or if another workload has no healthy pod.
    private func hasOutage(besides workloads: Set<WorkloadID>, in cluster: WatchedClusterCache) -> Bool {
        session.liveControlPlaneNodes.contains { [.inMaintenance, .verifying].contains(nodes[$0]?.phase) }
            || shortfalls(in: cluster, nodesAreOut: false).contains {
                $0.healthy == 0 && !workloads.contains($0.workload)
            }
    }

    /// Records how long another workload or the API is down. A pod that crashes because of that gets more time.
    mutating func trackOtherOutages(_ cluster: WatchedClusterCache) {
        let suspects = Set(podsExpectedToServe.filter { now >= limits(of: $0).suspectFrom }.map(\.workload))
        guard !suspects.isEmpty else { return session.otherOutage = nil }
        let isDown = hasOutage(besides: suspects, in: cluster)
        let since = session.otherOutage.flatMap { $0.isOpen ? $0.since : nil }
        if isDown || since != nil { session.otherOutage = (since ?? now, now, isDown) }
    }
}
