import ClusterModel
import Planning

extension RunStateMachine {
    /// Returns the actions to perform now, such as cordons and evictions, based on the run's state and the live
    /// cluster. Actions that are already in progress are not requested again.
    mutating func nextEffects() -> [RunEffect] {
        guard conclusion == nil else { return [] }
        var wanted = permanentSkipEffects() ?? (stopReason == nil ? advance() : windDown())
        wanted.removeAll { inFlight.contains($0) }
        wanted = withTaintUpdates(before: wanted).filter { !inFlight.contains($0) }
        for effect in wanted where !effect.isImmediate { inFlight.insert(effect) }
        for case .cordon(let node) in wanted { nodes[node]?.mayBeCordoned = true }
        if wanted.contains(where: \.isProof) { validationRequestedAt = now }
        return wanted
    }

    private mutating func advance() -> [RunEffect] {
        if currentWave != nil, cluster != nil, let skips = pendingSkipEffects() { return skips }
        if let cluster, let effects = awaitReturnedNodes(cluster) { return effects }
        guard let currentWave else { return finishRun() }
        guard let cluster else { return [] }
        if !spec.onlyFinishesStartedNodes, let preparation = preparationEffects(cluster) {
            return (hasBegun(currentWave) ? work(on: currentWave, cluster) : []) + preparation
        }
        if let soakEnd, let effects = haltInSoak(until: soakEnd, currentWave, cluster) ?? soak(until: soakEnd, cluster)
        {
            return effects
        }
        if !isAdmitted,
            let effects = haltAfterLastWave(before: currentWave) ?? insertCanaryIfNeeded(before: currentWave, cluster)
        {
            return effects
        }
        guard isAdmitted else {
            if let effects = taskEffects() { return effects }
            let start =
                awaitWindow(for: currentWave, cluster) ?? awaitGates(before: currentWave) ?? awaitProof(of: currentWave)
            // Some nodes of the wave might have started their maintenance before the run was interrupted. These nodes
            // continue at once, even if the other nodes of the wave may not start yet.
            return start + uncordonInterruptedDrains(while: start)
                + (hasBegun(currentWave) ? work(on: currentWave, cluster) : [])
        }
        var rest = currentWave
        rest.nodes = nodeCounts().unrecovered
        let effects = work(on: rest, cluster)
        let end = finishWaveIfDone(rest, cluster)
        if !end.isEmpty {
            let starts = slowNodeStarts(after: rest, cluster)
            return effects + (starts.isEmpty ? end : starts)
        }
        return effects + recoveryEffects(in: rest, cluster)
            + (spec.onlyFinishesStartedNodes ? [] : earlyStarts(during: rest, cluster))
    }

    /// True if a node of the current wave is cordoned, or about to be.
    package var hasBegunWave: Bool { currentWave.map(hasBegun) ?? false }

    func hasBegun(_ wave: Wave) -> Bool {
        wave.nodes.contains {
            nodes[$0].map { $0.isCordoned && $0.phase != .skipped || $0.phase == .admitted } ?? false
        }
    }

    mutating func work(on wave: Wave, _ cluster: WatchedClusterCache) -> [RunEffect] {
        trackFirstNode(in: wave, cluster)
        let failures = timeoutFailures(in: wave)
        if !failures.isEmpty { return failures }
        if isPausedByWindow { return pause(wave, cluster) + [wakeUp(for: wave)] }
        var context: ValuesSharedByWaveNodes? = ValuesSharedByWaveNodes(cluster)
        context?.isFullyCordoned = wave.nodes.allSatisfy { (nodes[$0]?.isCordoned ?? false) || isFinished($0) }
        context?.blocksEvictions = reasonToPauseEvictions != nil || !evictionPauseDeadlines(cluster).isEmpty
        context?.isFirstPodExpected = isFirstPodExpected(cluster)
        let effects = wave.nodes.flatMap { nextEffects(for: $0, in: .normal, &context) }
        return effects + (effects.isEmpty ? uncordonBlockedNode(in: wave, cluster) : []) + [wakeUp(for: wave)]
    }

