package import ClusterModel

/// Fails a maintained node on which a pod hangs, crashes or cannot be reached, if such a pod has worked before.
extension RunStateMachine {
    private typealias Entry = MaintainedPodTracker.Entry

    /// The kubelet starts a crashing container three times in this time.
    private static let crashTimeout: Duration = .seconds(60)
    /// A network plugin needs some seconds to announce a new pod to the other nodes.
    private static let connectionTimeout: Duration = .seconds(15)
    /// The kubelet's longest delay between two starts of a container.
    private static let maxRestartDelay: Duration = .seconds(300)
    private static let maxFailedStarts = 3

    /// True if the node has had its steps, and is back in service.
    package func isBackInService(_ node: String) -> Bool {
        guard spec.returnsNodes, let progress = nodes[node] else { return false }
        return progress.lastStepEnd != nil && [.returned, .recovered].contains(progress.phase)
    }

    /// The Ready pods on maintained nodes that no connection has reached. `isNew` is true if none has been tried.
    package var podsToReach: [(pod: Pod, since: Instant, isNew: Bool)] {
        session.maintainedPods.entries.values.filter { $0.state != .notReady }.map {
            ($0.pod, $0.since, $0.state == .awaitsConnection)
        }
    }

    /// The pod for which the node fails now, and the workloads of all pods that do not serve there.
    package func failingPod(on node: String) -> (pod: Pod, workloads: [WorkloadID])? {
        guard let (entry, wait) = mostUrgentPod, entry.node == node, wait.timeout(at: now) != nil else { return nil }
        let others = Set(podsExpectedToServe.filter { $0.node == node }.map(\.workload)).subtracting([entry.workload])
        return (entry.pod, [entry.workload] + others.sorted())
    }

    // MARK: Tracking

