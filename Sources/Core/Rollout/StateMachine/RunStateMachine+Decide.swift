import ClusterModel
import Planning

extension RunStateMachine {
    /// What is to be done now, given the state and the latest look; what is in flight already is not asked for again.
    mutating func decide() -> [RunEffect] {
        guard conclusion == nil else { return [] }
        var wanted = (stopping == nil ? advance() : windDown()).filter { !inFlight.contains($0) }
        wanted = steering(before: wanted).filter { !inFlight.contains($0) }
        for effect in wanted where !effect.isMomentary { inFlight.insert(effect) }
        for case .cordon(let node) in wanted { nodes[node]?.mayBeCordoned = true }
        if wanted.contains(where: \.isProof) { proofAsked = now }
        return wanted
    }

    private mutating func advance() -> [RunEffect] {
        if wave != nil, view != nil, let skips = skipsOfTaken() { return skips }
        if let view, let effects = awaitReturnedNodes(view) { return effects }
        guard let wave else { return ending() }
        guard let view else { return [] }
        if !outline.startsNoWave, let preparation = preparation(view) {
            return (hasBegun(wave) ? work(on: wave, view) : []) + preparation
        }
        if let soakEnd, let effects = haltInSoak(until: soakEnd, wave, view) ?? soak(until: soakEnd, view) {
            return effects
        }
        if !isAdmitted, let effects = end(before: wave) ?? replaceCanary(before: wave, view) { return effects }
        guard isAdmitted else {
            let start = awaitWindow(for: wave, view) ?? awaitGates(before: wave) ?? awaitProof(of: wave)
            // An interrupted run has begun with some of the nodes, which do not wait for the others.
            return start + returnsUnproven(while: start) + (hasBegun(wave) ? work(on: wave, view) : [])
        }
        var rest = wave
        rest.nodes = count().unrecovered
        let effects = work(on: rest, view)
        let end = finishing(rest, view)
        guard end.isEmpty else { return effects + end }
        return effects + recoveries(in: rest, view) + (outline.startsNoWave ? [] : invitations(beside: rest, view))
    }

    func hasBegun(_ wave: Wave) -> Bool {
        wave.nodes.contains { nodes[$0]?.isCordoned == true || nodes[$0]?.phase == .admitted }
    }

    mutating func work(on wave: Wave, _ view: LiveCluster) -> [RunEffect] {
        let failures = overdue(in: wave)
        if !failures.isEmpty { return failures }
        if isShutByWindow { return pause(wave, view) + [wakeUp(for: wave)] }
        var look: WaveContext? = WaveContext(view)
        look?.isShut = wave.nodes.allSatisfy { (nodes[$0]?.isCordoned ?? false) || isThrough($0) }
        look?.blocksEvictions = evictionBlock != nil || !reopeningDeadlines(view).isEmpty
        look?.isFirstPodExpected = isFirstPodExpected(view)
        let effects = wave.nodes.flatMap { turn(of: $0, on: .goOn, &look) }
        return effects + (effects.isEmpty ? makeWay(in: wave, view) : []) + [wakeUp(for: wave)]
    }

    private func ending() -> [RunEffect] {
        let failed = nodes.filter { $0.value.phase == .failed || $0.value.isUnreached }.sorted { $0.key < $1.key }
        let needsPerson = !outline.isUnattended || nodes.values.contains { $0.isHarmed || $0.mayBeOut }
        guard let first = failed.first, needsPerson else {
            return rebalance() ?? awaitGatesAtEnd() ?? [.record(.finished), .conclude(.finished)]
        }
        let reason = first.value.failure?.reason ?? first.value.remark ?? "failed"
        if nodes.count == 1 { return [.record(.halted(reason: "\(first.key): \(reason)"))] }
        let others = failed.count > 1 ? ", and \(failed.count - 1) more nodes failed" : ""
        return [.record(.halted(reason: "all other nodes are done, but \(first.key): \(reason)\(others)"))]
    }

    // MARK: A wave's beginning and end

    private mutating func awaitProof(of wave: Wave) -> [RunEffect] {
        if let view, let skip = skips(in: wave, view) { return skip }
        // What kept an earlier wave says nothing of this one.
        if waitingSince == nil { doubt = nil }
        let began = waitingSince ?? now
        waitingSince = began
        let deadline = gaps.end(of: outline.deadlines.recover, since: began)
        if now > deadline, inFlight.isEmpty { return [.record(giveUp(on: wave))] }
        let due = max(proofDue, proofRest)
        return now < due ? [.wake(at: due)] : [.prove(wave: wave.number), .wake(at: now + .seconds(2))]
    }