    private mutating func finishRun() -> [RunEffect] {
        let failed = nodes.filter { $0.value.phase == .failed || $0.value.isUnreachable || $0.value.lacksImage }
            .sorted { $0.key < $1.key }
        let needsPerson = !spec.isUnattended || nodes.values.contains { $0.hasFailedAfterDrain || $0.needsUncordon }
        guard let first = failed.first, needsPerson else {
            return taskEffects() ?? rebalance() ?? awaitGatesAtEnd() ?? [.record(.finished), .conclude(.finished)]
        }
        let reason = first.value.failure?.reason ?? first.value.remark ?? "failed"
        if nodes.count == 1 { return [.record(.halted(reason: "\(first.key): \(reason)"))] }
        let others = failed.count > 1 ? ", and \(failed.count - 1) more nodes failed" : ""
        return [.record(.halted(reason: "all other nodes are done, but \(first.key): \(reason)\(others)"))]
    }

    // MARK: Starting and finishing a wave

    private mutating func awaitProof(of wave: Wave) -> [RunEffect] {
        if let cluster, let skip = skipEffects(in: wave, cluster) { return skip }
        // The safety checks for this wave are only beginning, so clear the failure reason of an earlier wave.
        if waitingSince == nil { validationFailure = nil }
        let began = waitingSince ?? now
        waitingSince = began
        let deadline = watchGaps.deadline(for: spec.timeouts.recover, since: began)
        if now > deadline, inFlight.isEmpty { return [.record(postponeOrHalt(wave))] }
        let due = max(nextValidationAt, validationCooldownEnd, cluster.flatMap(reopeningDeadline) ?? now)
        return now < due ? [.wake(at: due)] : [.validateWave(wave: wave.number), .wake(at: now + .seconds(2))]
    }

    /// Postpones a wave whose safety check did not pass in time. The wave goes after the other waves of the same
    /// version. If it cannot be postponed, the run halts.
    private func postponeOrHalt(_ wave: Wave) -> RunEvent {
        let reason = "wave \(wave.number) could not be proven safe in \(DurationFormatter.text(spec.timeouts.recover))"
        let why = validationFailure.map { ": \($0)" } ?? ""
        let later = spec.waves.dropFirst(waveIndex + 1)
        // Only waves with the same target version may overtake the postponed wave. For example, all waves for 1.35 must
        // finish before 1.36 starts.
        let others = later.prefix { $0.version == wave.version }
        let isFree = !wave.isCanary && !hasBegun(wave) && !upgradesControlPlane(wave)
        guard isFree, !others.isEmpty, !spec.haltsOnDrift, replanCount < Self.maxPostponements else {
            return .halted(reason: reason + why, code: spec.haltsOnDrift ? .other : .notProven)
        }
        let rest = Array(later.dropFirst(others.count))
        let position = rest.isEmpty ? "comes last now" : "comes after the others that go to the same version now"
        return .replanned(
            reason: "\(reason), and \(position)\(why)",
            waves: (Array(others) + [wave] + rest).map(PlannedWave.init)
        )
    }

    /// True if the wave upgrades a control plane node. The workers must come after such a wave.
    func upgradesControlPlane(_ wave: Wave) -> Bool {
        guard wave.version != nil, let cluster else { return false }
        return wave.nodes.contains(where: cluster.snapshot.controlPlane.contains)
    }

    /// How many unsafe waves in a row are postponed before the run halts. More than that suggests a problem in the
    /// whole cluster.
    private static let maxPostponements = 2

    private func finishWaveIfDone(_ wave: Wave, _ cluster: WatchedClusterCache) -> [RunEffect] {
        let back = wave.nodes.allSatisfy { isFinished($0) }
        guard back, shortfallAfterWave(in: cluster) == nil, !inFlight.contains(where: \.blocksWaveEnd) else {
            return []
        }
        return [.record(.waveFinished(wave: wave.number))]
    }

    /// A workload that still lacks healthy pods after the wave. Ignores pods that can run only on permanently removed
    /// nodes.
    func shortfallAfterWave(in cluster: WatchedClusterCache) -> MissingReplicas? {
        shortfall(in: cluster, nodesAreOut: !spec.returnsNodes || hasCordonedSkipInWave)
            ?? missingAgentOfOnlyNode(in: cluster)
    }

