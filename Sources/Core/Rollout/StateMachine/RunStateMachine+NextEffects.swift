import ClusterModel
import Planning

extension RunStateMachine {
    /// Returns the actions to perform now, such as cordons and evictions, based on the run's state and the live
    /// cluster. Actions that are already in progress are not requested again.
    mutating func decide() -> [RunEffect] {
        guard conclusion == nil else { return [] }
        var wanted = (stopReason == nil ? advance() : windDown()).filter { !inFlight.contains($0) }
        wanted = steering(before: wanted).filter { !inFlight.contains($0) }
        for effect in wanted where !effect.isImmediate { inFlight.insert(effect) }
        for case .cordon(let node) in wanted { nodes[node]?.mayBeCordoned = true }
        if wanted.contains(where: \.isProof) { proofRequestedAt = now }
        return wanted
    }

    private mutating func advance() -> [RunEffect] {
        if wave != nil, cluster != nil, let skips = pendingSkipEffects() { return skips }
        if let cluster, let effects = awaitReturnedNodes(cluster) { return effects }
        guard let wave else { return finishRun() }
        guard let cluster else { return [] }
        if !spec.startsNoWave, let preparation = preparation(cluster) {
            return (hasBegun(wave) ? work(on: wave, cluster) : []) + preparation
        }
        if let soakEnd, let effects = haltInSoak(until: soakEnd, wave, cluster) ?? soak(until: soakEnd, cluster) {
            return effects
        }
        if !isAdmitted, let effects = haltAfterLastWave(before: wave) ?? replaceCanary(before: wave, cluster) {
            return effects
        }
        guard isAdmitted else {
            let start = awaitWindow(for: wave, cluster) ?? awaitGates(before: wave) ?? awaitProof(of: wave)
            // Some nodes of the wave may have started their maintenance before the run was interrupted. These nodes
            // continue at once, even if the other nodes of the wave may not start yet.
            return start + uncordonUnprovenNodes(while: start) + (hasBegun(wave) ? work(on: wave, cluster) : [])
        }
        var rest = wave
        rest.nodes = nodeCounts().unrecovered
        let effects = work(on: rest, cluster)
        let end = finishWaveIfDone(rest, cluster)
        guard end.isEmpty else { return effects + end }
        return effects + recoveries(in: rest, cluster) + (spec.startsNoWave ? [] : earlyStarts(during: rest, cluster))
    }

    func hasBegun(_ wave: Wave) -> Bool {
        wave.nodes.contains { nodes[$0]?.isCordoned == true || nodes[$0]?.phase == .admitted }
    }

    mutating func work(on wave: Wave, _ cluster: WatchedClusterCache) -> [RunEffect] {
        let failures = overdue(in: wave)
        if !failures.isEmpty { return failures }
        if isPausedByWindow { return pause(wave, cluster) + [wakeUp(for: wave)] }
        var context: WaveContext? = WaveContext(cluster)
        context?.isFullyCordoned = wave.nodes.allSatisfy { (nodes[$0]?.isCordoned ?? false) || isFinished($0) }
        context?.blocksEvictions = evictionBlock != nil || !reopeningDeadlines(cluster).isEmpty
        context?.isFirstPodExpected = isFirstPodExpected(cluster)
        let effects = wave.nodes.flatMap { nextEffects(for: $0, in: .normal, &context) }
        return effects + (effects.isEmpty ? uncordonBlockedNode(in: wave, cluster) : []) + [wakeUp(for: wave)]
    }

    private func finishRun() -> [RunEffect] {
        let failed = nodes.filter { $0.value.phase == .failed || $0.value.isUnreachable }.sorted { $0.key < $1.key }
        let needsPerson = !spec.isUnattended || nodes.values.contains { $0.hasFailedAfterDrain || $0.needsUncordon }
        guard let first = failed.first, needsPerson else {
            return rebalance() ?? awaitGatesAtEnd() ?? [.record(.finished), .conclude(.finished)]
        }
        let reason = first.value.failure?.reason ?? first.value.remark ?? "failed"
        if nodes.count == 1 { return [.record(.halted(reason: "\(first.key): \(reason)"))] }
        let others = failed.count > 1 ? ", and \(failed.count - 1) more nodes failed" : ""
        return [.record(.halted(reason: "all other nodes are done, but \(first.key): \(reason)\(others)"))]
    }