    /// The others go on first, where there are some and that is any use.
    private func giveUp(on wave: Wave) -> RunEvent {
        let reason =
            "wave \(wave.number) could not be proven safe in \(DurationFormatter.text(outline.deadlines.recover))"
        let why = doubt.map { ": \($0)" } ?? ""
        let later = outline.waves.dropFirst(waveIndex + 1)
        // What goes to a further version stands on all that come before.
        let others = later.prefix { $0.version == wave.version }
        let isFree = !wave.isCanary && !hasBegun(wave) && !raisesControlPlane(wave)
        guard isFree, !others.isEmpty, !outline.haltsOnDrift, putOff < Self.mostPutOff else {
            return .halted(reason: reason + why, code: outline.haltsOnDrift ? .other : .notProven)
        }
        let rest = Array(later.dropFirst(others.count))
        let place = rest.isEmpty ? "comes last now" : "comes after the others that go to the same version now"
        return .replanned(
            reason: "\(reason), and \(place)\(why)",
            waves: (Array(others) + [wave] + rest).map(PlannedWave.init)
        )
    }

    /// The workers of an upgrade come after it.
    func raisesControlPlane(_ wave: Wave) -> Bool {
        guard wave.version != nil, let view else { return false }
        return wave.nodes.contains(where: view.picture.controlPlane.contains)
    }

    /// So many waves are put off one after another, before their trouble is taken for that of the whole cluster.
    private static let mostPutOff = 2

    private func finishing(_ wave: Wave, _ view: LiveCluster) -> [RunEffect] {
        let back = wave.nodes.allSatisfy { isThrough($0) }
        guard back, lastingShortfall(in: view) == nil, !inFlight.contains(where: \.holdsWave) else { return [] }
        return [.record(.waveFinished(wave: wave.number))]
    }

    /// What workloads miss after a wave; where its nodes stay away, so do the pods that wait for them.
    func lastingShortfall(in view: LiveCluster) -> MissingReplicas? {
        shortfall(in: view, nodesAreOut: !outline.returnsNodes)
    }

    /// A workload that has fewer healthy pods than when the wave was admitted, or than it wants by now.
    ///
    /// - Parameter nodesAreOut: pods that wait for their own node are not missed then.
    func shortfall(in view: LiveCluster, nodesAreOut: Bool = false) -> MissingReplicas? {
        shortfalls(in: view, nodesAreOut: nodesAreOut).min { $0.workload < $1.workload }
    }

    typealias MissingReplicas = (workload: WorkloadID, healthy: Int, wanted: Int)

    func shortfalls(in view: LiveCluster, nodesAreOut: Bool) -> [MissingReplicas] {
        baseline.keys.compactMap { shortfall(of: $0, in: view, nodesAreOut: nodesAreOut) }
    }

    func shortfall(of workload: WorkloadID, in view: LiveCluster, nodesAreOut: Bool) -> MissingReplicas? {
        guard let before = baseline[workload], workload.keepsReplicas else { return nil }
        let waiting = nodesAreOut ? waitingForNode[workload, default: 0] : 0
        let wanted = min(before, view.expectedPods(of: workload)) - waiting
        let present = view.availablePods(of: workload)
        return present < wanted ? (workload, present, wanted) : nil
    }

    // MARK: A node's way

    /// What is to be done with the node now.
    ///
    /// - Parameter look: nil while the cluster cannot be seen.
    func turn(of node: String, on course: RunMode, _ look: inout WaveContext?) -> [RunEffect] {
        guard let progress = nodes[node], stopping == nil || progress.mayBeOut else { return [] }
        if course != .abort, let effects = leaveOut(node, progress) { return effects }
        if course == .goOn, progress.needsProof { return [] }
        switch NodeAction.next(progress, on: course) {
        case .rest: return []
        case .drain: return drain(node, progress, &look)
        case .service:
            let mayBegin = course != .goOn || !progress.awaitsService || isPerforming(on: node)
            if !mayBegin, look?.blocksEvictions == true || look?.isFirstPodExpected == true { return [] }
            return mayBegin || look?.takePlaceForService(placesForService) == true ? service(node, progress) : []
        case .verify: return look.map { verify(node, $0.view) } ?? []
        case .giveBack:
            if stopping != nil, isHeldByGate(node) { return [] }
            return awaitGates(beforeReturnOf: node) ?? [giveBack(node)]
        case .putBack: return isTouching(node) ? [] : [.uncordon(node: node)]
        case .settle: return look.map { settleFailed(node, progress, $0.view) } ?? []
        case .takeBack: return look.map { takeBack(node, progress, $0.view) } ?? []
        }
    }