    /// Returns a DaemonSet that still lacks its pod in a one-node cluster. Normally the uncordon waits for DaemonSet
    /// pods. With only one node it does not, so the wave waits instead.
    private func missingAgentOfOnlyNode(in cluster: WatchedClusterCache) -> MissingReplicas? {
        guard let node = cluster.snapshot.onlyNode.flatMap(cluster.node),
            [.returned, .recovered].contains(nodes[node.name]?.phase)
        else { return nil }
        return requiredReadiness(of: node.name).missingAgent(on: node, holding: [], in: cluster).map { ($0, 0, 1) }
    }

    /// Returns a workload with fewer healthy pods than at the start of the wave. If a workload was scaled down since,
    /// its new replica count is enough.
    ///
    /// - Parameter nodesAreOut: if true, pods that can run only on a cordoned node do not count as missing.
    func shortfall(in cluster: WatchedClusterCache, nodesAreOut: Bool = false) -> MissingReplicas? {
        shortfalls(in: cluster, nodesAreOut: nodesAreOut).min { $0.workload < $1.workload }
    }

    typealias MissingReplicas = (workload: WorkloadID, healthy: Int, wanted: Int)

    func shortfalls(in cluster: WatchedClusterCache, nodesAreOut: Bool) -> [MissingReplicas] {
        healthyPodsAtWaveStart.keys.compactMap { shortfall(of: $0, in: cluster, nodesAreOut: nodesAreOut) }
    }

    func shortfall(of workload: WorkloadID, in cluster: WatchedClusterCache, nodesAreOut: Bool) -> MissingReplicas? {
        guard let before = healthyPodsAtWaveStart[workload], workload.keepsReplicas else { return nil }
        let waiting = nodesAreOut ? waitingForNode[workload, default: 0] : 0
        let wanted = min(before, cluster.expectedPods(of: workload)) - waiting
        let present = cluster.availablePods(of: workload)
        return present < wanted ? (workload, present, wanted) : nil
    }

    // MARK: The phases of a node

    /// Returns the next actions to perform for the node, such as a cordon or an eviction.
    ///
    /// - Parameter context: values that all nodes of the wave share. Nil while the watch on the cluster is down.
    func nextEffects(
        for node: String,
        in mode: RunPauseOrStopMode,
        _ context: inout ValuesSharedByWaveNodes?
    ) -> [RunEffect] {
        guard let progress = nodes[node], stopReason == nil || progress.needsUncordon else { return [] }
        if mode != .abort, let effects = skipOnRequest(node, progress) { return effects }
        if mode == .normal, progress.needsDrainValidation { return [] }
        switch NodeAction.next(progress, on: mode) {
        case .idle: return []
        case .drain: return drain(node, progress, &context)
        case .runStep:
            if isStepHeldByFirstNode(node) { return [] }
            let mayBegin = mode != .normal || !progress.awaitsFirstStep || isPerforming(on: node)
            if !mayBegin, context?.blocksEvictions == true || context?.isFirstPodExpected == true { return [] }
            return mayBegin || context?.takeMaintenanceSlot(freeMaintenanceSlots) == true
                ? runNextStep(node, progress) : []
        case .verify: return context.map { verify(node, $0.cluster) } ?? []
        case .finish:
            if stopReason != nil, isHeldByGate(node) { return [] }
            return awaitGates(beforeReturnOf: node) ?? [finalEffect(for: node)]
        case .release: return hasEffectInFlight(node) ? [] : [.uncordon(node: node)]
        case .cleanUp: return context.map { cleanUpFailedNode(node, progress, $0.cluster) } ?? []
        case .rollBack: return context.map { rollBack(node, progress, $0.cluster) } ?? []
        }
    }

