package import ClusterModel

/// Fails a maintained node on which a pod hangs, crashes or cannot be reached, if such a pod has worked before.
extension RunStateMachine {
    typealias Entry = MaintainedPodTracker.Entry

    /// The kubelet starts a crashing container three times in this time.
    private static let crashTimeout: Duration = .seconds(60)
    /// A network plugin needs some seconds to announce a new pod to the other nodes.
    private static let connectionTimeout: Duration = .seconds(15)
    /// The kubelet's longest delay between two starts of a container.
    static let maxRestartDelay: Duration = .seconds(300)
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

    /// The node's Ready pods whose workloads were reached before the maintenance.
    package func comparedPods(on node: String) -> [Pod] {
        let workloads = recorded.baseline?.workloads ?? [:]
        return cluster?.pods(on: node).filter { $0.isHealthy && $0.workload.flatMap { workloads[$0] } != nil } ?? []
    }

    /// The pod for which the node fails now, and the workloads of all pods that do not serve there.
    package func failingPod(on node: String) -> (pod: Pod, workloads: [WorkloadID])? {
        guard let (entry, wait) = mostUrgentPod, entry.node == node, wait.timeout(at: now) != nil else { return nil }
        let others = Set(podsExpectedToServe.filter { $0.node == node }.map(\.workload)).subtracting([entry.workload])
        return (entry.pod, [entry.workload] + others.sorted())
    }

    /// The wait for a pod that makes its node a suspect. The node fails at the deadline.
    var waitForFailingPod: Wait? { mostUrgentPod?.wait }

    /// The waits for the pods that still start. Each ends when its pod makes the node a suspect, or loses its excuse.
    var waitsForStartingPods: [Wait] {
        comparablePods.map { entry in
            let times = [limits(of: entry).suspectFrom, session.untouchedPods.troubles[entry.workload]?.until]
            return Wait(waitText(for: entry), since: entry.since, deadline: nil, recheckAt: times.compactMap(\.self))
        }
    }

    /// For each workload whose pods fail on a maintained node without blaming it: why.
    var podExcuses: [WorkloadID: LocalizableMessage] {
        let (all, expected) = (comparablePods, Set(podsExpectedToServe.map(\.pod.id)))
        return all.reduce(into: [:]) { excuses, entry in
            let (suspectFrom, end) = limits(of: entry)
            guard entry.state == .notReady, now >= suspectFrom else { return }
            let isOverdue = end.map { now >= $0 } ?? false
            let other = failingNode(of: entry.workload)
            if let other = other ?? (isOverdue ? session.untouchedPods.notReadyNode(of: entry.workload) : nil) {
                excuses[entry.workload] =
                    "\(entry.pod.id) fails on \(entry.node), but \(entry.workload) also fails on \(other), without maintenance"
            } else if !expected.contains(entry.pod.id) {
                excuses[entry.workload] =
                    "\(entry.pod.id) fails on \(entry.node), but such a pod did not work before the maintenance either"
            }
        }
    }

    /// Returns a node without maintenance on which the workload fails now.
    func failingNode(of workload: WorkloadID) -> String? { session.untouchedPods.failingNode(of: workload, at: now) }

    /// The wait for the new pods on these nodes. ``waitForFailingPod`` has the deadlines.
    func waitForNewPods(on names: [String]) -> Wait? {
        if names.isEmpty { return nil }
        let starting = podsExpectedToServe.filter { names.contains($0.node) && now < $0.since + spec.timeouts.recover }
        return starting.min { ($0.since, $0.pod.id) < ($1.since, $1.pod.id) }.map {
            Wait(waitText(for: $0), since: $0.since, deadline: nil, recheckAt: [$0.since + spec.timeouts.recover])
        }
    }

    /// The pods that do not serve on maintained nodes, although they have no excuse.
    var podsExpectedToServe: [Entry] {
        var broken = recorded.baseline?.pods?.brokenPods.mapValues(\.count) ?? [:]
        return comparablePods.filter { entry in
            if entry.state != .notReady { return true }
            guard isExpectedToServe(entry) else { return false }
            guard let count = broken[entry.workload], count > 0 else { return true }
            broken[entry.workload] = count - 1
            return false
        }
    }