    /// Every node of the wave is cordoned before the first pod leaves, so that none lands on a node about to drain.
    private func drain(_ node: String, _ progress: NodeProgress, _ known: inout WaveContext?) -> [RunEffect] {
        guard var look = known else { return [] }
        defer { known = look }
        let isDead = isDead(node, progress, look.view)
        guard isDead || look.view.node(node) != nil else {
            return isTouching(node) ? [] : [.record(.skipped(node: node, because: .gone))]
        }
        // Its pods may only run where the labels and taints are that they ask for.
        if let heir = outline.heir, !progress.isInherited { return [.inherit(node: node, heir: heir)] }
        guard progress.isCordoned else { return measurement(of: node, progress, look.view) + [.cordon(node: node)] }
        if let effects = closeAgain(node, progress, look.view) { return effects }
        guard look.isShut else { return [] }
        if isDead { return [.evacuate(node: node)] }
        let pods = look.view.pods(on: node)
        // A Job's finalizer can keep an evicted pod for minutes after its containers have ended. Only a volume is
        // a reason to wait. See https://github.com/kubernetes/kubernetes/issues/139428
        let present = Set(pods.filter { !($0.isBatch && $0.isFinished && $0.claims.isEmpty) }.map(\.uid))
        let gone = progress.leaving.filter { !present.contains($0.key) }.sorted { $0.value < $1.value }
        if !gone.isEmpty { return gone.map { .record(.podGone(node: node, pod: $0.value, uid: $0.key)) } }
        let evictable = pods.filter { $0.isEvictable && !staysWithNode($0) }
        if evictable.isEmpty, progress.leaving.isEmpty {
            guard mayGoDown(pods.filter(staysWithNode), progress, &look) else { return [] }
            // What has left may wait for room that an empty node only gives by coming back.
            let mayGo = outline.returnsNodes || shortfall(in: look.view, nodesAreOut: true) == nil
            return mayGo && volumesToDetach(from: node, look.view) == nil ? [.record(.drained(node: node))] : []
        }
        if look.blocksEvictions { return [] }
        return evictions(of: evictable.filter { !$0.terminating }, on: node, progress, &look)
    }

    /// Whether pods that came back may be down with their node: by their budgets, and by what the policy says of Jobs.
    private func mayGoDown(_ pods: [Pod], _ progress: NodeProgress, _ look: inout WaveContext) -> Bool {
        if pods.isEmpty { return true }
        if pods.contains(where: { isAwaited($0, progress) }) { return false }
        let ledger = look.ledger ?? ledger(look.view)
        var trial = ledger
        let mayAll = pods.allSatisfy { pod in
            switch trial.spend(on: pod) {
            case .mayBeEvicted, .mayBeDeleted: true
            case .mayBeAsked, .mustFollow, .mustStay: false
            }
        }
        // What waits here takes no room from pods that could leave other nodes.
        look.ledger = mayAll ? trial : ledger
        return mayAll
    }

    /// Work of a Job or the like that the policy lets end by itself.
    private func isAwaited(_ pod: Pod, _ progress: NodeProgress) -> Bool {
        guard pod.isBatch else { return false }
        return outline.jobs == .never || jobsEnd(for: progress).map { now < $0 } ?? false
    }

    /// What a drain of the node lets end before it goes on; nil where it waits for nothing.
    package func wordsOfWork(on node: String) -> String? {
        let pods = view?.pods(on: node).filter { $0.isEvictable && $0.isBatch && !$0.terminating } ?? []
        guard outline.jobs.letsJobsEnd, let first = pods.map(\.id).min() else { return nil }
        let work = pods.count == 1 ? "\(first) has" : "\(first) and \(pods.count - 1) more have"
        let limit =
            if case .wait(let limit) = outline.jobs { ", for \(DurationFormatter.text(limit)) at most" } else { "" }
        return "\(node): waits until \(work) ended\(limit)"
    }

    private func measurement(of node: String, _ progress: NodeProgress, _ view: LiveCluster) -> [RunEffect] {
        guard outline.returnsNodes, progress.fitness == nil, let seen = view.node(node) else { return [] }
        let fitness = NodeReadiness(of: seen, in: view)
        return fitness.isEmpty ? [] : [.record(.measured(node: node, fitness: fitness))]
    }

    /// How many volumes a machine would take along that nothing on it uses any more; nil where none.
    func volumesToDetach(from node: String, _ view: LiveCluster) -> Int? {
        guard let seen = view.node(node), seen.ready, seen.attachedVolumes > 0 else { return nil }
        return view.pods(on: node).allSatisfy(\.claims.isEmpty) ? seen.attachedVolumes : nil
    }