    /// Cordons and drains a node. All nodes of the wave are cordoned before the first eviction, so that no pod moves to
    /// a node that is about to drain.
    private func drain(
        _ node: String,
        _ progress: NodeProgress,
        _ sharedContext: inout ValuesSharedByWaveNodes?
    ) -> [RunEffect] {
        guard var context = sharedContext else { return [] }
        defer { sharedContext = context }
        let isDead = isDead(node, progress, context.cluster)
        guard isDead || context.cluster.node(node) != nil else {
            return hasEffectInFlight(node) ? [] : [.record(.skipped(node: node, because: .gone))]
        }
        // Before the drain, copy the node's labels, taints and annotations to the node that replaces it. The evicted
        // pods might need these labels and taints in order to run on the new node.
        if let replacementNode = spec.replacementNode, !progress.isMetadataCopied {
            return [.copyNodeMetadata(node: node, replacementNode: replacementNode)]
        }
        guard progress.isCordoned else {
            return recordReadiness(of: node, progress, context.cluster) + [.cordon(node: node)]
        }
        if let effects = cordonAgain(node, progress, context.cluster) { return effects }
        guard context.isFullyCordoned else { return [] }
        if isDead { return [.evacuate(node: node)] }
        let pods = context.cluster.pods(on: node)
        // A Job's finalizer can keep an evicted pod for minutes after its containers have ended. Treat such a pod as
        // gone, unless it has a PersistentVolumeClaim. See https://github.com/kubernetes/kubernetes/issues/139428
        let present = Set(pods.filter { !($0.isBatch && $0.isFinished && $0.claims.isEmpty) }.map(\.uid))
        let gone = progress.leaving.filter { !present.contains($0.key) }.sorted { $0.value < $1.value }
        if !gone.isEmpty { return gone.map { .record(.podGone(node: node, pod: $0.value, uid: $0.key)) } }
        let evictable = pods.filter { $0.isEvictable && !staysWithNode($0) }
        if evictable.isEmpty, progress.leaving.isEmpty {
            // A server that is not evicted goes down with the node, so its users on other nodes must leave first.
            let staying = pods.filter { !$0.isFinished }
            guard
                podsFreeOfSharedServices(staying, progress, context.cluster, &context.serverPods).count == staying.count
            else { return [] }
            guard mayGoDownWithNode(pods.filter(staysWithNode), progress, &context) else { return [] }
            // Wait for the replacement pods only if the node is removed permanently. Otherwise they might need this
            // node's capacity.
            let mayGo = spec.returnsNodes || shortfall(in: context.cluster, nodesAreOut: true) == nil
            return mayGo && volumesToDetach(from: node, context.cluster) == nil ? [.record(.drained(node: node))] : []
        }
        if context.blocksEvictions || nodesKeepingPods.contains(node) { return [] }
        let running = evictable.filter { !$0.terminating }
        let free = podsFreeOfSharedServices(running, progress, context.cluster, &context.serverPods)
        let movable = free.filter { siblingWithoutImage(of: $0, context.cluster) == nil }
        return evictions(of: movable, on: node, progress, &context)
    }

    /// True if these `pods` may go down with the node during its maintenance. They are still on the node because they
    /// tolerate the cordon. Their disruption budgets and the policy for Jobs decide.
    private func mayGoDownWithNode(
        _ pods: [Pod],
        _ progress: NodeProgress,
        _ context: inout ValuesSharedByWaveNodes
    ) -> Bool {
        if pods.isEmpty { return true }
        if pods.contains(where: { isAwaitedJob($0, progress) }) { return false }
        let tracker = context.budgetTracker ?? makeBudgetTracker(context.cluster)
        var trial = tracker
        let mayAll = pods.allSatisfy { pod in
            switch trial.reserveEviction(of: pod) {
            case .mayBeEvicted, .mayBeDeleted: true
            case .mayAskOperator, .mustWaitForOtherPod, .mustStay: false
            }
        }
        // Reserve evictions for all pods of the node, or for none. A partial reservation would not help this node, and
        // would block other nodes.
        context.budgetTracker = mayAll ? trial : tracker
        return mayAll
    }

    /// True for a batch pod, such as a Job's pod, that the drain must not evict now. The user's policy for Jobs says to
    /// wait for such a pod to finish.
    private func isAwaitedJob(_ pod: Pod, _ progress: NodeProgress) -> Bool {
        guard pod.isBatch else { return false }
        return spec.jobs == .never || jobDeadline(for: progress).map { now < $0 } ?? false
    }