    /// The pods that do not serve on maintained nodes, the oldest failure first.
    private var comparablePods: [Entry] {
        let tracker = session.maintainedPods
        guard !tracker.entries.isEmpty, let cluster else { return [] }
        let entries = tracker.entries.values.filter { isComparable($0, cluster) }
            .sorted { ($0.since, $0.pod.id) < ($1.since, $1.pod.id) }
        // A pod might need a workload that comes back only with a drained node, so that node must not wait for the pod.
        let isOtherWaiting = recorded.waitingForNode.keys.contains { workload in
            shortfall(of: workload, in: cluster, nodesAreOut: false)?.healthy == 0
                && !entries.contains { $0.workload == workload && isExpectedToServe($0) }
        }
        return isOtherWaiting ? entries.filter { $0.state != .notReady } : entries
    }

    func isComparable(_ entry: Entry, _ cluster: WatchedClusterCache) -> Bool {
        // In a cluster of one node, a cordon would only keep the other pods from starting.
        guard cluster.nodes.count > 1, isBackInService(entry.node), let node = cluster.node(entry.node), node.ready,
            !node.unschedulable || ownsCordon(node)
        else { return false }
        if entry.state != .notReady { return true }
        return entry.pod.isEvictable
            ? entry.workload.mayKeepReplicas : nodes[entry.node]?.readiness?.agents.contains(entry.workload) == true
    }

    /// True if such a pod has worked before, and none fails on a node without maintenance.
    func isExpectedToServe(_ entry: Entry) -> Bool {
        guard failingNode(of: entry.workload) == nil, let owner = PodBaseline.fingerprint(ofOwnerOf: entry.pod) else {
            return false
        }
        return recorded.baseline?.pods?.healthyOwners.contains(owner) == true
            || session.maintainedPods.healthyOwners.contains(owner)
    }

    private var mostUrgentPod: (entry: Entry, wait: Wait)? {
        guard let cluster else { return nil }
        let tracker = session.maintainedPods
        var suspects: [(entry: Entry, end: Instant, text: LocalizableMessage)] = podsExpectedToServe.compactMap {
            entry in
            let (suspectFrom, end) = limits(of: entry)
            guard let end, now >= suspectFrom else { return nil }
            let isNotReadyElsewhere = session.untouchedPods.notReadyNode(of: entry.workload) != nil
            if entry.state == .notReady, isNotReadyElsewhere, now >= end { return nil }
            return (entry, end, failureText(for: entry))
        }
        for starts in tracker.failedStarts.values.flatMap(\.values)
        where starts.count >= Self.maxFailedStarts && isComparable(starts.last, cluster)
            && isExpectedToServe(starts.last)
        {
            let text: LocalizableMessage =
                "was uncordoned, but \(starts.last.pod.id) fails there: it has ended \(starts.count) times"
            suspects.append((starts.last, now, text))
        }
        for (entry, times) in restartingPods(cluster) where times.count >= PodRestarts.limit {
            suspects.append(
                (entry, now, "was uncordoned, but \(entry.pod.id) fails there: it has restarted \(times.count) times")
            )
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
    func limits(of entry: Entry) -> (suspectFrom: Instant, end: Instant?) {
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
            return (crash, end(min(Self.crashTimeout, timeouts.nodeReady), after: afterOutages(crash, of: entry)))
        }
        if entry.pod.isWithoutNetwork {
            return (since + min(Self.slowProbeThreshold, timeouts.nodeReady / 2), end(timeouts.nodeReady, after: since))
        }
        // A database can recover its data for a long time, and an eviction would make it begin again.
        if entry.pod.mountsVolumes { return (since + timeouts.recover, nil) }
        return (
            since + min(timeouts.recover, timeouts.drain) / 2,
            end(timeouts.recover, after: afterOutages(since, of: entry))
        )
    }

    /// The kubelet doubles its delay after each crash, so a pod can need as long again as the outage has lasted.
    private func afterOutages(_ start: Instant, of entry: Entry) -> Instant {
        var end = start
        if let (since, last, _) = session.otherOutage {
            end = max(end, min(last + min(last.since(since), Self.maxRestartDelay), start + spec.timeouts.recover))
        }
        guard let trouble = session.untouchedPods.troubles[entry.workload] else { return end }
        return max(end, trouble.until + min(trouble.until.since(trouble.since), Self.maxRestartDelay))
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