    // MARK: Starting and finishing a wave

    private mutating func awaitProof(of wave: Wave) -> [RunEffect] {
        if let cluster, let skip = skips(in: wave, cluster) { return skip }
        // Before a wave starts, the run checks on the live cluster that the wave is safe. If the checks for this wave
        // are only beginning, clear the failure reason that is left from an earlier wave.
        if waitingSince == nil { proofFailure = nil }
        let began = waitingSince ?? now
        waitingSince = began
        let deadline = watchGaps.deadline(for: spec.timeouts.recover, since: began)
        if now > deadline, inFlight.isEmpty { return [.record(postponeOrHalt(wave))] }
        let due = max(proofDue, proofCooldownEnd)
        return now < due ? [.wake(at: due)] : [.validateWave(wave: wave.number), .wake(at: now + .seconds(2))]
    }

    /// Postpones a wave, or halts the run. Called when the wave has not become safe to start within its timeout. The
    /// wave moves behind the other waves with the same target version. At most two waves in a row are postponed. If the
    /// wave cannot be postponed, the run halts.
    private func postponeOrHalt(_ wave: Wave) -> RunEvent {
        let reason = "wave \(wave.number) could not be proven safe in \(DurationFormatter.text(spec.timeouts.recover))"
        let why = proofFailure.map { ": \($0)" } ?? ""
        let later = spec.waves.dropFirst(waveIndex + 1)
        // Find the waves that may run before the postponed wave: only those that upgrade to the same version. For
        // example, all waves for 1.35 must finish before any wave for 1.36 starts.
        let others = later.prefix { $0.version == wave.version }
        let isFree = !wave.isCanary && !hasBegun(wave) && !upgradesControlPlane(wave)
        guard isFree, !others.isEmpty, !spec.haltsOnDrift, postponements < Self.maxPostponements else {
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

    /// The run postpones a wave that is not safe to start. This is the maximum number of postponements in a row. If one
    /// more wave is unsafe, the cause probably affects the whole cluster, and the run halts.
    private static let maxPostponements = 2

    private func finishWaveIfDone(_ wave: Wave, _ cluster: WatchedClusterCache) -> [RunEffect] {
        let back = wave.nodes.allSatisfy { isFinished($0) }
        guard back, shortfallAfterWave(in: cluster) == nil, !inFlight.contains(where: \.blocksWaveEnd) else {
            return []
        }
        return [.record(.waveFinished(wave: wave.number))]
    }

    /// Returns a workload that still has too few healthy pods after the wave. Nil if there is none. If the wave's nodes
    /// are removed permanently, pods that can only run on those nodes do not count as missing.
    func shortfallAfterWave(in cluster: WatchedClusterCache) -> MissingReplicas? {
        shortfall(in: cluster, nodesAreOut: !spec.returnsNodes)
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
        baseline.keys.compactMap { shortfall(of: $0, in: cluster, nodesAreOut: nodesAreOut) }
    }

    func shortfall(of workload: WorkloadID, in cluster: WatchedClusterCache, nodesAreOut: Bool) -> MissingReplicas? {
        guard let before = baseline[workload], workload.keepsReplicas else { return nil }
        let waiting = nodesAreOut ? waitingForNode[workload, default: 0] : 0
        let wanted = min(before, cluster.expectedPods(of: workload)) - waiting
        let present = cluster.availablePods(of: workload)
        return present < wanted ? (workload, present, wanted) : nil
    }

    // MARK: The phases of a node

    /// Returns the next actions to perform for the node, such as a cordon or an eviction.
    ///
    /// - Parameter context: values that all nodes of the wave share. Nil while the watch on the cluster is down.
    func nextEffects(for node: String, in mode: RunMode, _ context: inout WaveContext?) -> [RunEffect] {
        guard let progress = nodes[node], stopReason == nil || progress.needsUncordon else { return [] }
        if mode != .abort, let effects = skipOnRequest(node, progress) { return effects }
        if mode == .normal, progress.needsProof { return [] }
        switch NodeAction.next(progress, on: mode) {
        case .idle: return []
        case .drain: return drain(node, progress, &context)
        case .runStep:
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
    private func drain(_ node: String, _ progress: NodeProgress, _ sharedContext: inout WaveContext?) -> [RunEffect] {
        guard var context = sharedContext else { return [] }
        defer { sharedContext = context }
        let isDead = isDead(node, progress, context.cluster)
        guard isDead || context.cluster.node(node) != nil else {
            return hasEffectInFlight(node) ? [] : [.record(.skipped(node: node, because: .gone))]
        }
        // Before the drain, copy the node's labels, taints and annotations to the node that replaces it. The evicted
        // pods may need these labels and taints in order to run on the new node.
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
            guard mayGoDown(pods.filter(staysWithNode), progress, &context) else { return [] }
            // Decide whether the drain is finished. If the node will be uncordoned later, do not wait for the
            // replacements of its evicted pods: they may need this node's capacity. If the node is removed permanently,
            // the replacement pods must run on other nodes first.
            let mayGo = spec.returnsNodes || shortfall(in: context.cluster, nodesAreOut: true) == nil
            return mayGo && volumesToDetach(from: node, context.cluster) == nil ? [.record(.drained(node: node))] : []
        }
        if context.blocksEvictions { return [] }
        return evictions(of: evictable.filter { !$0.terminating }, on: node, progress, &context)
    }

    /// True if the node's maintenance may start although `pods` are still on the node. These pods tolerate the cordon,
    /// so the scheduler has put them back on the node during the drain. They will be unavailable during the
    /// maintenance. Their disruption budgets and the user's policy for Jobs must allow this downtime.
    private func mayGoDown(_ pods: [Pod], _ progress: NodeProgress, _ context: inout WaveContext) -> Bool {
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
        // The code above has reserved one allowed disruption for each pod in `trial`, a copy of the tracker. Keep these
        // reservations only if every pod got one. Otherwise this node must wait anyway, and pods on other nodes can use
        // the allowed disruptions.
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
        _ context: inout WaveContext
    ) -> [RunEffect] {
        let due = pods.filter { pod in
            if let retryAt = progress.retryAt[pod.uid], retryAt > now { return false }
            return progress.leaving[pod.uid] == nil && !isAwaitedJob(pod, progress)
        }
        if due.isEmpty { return [] }
        var tracker = context.budgetTracker ?? makeBudgetTracker(context.cluster)
        context.budgetTracker = nil
        defer { context.budgetTracker = tracker }
        let keepsLastPods = keepsLastPods(among: pods, progress, &context)
        let answers = due.sorted { EvictionSortKey($0) < EvictionSortKey($1) }.map { pod in
            let isKept = keepsLastPods && context.lastPods?.isLast(pod) == true
            let permission = isKept ? .mustStay : tracker.reserveEviction(of: pod)
            if permission == .mayBeEvicted { context.lastPods?.count(evictionOf: pod) }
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
        // Continue only if PDBs block every pod on the node. The code above has not checked all pods: for example, it
        // skips pods that wait to retry a refused eviction. Check the remaining pods now. Use a copy of the tracker, so
        // that this check uses up no allowed disruptions.
        var others = tracker
        let rest = pods.filter { pod in !due.contains { $0.uid == pod.uid } }.map { others.reserveEviction(of: $0) }
        guard (answers.map(\.1) + rest).allSatisfy(\.isBlocked) else { return [] }
        return answers.compactMap { lastResort(for: $0, $1, on: node, progress) }
    }

    /// True if the last healthy pod of each workload must not be evicted yet.
    ///
    /// A maintained node may be broken if no pod has started on it since its uncordon. If the replacement of a
    /// workload's last pod went to that node, the workload could be down. So the drain evicts other pods first. If one
    /// of their replacements starts on the node, the node works. If no replacement goes to the node, waiting cannot
    /// help, and the last pods are evicted too.
    private func keepsLastPods(among pods: [Pod], _ progress: NodeProgress, _ context: inout WaveContext) -> Bool {
        guard hasUnprovenNodesInService else { return false }
        let lastPods =
            context.lastPods ?? LastReplicaGuard(context.cluster, leaving: leavingPods(context.cluster))
        context.lastPods = lastPods
        if context.isFirstPodExpected || !progress.leaving.isEmpty { return true }
        let hasOthers = pods.contains { !lastPods.isLast($0) && !isAwaitedJob($0, progress) }
        let isEvicting = inFlight.nodeEffects.contains { if case .evict = $0 { true } else { false } }
        return isEvicting || hasOthers && now < max(progress.since, podChecks.lastEviction) + Self.schedulingTimeout
    }

    /// Decides what to do with a pod when PDBs block all remaining pods of the node. First, the run requests the
    /// eviction anyway. A Kubernetes operator may react to that request by moving the pod. If the pod stays, the run
    /// deletes it, but only if the user has allowed bypassing its PDB.
    private func lastResort(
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

    /// How long a Kubernetes operator has to move a pod or relax its PDB, after the first refused eviction. After this
    /// time, Evenkeel deletes the pod if the user has allowed bypassing the PDB.
    static let operatorGracePeriod: Duration = .seconds(60)

    /// Returns the deadline for the drain's wait for Job pods to finish. Nil if the user's policy sets no deadline.
    func jobDeadline(for progress: NodeProgress) -> Instant? {
        if case .wait(let limit) = spec.jobs { progress.since + limit } else { nil }
    }

    /// Returns how many more evictions may start, under the limit for concurrent evictions.
    private func freeEvictionSlots() -> Int {
        guard let limit = spec.maxConcurrentEvictions else { return .max }
        let requestedEvictions = inFlight.nodeEffects.count { if case .evict = $0 { true } else { false } }
        return max(0, limit - requestedEvictions - nodes.values.reduce(0) { $0 + $1.leaving.count })
    }

    /// Returns, by UID, the pods that must count as unavailable. The cluster may still show them as healthy. They are
    /// the pods that this run is evicting, and the pods that stay on a node during its maintenance.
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
            healthyBefore: baseline,
            leaving: leavingPods(cluster),
            waiting: waitingByNode
        )
    }

    /// For each cordoned node and each workload: the number of pods that can run only on that node. They stay Pending
    /// until the node is uncordoned.
    private var waitingByNode: [String: [WorkloadID: Int]] {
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
        case .probePod: return wantsProbe(on: node) ? [.runProbePod(node: node)] : []
        default: return []
        }
    }

    /// Returns the components, such as DaemonSet pods, that must be ready on the node again after its maintenance. If
    /// none were recorded, one requirement remains: the node must have no startup taint, such as
    /// `node.cilium.io/agent-not-ready`.
    func requiredReadiness(of node: String) -> NodeReadiness { nodes[node]?.readiness ?? NodeReadiness() }

    /// The kubelet version that the nodes of the current wave must have after their maintenance.
    var wantedVersion: Version? { wave?.version ?? spec.targetVersion }

    func finalEffect(for node: String) -> RunEffect {
        if spec.returnsNodes { return .uncordon(node: node) }
        return spec.deletesNodes ? .deleteNode(node: node) : .record(.retired(node: node))
    }
}

/// Values that the state machine shares between all nodes of a wave while it decides on their next actions. So each
/// value is computed only once per decision.
struct WaveContext {
    let cluster: WatchedClusterCache
    /// True if every node of the wave is cordoned or finished.
    var isFullyCordoned = false
    /// Tracks how many more pods of each workload may be evicted. All nodes of the wave share the tracker, because two
    /// nodes may have pods of the same workload. Nil until it is needed.
    var budgetTracker: AllowedEvictionTracker?
    /// True if evictions are paused, because a node that was already maintained may be broken. During this pause, no
    /// further node starts its playbook either.
    var blocksEvictions = false
    /// True if a pod is expected to start soon on a node that was just maintained. That start will show whether the
    /// node works. While the run waits for the pod, no other node starts its playbook.
    var isFirstPodExpected = false
    /// Counts the healthy pods of each workload, so that the last one can be protected from eviction. Nil until it is
    /// needed.
    var lastPods: LastReplicaGuard?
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