    mutating func trackAllPods() {
        guard spec.podCheck != nil, let cluster else { return }
        for pod in cluster.snapshot.pods { track(pod) }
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
        }
    }

    mutating func track(_ answers: [PodReachability]) {
        for answer in answers {
            guard let pod = cluster?.pod(answer.pod), pod.uid == answer.uid, pod.isHealthy else { continue }
            session.maintainedPods.apply(answer.result, to: pod, at: now)
        }
    }

    private mutating func track(_ pod: Pod) {
        guard let check = spec.podCheck, let node = pod.node, let workload = pod.workload, !pod.isBatch else { return }
        let progress = nodes[node] ?? .notStarted
        if progress.lastStepEnd != nil || !progress.isUntouched {
            let isCompared = check.checksConnections && recorded.baseline?.workloads[workload] != nil
            let needsConnection = isCompared && isBackInService(node)
            session.maintainedPods.observe(
                pod,
                of: workload,
                onMaintained: node,
                needsConnection: needsConnection,
                at: now
            )
        } else if cluster?.node(node)?.ready == true {
            session.maintainedPods.observe(pod, of: workload, onUntouched: node)
        }
    }

    /// A pod can crash because its database or the API is away. This notes for how long that is so.
    mutating func trackOtherOutages(_ cluster: WatchedClusterCache) {
        let suspects = Set(podsExpectedToServe.filter { now >= limits(of: $0).suspectFrom }.map(\.workload))
        guard !suspects.isEmpty else { return session.otherOutage = nil }
        let isDown =
            session.liveControlPlaneNodes.contains { [.inMaintenance, .verifying].contains(nodes[$0]?.phase) }
            || shortfalls(in: cluster, nodesAreOut: false).contains {
                $0.healthy == 0 && !suspects.contains($0.workload)
            }
        let since = session.otherOutage.flatMap { $0.isOpen ? $0.since : nil }
        if isDown || since != nil { session.otherOutage = (since ?? now, now, isDown) }
    }

    // MARK: Waits

    /// The wait for a pod that makes its node a suspect. The node fails at the deadline.
    var waitForFailingPod: Wait? { mostUrgentPod?.wait }

    /// The next time at which a pod that still starts makes its node a suspect.
    var nextSuspicion: Instant? { podsExpectedToServe.map { limits(of: $0).suspectFrom }.filter { $0 > now }.min() }

    /// The wait for the new pods on these nodes. ``waitForFailingPod`` has the deadlines.
    func waitForNewPods(on names: [String]) -> Wait? {
        if names.isEmpty { return nil }
        let starting = podsExpectedToServe.filter { names.contains($0.node) && now < $0.since + spec.timeouts.recover }
        return starting.min { ($0.since, $0.pod.id) < ($1.since, $1.pod.id) }.map {
            Wait(waitText(for: $0), since: $0.since, deadline: nil, recheckAt: [$0.since + spec.timeouts.recover])
        }
    }

    private var podsExpectedToServe: [Entry] {
        let tracker = session.maintainedPods
        // In a cluster of one node, a cordon would only keep the other pods from starting.
        guard !tracker.entries.isEmpty, let cluster, cluster.nodes.count > 1 else { return [] }
        let entries = tracker.entries.values.filter { isComparable($0, cluster) }
        // A pod might need a workload that comes back only with a drained node, so that node must not wait for the pod.
        let isOtherWaiting = recorded.waitingForNode.keys.contains { workload in
            shortfall(of: workload, in: cluster, nodesAreOut: false)?.healthy == 0
                && !entries.contains { $0.workload == workload }
        }
        return isOtherWaiting ? entries.filter { $0.state != .notReady } : entries
    }

    private func isComparable(_ entry: Entry, _ cluster: WatchedClusterCache) -> Bool {
        guard isBackInService(entry.node), let node = cluster.node(entry.node), node.ready,
            !node.unschedulable || ownsCordon(node)
        else { return false }
        if entry.state != .notReady { return true }
        let before = nodes[entry.node]?.readiness
        let wasHealthy =
            entry.pod.isEvictable
            ? entry.workload.mayKeepReplicas : before?.agents.contains(entry.workload) == true
        return wasHealthy && session.maintainedPods.isExpectedToServe(entry)
    }

    private var mostUrgentPod: (entry: Entry, wait: Wait)? {
        guard let cluster else { return nil }
        let tracker = session.maintainedPods
        var suspects: [(entry: Entry, end: Instant, text: LocalizableMessage)] = podsExpectedToServe.compactMap {
            entry in
            let (suspectFrom, end) = limits(of: entry)
            guard let end, now >= suspectFrom else { return nil }
            if entry.state == .notReady, tracker.isNotReadyElsewhere(entry.workload), now >= end { return nil }
            return (entry, end, failureText(for: entry))
        }
        for starts in tracker.failedStarts.values.flatMap(\.values)
        where starts.count >= Self.maxFailedStarts && isComparable(starts.last, cluster) && cluster.nodes.count > 1 {
            let text: LocalizableMessage =
                "was uncordoned, but \(starts.last.pod.id) fails there: it has ended \(starts.count) times"
            suspects.append((starts.last, now, text))
        }
        return suspects.min { ($0.end, $0.entry.pod.id) < ($1.end, $1.entry.pod.id) }.map { entry, end, text in
            let deadline = Wait.Deadline(
                before: end,
                then: .nodeFailed(node: entry.node, phase: .verifying, reason: text)
            )
            return (entry, Wait(waitText(for: entry), since: entry.since, deadline: deadline))
        }
    }

    /// From `suspectFrom` on, the run starts nothing new. At `end`, the node fails.
    private func limits(of entry: Entry) -> (suspectFrom: Instant, end: Instant?) {
        let (timeouts, since) = (spec.timeouts, entry.since)
        func end(_ limit: Duration, after start: Instant) -> Instant {
            session.watchGaps.deadline(for: limit, since: start)
        }
        switch entry.state {
        case .awaitsConnection: return (since + timeouts.recover, nil)
        case .unreachable(_, mayOpenLater: true):
            return (since + timeouts.nodeReady / 2, end(timeouts.nodeReady, after: since))
        case .unreachable: return (since, end(min(Self.connectionTimeout, timeouts.nodeReady), after: since))
        case .notReady: break
        }
        if let crash = session.maintainedPods.firstCrash(of: entry.pod) {
            return (crash, end(min(Self.crashTimeout, timeouts.nodeReady), after: afterOtherOutage(crash)))
        }
        if entry.pod.isWithoutNetwork {
            return (since + min(Self.slowProbeThreshold, timeouts.nodeReady / 2), end(timeouts.nodeReady, after: since))
        }
        // A database can recover its data for a long time, and an eviction would make it begin again.
        if entry.pod.mountsVolumes { return (since + timeouts.recover, nil) }
        return (
            since + min(timeouts.recover, timeouts.drain) / 2, end(timeouts.recover, after: afterOtherOutage(since))
        )
    }

    /// The kubelet doubles its delay after each crash, so a pod can need as long again as the outage has lasted.
    private func afterOtherOutage(_ start: Instant) -> Instant {
        guard let (since, last, _) = session.otherOutage else { return start }
        return max(start, min(last + min(last.since(since), Self.maxRestartDelay), start + spec.timeouts.recover))
    }

    private func waitText(for entry: Entry) -> LocalizableMessage {
        entry.state == .notReady
            ? "\(entry.pod.id) has to start on \(entry.node) first"
            : "\(entry.pod.id) has to answer on \(entry.node) first"
    }

    private func failureText(for entry: Entry) -> LocalizableMessage {
        let (pod, time) = (entry.pod, DurationFormatter.text(now.since(entry.since)))
        if case .unreachable(let reason, _) = entry.state {
            return "was uncordoned, but \(pod.id) cannot be reached there: \(reason)"
        }
        if let error = pod.startProblem?.text ?? pod.lastExitReason {
            return "was uncordoned, but \(pod.id) fails there: \(error)"
        }
        guard pod.isWithoutNetwork else {
            return "was uncordoned, but \(pod.id) fails there: it is not Ready after \(time)"
        }
        return "was uncordoned, but \(pod.id) has no network there after \(time): "
            + "check its volumes, the network plugin and the container runtime"
    }
}
