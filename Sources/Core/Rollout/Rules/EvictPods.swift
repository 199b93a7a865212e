import ClusterModel
import PlanModel
import Planning

/// Evicts the pods that may leave now, and names what keeps the others.
struct EvictPods: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard !node.isEmpty, let cluster = run.cluster else { return nil }
        let progress = node.progress
        let volumes = volumesInUse(on: node, cluster)
        // A pod that belongs to the node, such as Longhorn's instance manager, might serve the volumes there.
        let running = node.podsToLeave.filter {
            !$0.terminating && (volumes == nil || $0.drainBehavior != .leavesWithNode)
        }
        let free = SharedServiceOrder.podsFreeOfSharedServices(
            running,
            progress,
            cluster,
            &node.wave.serverPods,
            in: run
        )
        let movable = free.filter {
            StuckPods.siblingWithoutImage(of: $0, cluster, in: run) == nil
                && EvictionLimits.unwaivedDataLoss(onEvicting: $0, cluster, in: run) == nil
        }
        let loss = free.lazy.compactMap {
            EvictionLimits.unwaivedDataLoss(onEvicting: $0, cluster, in: run)?.consequence(for: "\($0.id)")
        }
        .first
        let (effects, limit) = evictions(of: movable, on: node, in: run, cluster)
        let service =
            free.isEmpty
            ? SharedServiceOrder.sharedServiceWaitText(on: node.name, progress, &node.wave.serverPods, in: run) : nil
        let request = oldestRequest(on: node)
        let reason =
            request?.reason ?? service ?? limit ?? loss ?? volumes
            ?? node.podsToLeave.first.map { "\($0.id) is Terminating" }
        let cause = service ?? loss ?? operatorText(among: running, cluster) ?? node.remainingPodsText
        var wait = DrainWaits.drainWait(
            of: node,
            for: reason ?? "evicting the remaining pods",
            onTimeout: cause,
            in: run
        )
        wait.since = request?.since ?? wait.since
        if progress.leaving.isEmpty, let missing = failingWorkload(among: running, cluster, in: run) {
            let limit = DurationFormatter.text(run.spec.timeouts.drain)
            let reason: LocalizableMessage =
                "\(node.name) was not drained within \(limit): \(StuckPods.text(missing, in: run))"
            wait.deadline = Wait.Deadline(DrainWaits.drainDeadline(progress, in: run), then: .drifted(reason: reason))
        }
        if let pull = StuckPods.waitForFailedPull(on: node, cluster, in: run) {
            (wait.reason, wait.since) = (pull.reason, pull.since)
            wait.deadline = [wait.deadline, pull.deadline].compactMap(\.self).min { $0.at < $1.at }
        }
        wait.recheckAt = progress.retryAt.values + SharedServiceOrder.sharedServiceDeadlines(progress, in: run)
        if let end = EvictionLimits.jobDeadline(for: progress, in: run) { wait.recheckAt.append(end) }
        if !node.wave.emptyNodes.isEmpty {
            wait.recheckAt += [endOfWaitForOtherPods(on: node, in: run)] + (node.wave.firstPodWait?.recheckAt ?? [])
        }
        return .wait(wait, doing: effects)
    }

    /// Returns a workload whose disruption budget is used up by pods that crash on nodes without maintenance. That is no
    /// fault of the draining node.
    private func failingWorkload(
        among pods: [Pod],
        _ cluster: WatchedClusterCache,
        in run: RunView
    ) -> RunView.MissingReplicas? {
        pods.lazy.compactMap(\.workload).filter { FailingPods.failingNode(of: $0, in: run) != nil }
            .compactMap { run.shortfall(of: $0, in: cluster, nodesAreOut: true) }.first
    }

    /// Says what has to happen before the node's volumes are free. Nil if they are free, or if a pod that stays has one.
    private func volumesInUse(on node: NodeInWave, _ cluster: WatchedClusterCache) -> LocalizableMessage? {
        guard node.podsToLeave.contains(where: { $0.drainBehavior == .leavesWithNode }) else { return nil }
        if let user = node.podsToLeave.first(where: { !$0.claims.isEmpty && $0.drainBehavior != .leavesWithNode }) {
            return user.terminating ? "\(user.id) is Terminating" : "waiting to evict \(user.id)"
        }
        return node.volumesToDetach(cluster).map { "\($0, "volume") still attached" }
    }

    /// Describes the oldest eviction that the API server has accepted, or else the oldest that it has refused.
    private func oldestRequest(on node: NodeInWave) -> (reason: LocalizableMessage, since: Instant)? {
        if let (pod, since) = node.firstLeavingPod { return ("\(pod) is Terminating", since) }
        let refused = node.podsToLeave.compactMap { pod in
            node.progress.refusedSince[pod.uid].map { (pod: pod, since: $0) }
        }
        return refused.min { $0.since < $1.since }.map { pod, since in
            ("\(pod.id): \(node.progress.refusalMessages[pod.uid] ?? "eviction was refused")", since)
        }
    }

    /// - Returns: the requests to send, and what the next of the pods waits for.
    private func evictions(
        of pods: [Pod],
        on node: NodeInWave,
        in run: RunView,
        _ cluster: WatchedClusterCache
    ) -> (effects: [RunEffect], reason: LocalizableMessage?) {
        let (progress, wave) = (node.progress, node.wave)
        var due = pods.filter { pod in
            if let retryAt = progress.retryAt[pod.uid], retryAt > run.now { return false }
            return progress.leaving[pod.uid] == nil && !EvictionLimits.isAwaitedJob(pod, progress, in: run)
        }.sorted { EvictionSortKey($0) < EvictionSortKey($1) }
        // A pod that waits for its node goes last, because its workload keeps the last healthy pod while it is Pending.
        let tied = Set(
            due.filter { $0.workload.flatMap { run.recorded.waitingForNode[$0] } == 1 }
                .filter(cluster.snapshot.isTiedToNodeByVolume).map(\.uid)
        )
        if !tied.isEmpty { due = due.filter { !tied.contains($0.uid) } + due.filter { tied.contains($0.uid) } }
        guard let first = due.first else { return ([], jobText(among: pods, progress, in: run)) }
        var tracker = wave.budgetTracker.take() ?? EvictionLimits.makeBudgetTracker(cluster, in: run)
        defer { wave.budgetTracker = tracker }
        let isAtRisk = run.comparison.firstNodeTest.isRunning || !wave.emptyNodes.isEmpty
        let keepsLastPods = isAtRisk && mustKeepLastReplicas(among: pods, on: node, in: run, cluster)
        func isLast(_ pod: Pod) -> Bool {
            wave.lastReplicaGuard?.isLast(pod) == true
                && (run.comparison.firstNodeTest.isRunning
                    || wave.emptyNodes.contains { cluster.allowsSuccessor(of: pod, on: $0) })
        }
        func isKept(_ pod: Pod) -> Bool { (keepsLastPods || wave.hasRiskedLastPod) && isLast(pod) }
        let answers = due.map { pod in
            let permission = isKept(pod) ? .mustStay : tracker.reserveEviction(of: pod)
            if permission == .mayBeEvicted {
                if isLast(pod) { wave.hasRiskedLastPod = true }
                wave.lastReplicaGuard?.count(evictionOf: pod)
            }
            return (pod: pod, permission: permission)
        }
        let allowed = answers.filter { $0.permission == .mayBeEvicted }.map(\.pod)
        if !allowed.isEmpty { return takeEvictionSlots(for: allowed, on: node, in: run) }
        let reason =
            isKept(first)
            ? wave.firstPodWait?.reason
                ?? """
                waiting to evict \(first.id) until a node that has finished maintenance shows that it can start \
                pods
                """
            : budgetText(of: first, cluster)
        guard progress.leaving.isEmpty, run.session.inFlight.effects(on: node.name).isEmpty else { return ([], reason) }
        // Continue only if PDBs block every pod, even the pods that were skipped above. The check reserves evictions in
        // the tracker, so run it on a copy.
        var others = tracker
        let rest = pods.filter { pod in !due.contains { $0.uid == pod.uid } }.map { others.reserveEviction(of: $0) }
        guard (answers.map(\.permission) + rest).allSatisfy(\.isBlocked) else { return ([], reason) }
        return (
            answers.compactMap { EvictionLimits.effectForBlockedPod(for: $0, $1, on: node.name, progress, in: run) },
            reason
        )
    }

    private func takeEvictionSlots(
        for pods: [Pod],
        on node: NodeInWave,
        in run: RunView
    ) -> (effects: [RunEffect], reason: LocalizableMessage?) {
        let requests = pods.map { RunEffect.evict(node: node.name, pod: $0.id, uid: $0.uid) }
            .filter { !run.session.inFlight.contains($0) }
        let slots = node.wave.evictionSlots ?? EvictionLimits.freeEvictionSlots(in: run)
        node.wave.evictionSlots = max(0, slots - requests.count)
        let hasNoSlot =
            slots == 0 && requests.count == pods.count && !run.isServerSlow && run.spec.maxConcurrentEvictions != nil
        let reason: LocalizableMessage? = pods.first.map {
            hasNoSlot ? "eviction of \($0.id) is deferred by the podsAtOnce limit" : "waiting to evict \($0.id)"
        }
        return (Array(requests.prefix(slots)), reason)
    }

    /// True if the eviction of each workload's last healthy pod must wait.
    ///
    /// Maintenance might have broken a node. Only a pod that starts there proves that the node works. So the run evicts
    /// other pods first, and their replacements test the node. If none goes to that node, the last pods leave one by one.
    private func mustKeepLastReplicas(
        among pods: [Pod],
        on node: NodeInWave,
        in run: RunView,
        _ cluster: WatchedClusterCache
    ) -> Bool {
        let lastPods =
            node.wave.lastReplicaGuard
            ?? LastReplicaGuard(
                cluster,
                leaving: EvictionLimits.leavingPods(cluster, in: run),
                testing: PlaybookTest.nodeUnderTest(in: run)
            )
        node.wave.lastReplicaGuard = lastPods
        if node.wave.firstPodWait != nil || !node.progress.leaving.isEmpty { return true }
        let hasOthers = pods.contains {
            !lastPods.isLast($0) && !EvictionLimits.isAwaitedJob($0, node.progress, in: run)
        }
        return run.isEvicting || hasOthers && run.now < endOfWaitForOtherPods(on: node, in: run)
    }

    private func endOfWaitForOtherPods(on node: NodeInWave, in run: RunView) -> Instant {
        max(node.progress.phaseStartedAt, run.recorded.podStartTracker.lastEviction) + PodStartCheck.schedulingTimeout
    }

    /// Names the operator that had to release one of these pods from its PDB.
    private func operatorText(among pods: [Pod], _ cluster: WatchedClusterCache) -> LocalizableMessage? {
        for pod in pods {
            for budget in cluster.budgets(of: pod) {
                guard let name = budget.managingOperator?.name, cluster.count(under: budget).allowed(by: budget) == 0
                else { continue }
                let text: LocalizableMessage =
                    "\(pod.id) is still on the node, because \(name) has not yet relaxed PDB \(budget.id)"
                return pod.isPrimary
                    ? """
                    \(text). Promote another replica to primary, or set `switchOver` in the config file to do so \
                    automatically
                    """ : text
            }
        }
        return nil
    }

    private func jobText(among pods: [Pod], _ progress: NodeProgress, in run: RunView) -> LocalizableMessage? {
        guard let pod = pods.first(where: { EvictionLimits.isAwaitedJob($0, progress, in: run) }) else { return nil }
        if pod.owner == nil { return "\(pod.id) has no controller, so the drain is waiting for the pod to finish" }
        guard let end = EvictionLimits.jobDeadline(for: progress, in: run) else {
            return "waiting for Job pod \(pod.id) to finish, because the jobs policy forbids evicting it"
        }
        return """
            \(pod.id) belongs to a Job; waiting up to \(DurationFormatter.text(end.since(run.now))) more for it to \
            finish
            """
    }

    private func budgetText(of pod: Pod, _ cluster: WatchedClusterCache) -> LocalizableMessage? {
        if let members = pod.workload.flatMap({ cluster.snapshot.dataSystems[$0] }),
            cluster.budgets(of: pod).allSatisfy({ cluster.count(under: $0).allowed(by: $0) > 0 })
        {
            return """
                \(pod.id) cannot be evicted yet, because too few pods of \(Cluster.name(ofGroup: members)) are healthy
                """
        }
        if let budget = cluster.budgets(of: pod).first, cluster.count(under: budget).allowed(by: budget) <= 0 {
            return "\(pod.id) cannot be evicted yet, because PDB \(budget.id) allows no disruptions"
        }
        return pod.workload.map { "\(pod.id) cannot be evicted yet, because too few pods of \($0) are healthy" }
    }
}