    /// Describes the batch pods that the node's drain waits for. Nil if there are none.
    package func jobWaitMessage(on node: String) -> String? {
        let pods = cluster?.pods(on: node).filter { $0.isEvictable && $0.isBatch && !$0.terminating } ?? []
        guard spec.jobs.waitsForJobs, let first = pods.map(\.id).min() else { return nil }
        let work = pods.count == 1 ? "\(first) has" : "\(first) and \(pods.count - 1) more have"
        let limit =
            if case .wait(let limit) = spec.jobs { ", for \(DurationFormatter.text(limit)) at most" } else { "" }
        return "\(node): waits until \(work) ended\(limit)"
    }

    private func recordReadiness(
        of node: String,
        _ progress: NodeProgress,
        _ cluster: WatchedClusterCache
    ) -> [RunEffect] {
        guard spec.returnsNodes, progress.readiness == nil, let liveNode = cluster.node(node) else { return [] }
        let fitness = NodeReadiness(of: liveNode, in: cluster)
        return fitness.isEmpty ? [] : [.record(.readinessRecorded(node: node, readiness: fitness))]
    }

    /// Returns the number of unused volumes that are still attached to the node. Nil if there are none.
    func volumesToDetach(from node: String, _ cluster: WatchedClusterCache) -> Int? {
        guard let liveNode = cluster.node(node), liveNode.ready, liveNode.attachedVolumes > 0 else { return nil }
        return cluster.pods(on: node).allSatisfy(\.claims.isEmpty) ? liveNode.attachedVolumes : nil
    }

    private func evictions(
        of pods: [Pod],
        on node: String,
        _ progress: NodeProgress,
        _ context: inout ValuesSharedByWaveNodes
    ) -> [RunEffect] {
        let due = pods.filter { pod in
            if let retryAt = progress.retryAt[pod.uid], retryAt > now { return false }
            return progress.leaving[pod.uid] == nil && !isAwaitedJob(pod, progress)
        }
        if due.isEmpty { return [] }
        var tracker = context.budgetTracker ?? makeBudgetTracker(context.cluster)
        context.budgetTracker = nil
        defer { context.budgetTracker = tracker }
        let keepsLastPods = mustKeepLastReplicas(among: pods, progress, &context)
        let answers = due.sorted { EvictionSortKey($0) < EvictionSortKey($1) }.map { pod in
            let isKept = keepsLastPods && context.lastReplicaGuard?.isLast(pod) == true
            let permission = isKept ? .mustStay : tracker.reserveEviction(of: pod)
            if permission == .mayBeEvicted { context.lastReplicaGuard?.count(evictionOf: pod) }
            return (pod, permission)
        }
        let leaving = answers.filter { $0.1 == .mayBeEvicted }
        if !leaving.isEmpty {
            let requests = leaving.map { RunEffect.evict(node: node, pod: $0.0.id, uid: $0.0.uid) }
            return Array(
                context.takeEvictionSlots(for: requests.filter { !inFlight.contains($0) }, of: freeEvictionSlots)
            )
        }
        guard progress.leaving.isEmpty, inFlight.effects(on: node).isEmpty else { return [] }
        // Continue only if PDBs block every pod, even the pods that were skipped above. The check reserves evictions in
        // the tracker, so run it on a copy.
        var others = tracker
        let rest = pods.filter { pod in !due.contains { $0.uid == pod.uid } }.map { others.reserveEviction(of: $0) }
        guard (answers.map(\.1) + rest).allSatisfy(\.isBlocked) else { return [] }
        return answers.compactMap { effectForBlockedPod(for: $0, $1, on: node, progress) }
    }

    /// True if the eviction of each workload's last healthy pod must wait.
    ///
    /// Maintenance might have broken a node. Only a pod that starts there proves that the node works. So the run evicts
    /// other pods first, and their replacements test the node. If no replacement goes to that node, the wait ends.
    private func mustKeepLastReplicas(
        among pods: [Pod],
        _ progress: NodeProgress,
        _ context: inout ValuesSharedByWaveNodes
    ) -> Bool {
        guard hasUnprovenNodesInService else { return false }
        let lastPods =
            context.lastReplicaGuard ?? LastReplicaGuard(context.cluster, leaving: leavingPods(context.cluster))
        context.lastReplicaGuard = lastPods
        if context.isFirstPodExpected || !progress.leaving.isEmpty { return true }
        let hasOthers = pods.contains { !lastPods.isLast($0) && !isAwaitedJob($0, progress) }
        let isEvicting = inFlight.nodeEffects.contains { if case .evict = $0 { true } else { false } }
        return isEvicting
            || hasOthers && now < max(progress.phaseStartedAt, podStartTracker.lastEviction) + Self.schedulingTimeout
    }

