package import ClusterModel

/// Fails a maintained node on which a pod hangs, crashes or cannot be reached, if such a pod has worked before.
package enum FailingPods {
    typealias Entry = MaintainedPodTracker.Entry

    /// The kubelet starts a crashing container three times in this time.
    private static let crashTimeout: Duration = .seconds(60)
    private static let ageOfFreshCrash: Duration = .seconds(10)
    /// A network plugin needs some seconds to announce a new pod to the other nodes.
    static let connectionTimeout: Duration = .seconds(15)
    /// A controller can annotate a pod, or set its condition, some time after it is Ready.
    private static let traitTimeout: Duration = .seconds(30)
    /// The kubelet's longest delay between two starts of a container.
    static let maxRestartDelay: Duration = .seconds(300)
    private static let maxFailedStarts = 3

    /// The Ready pods on maintained nodes that no connection has reached. `isNew` is true if none has been tried.
    package static func podsToReach(in run: RunView) -> [(pod: Pod, since: Instant, isNew: Bool)] {
        run.comparison.maintainedPods.entries.values.filter { $0.state != .notReady }.map {
            ($0.pod, $0.since, $0.state == .awaitsConnection)
        }
    }

    /// The node's Ready pods whose workloads were reached before the maintenance.
    package static func comparedPods(on node: String, in run: RunView) -> [Pod] {
        let workloads = run.recorded.baseline?.workloads ?? [:]
        return run.cluster?.pods(on: node).filter { $0.isHealthy && $0.workload.flatMap { workloads[$0] } != nil } ?? []
    }

    /// The pod for which the node fails now, and the workloads of all pods that do not serve there.
    package static func failingPod(on node: String, in run: RunView) -> (pod: Pod, workloads: [WorkloadID])? {
        guard let (entry, wait) = mostUrgentPod(in: run), entry.node == node, wait.timeout(at: run.now) != nil else {
            return nil
        }
        let others = Set(podsExpectedToServe(in: run).filter { $0.node == node }.map(\.workload)).subtracting([
            entry.workload
        ])
        return (entry.pod, [entry.workload] + others.sorted())
    }

    /// The wait for a pod that makes its node a suspect. The node fails at the deadline.
    static func waitForFailingPod(in run: RunView) -> Wait? { mostUrgentPod(in: run)?.wait }

    /// The waits for the pods that still start. Each ends when its pod makes the node a suspect, or loses its excuse.
    static func waitsForStartingPods(in run: RunView) -> [Wait] {
        comparablePods(in: run).map { entry in
            let times = [
                limits(of: entry, in: run).suspectFrom, run.comparison.untouchedPods.troubles[entry.workload]?.until,
            ]
            return Wait(waitText(for: entry), since: entry.since, deadline: nil, recheckAt: times.compactMap(\.self))
        }
    }

    /// For each workload whose pods fail on a maintained node without blaming it: why.
    static func podExcuses(in run: RunView) -> [WorkloadID: LocalizableMessage] {
        let (all, expected) = (comparablePods(in: run), Set(podsExpectedToServe(in: run).map(\.pod.id)))
        return all.reduce(into: [:]) { excuses, entry in
            let (suspectFrom, end) = limits(of: entry, in: run)
            guard entry.state == .notReady, run.now >= suspectFrom else { return }
            let isOverdue = end.map { run.now >= $0 } ?? false
            let other = failingNode(of: entry.workload, in: run)
            if let other = other ?? (isOverdue ? run.comparison.untouchedPods.notReadyNode(of: entry.workload) : nil) {
                excuses[entry.workload] =
                    "\(entry.pod.id) is failing on \(entry.node), but \(entry.workload) is also failing on \(other), which this run has not touched"
            } else if !expected.contains(entry.pod.id) {
                excuses[entry.workload] =
                    "\(entry.pod.id) is failing on \(entry.node), but pods like it were already failing before maintenance"
            }
        }
    }

    /// Returns a node without maintenance on which the workload fails now.
    static func failingNode(of workload: WorkloadID, in run: RunView) -> String? {
        run.comparison.untouchedPods.failingNode(of: workload, at: run.now)
    }

    /// The wait for the new pods on these nodes. ``waitForFailingPod`` has the deadlines.
    static func waitForNewPods(on names: [String], in run: RunView) -> Wait? {
        if names.isEmpty { return nil }
        let starting = podsExpectedToServe(in: run).filter {
            names.contains($0.node) && run.now < $0.since + run.spec.timeouts.recover
        }
        return starting.min { ($0.since, $0.pod.id) < ($1.since, $1.pod.id) }.map {
            Wait(waitText(for: $0), since: $0.since, deadline: nil, recheckAt: [$0.since + run.spec.timeouts.recover])
        }
    }

    /// The pods that do not serve on maintained nodes, although they have no excuse.
    static func podsExpectedToServe(in run: RunView) -> [Entry] {
        var broken = run.recorded.baseline?.pods?.brokenPods.mapValues(\.count) ?? [:]
        return comparablePods(in: run).filter { entry in
            if entry.state != .notReady { return true }
            guard isExpectedToServe(entry, in: run) else { return false }
            guard let count = broken[entry.workload], count > 0 else { return true }
            broken[entry.workload] = count - 1
            return false
        }
    }

    /// The pods that do not serve on maintained nodes, the oldest failure first.
    private static func comparablePods(in run: RunView) -> [Entry] {
        let all = run.comparison.maintainedPods.entries.values + run.comparison.podTraits.entries
        guard !all.isEmpty, let cluster = run.cluster else { return [] }
        let entries = all.filter { isComparable($0, cluster, in: run) }
            .sorted { ($0.since, $0.pod.id) < ($1.since, $1.pod.id) }
        // A pod might need a workload that comes back only with a drained node, so that node must not wait for the pod.
        let isOtherWaiting = run.recorded.waitingForNode.keys.contains { workload in
            run.shortfall(of: workload, in: cluster, nodesAreOut: false)?.healthy == 0
                && !entries.contains { $0.workload == workload && isExpectedToServe($0, in: run) }
        }
        return isOtherWaiting ? entries.filter { $0.state != .notReady } : entries
    }

    static func isComparable(_ entry: Entry, _ cluster: WatchedClusterCache, in run: RunView) -> Bool {
        // In a cluster of one node, a cordon would only keep the other pods from starting.
        guard cluster.nodes.count > 1, run.isBackInService(entry.node), let node = cluster.node(entry.node), node.ready,
            !node.unschedulable || run.ownsCordon(node)
        else { return false }
        if entry.state != .notReady { return true }
        return entry.pod.isEvictable
            ? entry.workload.mayKeepReplicas : run.nodes[entry.node]?.readiness?.agents.contains(entry.workload) == true
    }

    /// True if such a pod has worked before, and none fails on a node without maintenance.
    static func isExpectedToServe(_ entry: Entry, in run: RunView) -> Bool {
        guard failingNode(of: entry.workload, in: run) == nil, let owner = PodBaseline.fingerprint(ofOwnerOf: entry.pod)
        else {
            return false
        }
        return run.recorded.baseline?.pods?.healthyOwners.contains(owner) == true
            || run.comparison.maintainedPods.healthyOwners.contains(owner)
    }

    private static func mostUrgentPod(in run: RunView) -> (entry: Entry, wait: Wait)? {
        guard let cluster = run.cluster else { return nil }
        let tracker = run.comparison.maintainedPods
        var suspects: [(entry: Entry, end: Instant, text: LocalizableMessage)] = podsExpectedToServe(in: run).compactMap
        {
            entry in
            let (suspectFrom, end) = limits(of: entry, in: run)
            guard let end, run.now >= suspectFrom else { return nil }
            let isNotReadyElsewhere = run.comparison.untouchedPods.notReadyNode(of: entry.workload) != nil
            if entry.state == .notReady, isNotReadyElsewhere, run.now >= end { return nil }
            return (entry, end, failureText(for: entry, in: run))
        }
        for starts in tracker.failedStarts.values.flatMap(\.values)
        where starts.count >= Self.maxFailedStarts && isComparable(starts.last, cluster, in: run)
            && isExpectedToServe(starts.last, in: run)
        {
            let text: LocalizableMessage =
                "\(starts.last.pod.id) has exited \(starts.count) times on the node since the uncordon"
            suspects.append((starts.last, run.now, text))
        }
        for (entry, times) in RestartingPods.restartingPods(cluster, in: run) where times.count >= PodRestarts.limit {
            suspects.append(
                (
                    entry, run.now,
                    "\(entry.pod.id) has restarted \(times.count) times on the node since the uncordon"
                )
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
    static func limits(of entry: Entry, in run: RunView) -> (suspectFrom: Instant, end: Instant?) {
        let (timeouts, since) = (run.spec.timeouts, entry.since)
        func end(_ limit: Duration, after start: Instant) -> Instant {
            run.deadline(for: limit, since: start)
        }
        switch entry.state {
        case .awaitsConnection: return (since + timeouts.recover, nil)
        case .unreachable(_, mayOpenLater: true):
            return (since + timeouts.nodeReady / 2, end(timeouts.nodeReady, after: since))
        case .unreachable: return (since, end(min(Self.connectionTimeout, timeouts.nodeReady), after: since))
        case .lacks: return (since, end(min(Self.traitTimeout, timeouts.nodeReady), after: since))
        case .notReady: break
        }
        if let crash = run.comparison.maintainedPods.firstCrash(of: entry.pod) {
            let due = end(min(Self.crashTimeout, timeouts.nodeReady), after: afterOutages(crash, of: entry, in: run))
            return (crash, afterFreshCrash(due, of: entry.pod, in: run))
        }
        if entry.pod.isWithoutNetwork {
            return (
                since + min(PodStartCheck.slowProbeThreshold, timeouts.nodeReady / 2),
                end(timeouts.nodeReady, after: since)
            )
        }
        // A database can recover its data for a long time, and an eviction would make it begin again.
        if entry.pod.mountsVolumes { return (since + timeouts.recover, nil) }
        if run.session.inPlace.isKept(entry.pod, troubledSince: since, in: run) {
            return (
                since, end(min(Self.crashTimeout, timeouts.nodeReady), after: afterOutages(since, of: entry, in: run))
            )
        }
        return (
            since + min(timeouts.recover, timeouts.drain) / 2,
            end(timeouts.recover, after: afterOutages(since, of: entry, in: run))
        )
    }

    /// A pod in CrashLoopBackOff shows only that its last start has failed. The cause might have ended since, and the
    /// control would then pass and blame the node. So the control follows right after another crash.
    private static func afterFreshCrash(_ due: Instant, of pod: Pod, in run: RunView) -> Instant {
        guard let restart = run.comparison.maintainedPods.lastRestart(of: pod) else { return due }
        return restart + Self.ageOfFreshCrash < due ? due + Self.crashTimeout : due
    }

    /// The kubelet doubles its delay after each crash, so a pod can need as long again as the outage has lasted.
    private static func afterOutages(_ start: Instant, of entry: Entry, in run: RunView) -> Instant {
        var end = start
        if let (since, last, _) = run.comparison.otherOutage {
            end = max(end, min(last + min(last.since(since), Self.maxRestartDelay), start + run.spec.timeouts.recover))
        }
        return max(end, run.comparison.untouchedPods.troubles[entry.workload]?.endOfBackoff ?? end)
    }

    private static func waitText(for entry: Entry) -> LocalizableMessage {
        switch entry.state {
        case .notReady: "waiting for \(entry.pod.id) to start on \(entry.node)"
        case .lacks(let trait): "waiting for \(entry.pod.id) to get \(trait.text) on \(entry.node)"
        case .awaitsConnection, .unreachable: "waiting for \(entry.pod.id) to respond on \(entry.node)"
        }
    }

    private static func failureText(for entry: Entry, in run: RunView) -> LocalizableMessage {
        let (pod, time) = (entry.pod, DurationFormatter.text(run.now.since(entry.since)))
        if case .unreachable(let reason, _) = entry.state {
            return "\(pod.id) is not responding correctly after the node was uncordoned: \(reason)"
        }
        if case .lacks(let trait) = entry.state {
            return
                "\(pod.id) did not get \(trait.text) on the uncordoned node, although earlier pods of its workload did"
        }
        if let error = pod.startProblem?.text ?? pod.lastExitReason {
            return "\(pod.id) is failing after the node was uncordoned: \(error)"
        }
        guard pod.isWithoutNetwork else {
            return "\(pod.id) is still not Ready after \(time), although the node is back in service"
        }
        return "\(pod.id) is still waiting for its sandbox after \(time), possibly because of a problem with volume "
            + "mounts, the CNI plugin or the container runtime"
    }
}