    private func evictions(
        of pods: [Pod],
        on node: String,
        _ progress: NodeProgress,
        _ look: inout WaveContext
    ) -> [RunEffect] {
        let due = pods.filter { pod in
            if let retryAt = progress.retryAt[pod.uid], retryAt > now { return false }
            return progress.leaving[pod.uid] == nil && !isAwaited(pod, progress)
        }
        if due.isEmpty { return [] }
        var ledger = look.ledger ?? ledger(look.view)
        look.ledger = nil
        defer { look.ledger = ledger }
        let keepsLastPods = keepsLastPods(among: pods, progress, &look)
        let answers = due.sorted { EvictionSortKey($0) < EvictionSortKey($1) }.map { pod in
            let isKept = keepsLastPods && look.lastPods?.isLast(pod) == true
            let permission = isKept ? .mustStay : ledger.spend(on: pod)
            if permission == .mayBeEvicted { look.lastPods?.count(evictionOf: pod) }
            return (pod, permission)
        }
        let leaving = answers.filter { $0.1 == .mayBeEvicted }
        if !leaving.isEmpty {
            let requests = leaving.map { RunEffect.evict(node: node, pod: $0.0.id, uid: $0.0.uid) }
            return Array(look.takePlaces(for: requests.filter { !inFlight.contains($0) }, of: placesForPods))
        }
        guard progress.leaving.isEmpty, inFlight.effects(on: node).isEmpty else { return [] }
        // Those that were refused a moment ago are still here, too.
        var others = ledger
        let rest = pods.filter { pod in !due.contains { $0.uid == pod.uid } }.map { others.spend(on: $0) }
        guard (answers.map(\.1) + rest).allSatisfy(\.isHeld) else { return [] }
        return answers.compactMap { lastResort(for: $0, $1, on: node, progress) }
    }

    /// While a returned node is unproven, other pods go first and test it. If none of them comes to that node, the last
    /// healthy pods leave too, because no other proof will come.
    private func keepsLastPods(among pods: [Pod], _ progress: NodeProgress, _ look: inout WaveContext) -> Bool {
        guard hasUnprovenNodesInService else { return false }
        let lastPods = look.lastPods ?? LastHealthyPodEvictionGuard(look.view, leaving: leavingPods(look.view))
        look.lastPods = lastPods
        if look.isFirstPodExpected || !progress.leaving.isEmpty { return true }
        let hasOthers = pods.contains { !lastPods.isLast($0) && !isAwaited($0, progress) }
        let isEvicting = inFlight.onAnyNode.contains { if case .evict = $0 { true } else { false } }
        return isEvicting || hasOthers && now < max(progress.since, podChecks.lastEviction) + Self.schedulingTimeout
    }

    /// Only pods are left for which the budgets have no room: their operators are asked, and a waiver deletes them last.
    private func lastResort(
        for pod: Pod,
        _ permission: EvictionBudgetTracker.EvictionDecision,
        on node: String,
        _ progress: NodeProgress
    ) -> RunEffect? {
        let request = RunEffect.evict(node: node, pod: pod.id, uid: pod.uid)
        switch permission {
        case .mayBeEvicted, .mayBeAsked: return request
        case .mayBeDeleted(let waiver, let isRefused):
            let hadTime =
                progress.refusedSince[pod.uid].map { now >= gaps.end(of: Self.operatorsTime, since: $0) } ?? false
            return isRefused || hadTime ? .delete(node: node, pod: pod.id, uid: pod.uid, waiver: waiver) : request
        case .mustFollow, .mustStay: return nil
        }
    }

    /// So long an operator has to move a pod, or to lift its budget, once the node is cordoned and the eviction asked for;
    /// only then a waiver lets the pod be deleted.
    static let operatorsTime: Duration = .seconds(60)

    /// Until when the pods of Jobs on a node are waited for; nil where they are not.
    func jobsEnd(for progress: NodeProgress) -> Instant? {
        if case .wait(let limit) = outline.jobs { progress.since + limit } else { nil }
    }

    /// How many more pods may be told to leave.
    private func placesForPods() -> Int {
        guard let most = outline.podsAtOnce else { return .max }
        let asked = inFlight.onAnyNode.count { if case .evict = $0 { true } else { false } }
        return max(0, most - asked - nodes.values.reduce(0) { $0 + $1.leaving.count })
    }