    /// Returns the action for a pod when PDBs block the rest of the drain. The run can still request the eviction,
    /// because a Kubernetes operator might react to it. Later the run deletes the pod, if the user allows bypassing the
    /// PDB.
    private func effectForBlockedPod(
        for pod: Pod,
        _ permission: AllowedEvictionTracker.EvictionDecision,
        on node: String,
        _ progress: NodeProgress
    ) -> RunEffect? {
        let request = RunEffect.evict(node: node, pod: pod.id, uid: pod.uid)
        switch permission {
        case .mayBeEvicted, .mayAskOperator: return request
        case .mayBeDeleted(let waiver, let isRefused):
            let hadTime =
                progress.refusedSince[pod.uid].map {
                    now >= watchGaps.deadline(for: Self.operatorGracePeriod, since: $0)
                } ?? false
            return isRefused || hadTime ? .delete(node: node, pod: pod.id, uid: pod.uid, waiver: waiver) : request
        case .mustWaitForOtherPod, .mustStay: return nil
        }
    }

    /// After the first refused eviction, a Kubernetes operator gets this long to move the pod or relax its PDB. Then
    /// Evenkeel deletes the pod, if the user allows bypassing the PDB.
    static let operatorGracePeriod: Duration = .seconds(60)

    /// Returns the deadline for the drain's wait for Job pods to finish. Nil if the user's policy sets no deadline.
    func jobDeadline(for progress: NodeProgress) -> Instant? {
        if case .wait(let limit) = spec.jobs { progress.phaseStartedAt + limit } else { nil }
    }

    /// Returns how many more evictions may start, under the limit for concurrent evictions.
    private func freeEvictionSlots() -> Int {
        guard let limit = spec.maxConcurrentEvictions else { return .max }
        let requestedEvictions = inFlight.nodeEffects.count { if case .evict = $0 { true } else { false } }
        return max(0, limit - requestedEvictions - nodes.values.reduce(0) { $0 + $1.leaving.count })
    }

    /// The pods that count as unavailable although they might look healthy, by UID. They are being evicted, or are on a
    /// node in maintenance.
    private func leavingPods(_ cluster: WatchedClusterCache) -> [String: PodID] {
        var leaving = podsDownWithNodes(cluster)
        for progress in nodes.values { leaving.merge(progress.leaving) { first, _ in first } }
        for effect in inFlight.nodeEffects {
            switch effect {
            case .evict(_, let pod, let uid), .delete(_, let pod, let uid, _): leaving[uid] = pod
            default: break
            }
        }
        return leaving
    }

    private func makeBudgetTracker(_ cluster: WatchedClusterCache) -> AllowedEvictionTracker {
        AllowedEvictionTracker(
            cluster,
            defaultBudget: spec.defaultBudget,
            waivers: spec.waivers.filter { now < $0.expires },
            healthyBefore: healthyPodsAtWaveStart,
            leaving: leavingPods(cluster),
            pinnedPodCounts: pinnedPodCounts
        )
    }

    /// By cordoned node and workload: the number of pods that can run only on that node.
    private var pinnedPodCounts: [String: [WorkloadID: Int]] {
        if waitingForNode.isEmpty { return [:] }
        return nodes.filter { $0.value.isCordoned }.reduce(into: [:]) { found, node in
            let carried = workloadsToRecover[node.key]
            found[node.key] = waitingForNode.filter { carried?.contains($0.key) ?? true }
        }
    }

    func runNextStep(_ node: String, _ progress: NodeProgress) -> [RunEffect] {
        let steps = spec.steps[node, default: []]
        guard progress.stepsDone < steps.count else { return [.record(.verified(node: node))] }
        if isPerforming(on: node) { return [] }
        return [.runStep(node: node, step: progress.stepsDone, rebootedFrom: progress.rebootedFrom)]
    }

    func verify(_ node: String, _ cluster: WatchedClusterCache) -> [RunEffect] {
        guard spec.returnsNodes else { return [.record(.verified(node: node))] }
        // This node failed after its uncordon, so it must be cordoned again. The cordon can still be missing here if
        // Evenkeel crashed right after the failure.
        if nodes[node]?.hasFailedInService == true, nodes[node]?.isCordoned == false { return [.cordon(node: node)] }
        switch uncordonBlocker(of: node, cluster) {
        case nil: return [.record(.verified(node: node))]
        case .probePodNotStarted: return wantsProbe(on: node) ? [.runProbePod(node: node)] : []
        case .notReady, .noReportSinceReboot, .missingComponent:
            // After a reboot, the probe pod can start while the node waits for its kubelet and its DaemonSet pods.
            return wantsProbe(on: node) && nodes[node]?.lastReboot != nil ? [.runProbePod(node: node)] : []
        default: return []
        }
    }

    /// What must be ready again after the node's maintenance, such as DaemonSet pods. Startup taints such as
    /// `node.cilium.io/agent-not-ready` must always be gone too.
    func requiredReadiness(of node: String) -> NodeReadiness { nodes[node]?.readiness ?? NodeReadiness() }

    /// The kubelet version that the nodes of the current wave must have after their maintenance.
    var wantedVersion: Version? { currentWave?.version ?? spec.targetVersion }

    func finalEffect(for node: String) -> RunEffect {
        if spec.returnsNodes { return .uncordon(node: node) }
        return spec.deletesNodes ? .deleteNode(node: node) : .record(.retired(node: node))
    }
}

/// Values that all nodes of a wave share, so that each is computed only once per decision.
struct ValuesSharedByWaveNodes {
    let cluster: WatchedClusterCache
    /// True if every node of the wave is cordoned or finished.
    var isFullyCordoned = false
    /// Tracks how many more pods of each workload may be evicted. All nodes of the wave share the tracker, because two
    /// nodes might have pods of the same workload. Nil until it is needed.
    var budgetTracker: AllowedEvictionTracker?
    /// True if evictions are paused, because a node that was already maintained might be broken. During this pause, no
    /// further node starts its playbook either.
    var blocksEvictions = false
    /// True while the run waits for a pod to start on a maintained node, to see whether that node works. No other node
    /// starts its playbook meanwhile.
    var isFirstPodExpected = false
    /// Counts the healthy pods of each workload, so that the last one can be protected from eviction. Nil until it is
    /// needed.
    var lastReplicaGuard: LastReplicaGuard?
    /// Nil until it is needed.
    var serverPods: ServerPodsInWave?
    /// How many more nodes may start their playbook now, under the limit on nodes in maintenance. Nil until first
    /// computed.
    private var maintenanceSlots: Int?

    /// How many more evictions may start now, under the limit on concurrent evictions. Nil until first computed.
    private var evictionSlots: Int?

    init(_ cluster: WatchedClusterCache) { self.cluster = cluster }

    /// Returns the pods that may be evicted now under the limit on concurrent evictions. Counts their evictions against
    /// that limit.
    mutating func takeEvictionSlots<Pod>(for pods: [Pod], of count: () -> Int) -> ArraySlice<Pod> {
        let left = evictionSlots ?? count()
        let chosen = pods.prefix(left)
        evictionSlots = left - chosen.count
        return chosen
    }

    mutating func takeMaintenanceSlot(_ count: (WatchedClusterCache) -> Int) -> Bool {
        let left = maintenanceSlots ?? count(cluster)
        maintenanceSlots = max(0, left - 1)
        return left > 0
    }
}

extension RunEffect {
    /// True if this action needs no result, such as setting a timer. Such an action is never tracked as in progress, so
    /// the state machine may request it repeatedly.
    fileprivate var isImmediate: Bool {
        switch self {
        case .wake, .conclude: true
        default: false
        }
    }

    /// True if the current wave cannot finish while this action is in progress.
    fileprivate var blocksWaveEnd: Bool {
        switch self {
        case .prepare, .cordon, .evict, .delete, .runStep, .undoStep, .uncordon, .validateEarlyStart, .copyNodeMetadata,
            .evacuate,
            .deleteNode,
            .runProbePod:
            true
        default: false
        }
    }
}