    /// The pods by UID whose eviction this run has asked for, and those that are down with their nodes.
    private func leavingPods(_ view: LiveCluster) -> [String: PodID] {
        var leaving = podsDownWithNodes(view)
        for progress in nodes.values { leaving.merge(progress.leaving) { first, _ in first } }
        for effect in inFlight.onAnyNode {
            switch effect {
            case .evict(_, let pod, let uid), .delete(_, let pod, let uid, _): leaving[uid] = pod
            default: break
            }
        }
        return leaving
    }

    private func ledger(_ view: LiveCluster) -> EvictionBudgetTracker {
        EvictionBudgetTracker(
            view,
            defaultBudget: outline.defaultBudget,
            waivers: outline.waivers.filter { now < $0.expires },
            before: baseline,
            leaving: leavingPods(view),
            waiting: waitingByNode
        )
    }

    /// By node that is out: how many pods of a workload can only come back there.
    private var waitingByNode: [String: [WorkloadID: Int]] {
        if waitingForNode.isEmpty { return [:] }
        return nodes.filter { $0.value.isCordoned }.reduce(into: [:]) { found, node in
            let carried = carried[node.key]
            found[node.key] = waitingForNode.filter { carried?.contains($0.key) ?? true }
        }
    }

    func service(_ node: String, _ progress: NodeProgress) -> [RunEffect] {
        let steps = outline.steps[node, default: []]
        guard progress.stepsDone < steps.count else { return [.record(.verified(node: node))] }
        if isPerforming(on: node) { return [] }
        return [.perform(node: node, step: progress.stepsDone, rebootedFrom: progress.rebootedFrom)]
    }

    func verify(_ node: String, _ view: LiveCluster) -> [RunEffect] {
        guard outline.returnsNodes else { return [.record(.verified(node: node))] }
        // A process may have died between the failure of a returned node and its cordon.
        if nodes[node]?.hasFailedInService == true, nodes[node]?.isCordoned == false { return [.cordon(node: node)] }
        switch returnGap(of: node, view) {
        case nil: return [.record(.verified(node: node))]
        case .probePod: return wantsProbe(on: node) ? [.probe(node: node)] : []
        default: return []
        }
    }

    /// What the node must have ready: where nothing was measured, it is still to have no taint that says otherwise.
    func fitness(of node: String) -> NodeReadiness { nodes[node]?.fitness ?? NodeReadiness() }

    /// The kubelet version that the nodes of the present wave must have afterwards.
    var wantedVersion: Version? { wave?.version ?? outline.targetVersion }

    func giveBack(_ node: String) -> RunEffect {
        if outline.returnsNodes { return .uncordon(node: node) }
        return outline.deletesNodes ? .deleteNode(node: node) : .record(.retired(node: node))
    }
}

/// What the nodes of a wave have in common at one look, reckoned once.
struct WaveContext {
    let view: LiveCluster
    /// Every node is cordoned, or through.
    var isShut = false
    /// One account for the whole wave, as two of its nodes may have pods of one workload; nil before the first pod.
    var ledger: EvictionBudgetTracker?
    /// A maintained node may be broken: no pod is evicted, and no node gets its first step.
    var blocksEvictions = false
    /// A pod is about to test an unproven node: no node gets its first step.
    var isFirstPodExpected = false
    /// One count for the whole wave; nil until it is needed.
    var lastPods: LastHealthyPodEvictionGuard?
    /// How many more nodes may be serviced; nil before the first that asks.
    private var places: Int?

    /// How many more pods may be told to leave; nil before the first.
    private var podsLeft: Int?

    init(_ view: LiveCluster) { self.view = view }

    /// As many of them as there is still room for at this look.
    mutating func takePlaces<Pod>(for pods: [Pod], of count: () -> Int) -> ArraySlice<Pod> {
        let left = podsLeft ?? count()
        let chosen = pods.prefix(left)
        podsLeft = left - chosen.count
        return chosen
    }

    mutating func takePlaceForService(_ count: (LiveCluster) -> Int) -> Bool {
        let left = places ?? count(view)
        places = max(0, left - 1)
        return left > 0
    }
}

extension RunEffect {
    /// Is done at once by whoever drives the machine, or may be asked for any number of times.
    fileprivate var isMomentary: Bool {
        switch self {
        case .wake, .conclude: true
        default: false
        }
    }

    /// Its outcome belongs to the present wave.
    fileprivate var holdsWave: Bool {
        switch self {
        case .prepare, .cordon, .evict, .delete, .perform, .undo, .uncordon, .invite, .inherit, .evacuate, .deleteNode,
            .probe:
            true
        default: false
        }
    }
}
