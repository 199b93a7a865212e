package import ClusterModel
package import PlanModel
import Planning
package import Rollout
package import Support
import Verifier

/// Checks against the live cluster that a wave is safe to start.
///
/// Pods might run on other nodes than the plan expected. If that makes the wave unsafe, all remaining waves are planned
/// again.
package struct LiveWaveValidator: WaveValidator {
    private let policy: MaintenancePolicy
    private let planRequest: PlanRequest
    private let run: String
    private let time: any WallClock
    private let estimates: WaveDurationEstimates
    private let drainAhead: CountOrPercent?

    /// Creates a validator for the waves of one run.
    ///
    /// - Parameters:
    ///   - run: the run's ID. Nodes that this run has cordoned do not block a wave.
    ///   - drainAhead: how many nodes may be drained in advance, beyond the limit on nodes in maintenance.
    package init(
        policy: MaintenancePolicy,
        planRequest: PlanRequest,
        run: String,
        time: any WallClock,
        drainLimit: Duration = .seconds(1800),
        drainAhead: CountOrPercent? = nil
    ) {
        self.policy = policy
        self.planRequest = planRequest
        self.run = run
        self.time = time
        self.drainAhead = drainAhead
        // Never go below the default drain timeout. The planner has already checked slow pods against a shorter
        // timeout.
        var estimates = WaveDurationEstimates()
        estimates.drainTimeout = max(estimates.drainTimeout, drainLimit / .seconds(1))
        self.estimates = estimates
    }

    package func validate(
        _ wave: Wave,
        remaining: [String],
        settled: Set<String>,
        in cluster: Cluster
    ) -> WaveValidationResult {
        let input = WaveValidationInput(wave, remaining: remaining, settled: settled, at: time.now)
        if let fresh = findPlacement(for: input, in: cluster) { return .safe(waiting: fresh.podsLeftPending) }
        return replanned(input, in: cluster)
    }

    package func quorumProblem(without node: String, in cluster: Cluster) -> LocalizableMessage? {
        guard cluster.isInControlPlane(node) else { return nil }
        return verifier(of: relevantPart(forDraining: [node], in: cluster)).quorumViolation(
            without: [node],
            at: time.now
        ).map { LocalizableMessage($0) }
    }

    /// Returns the wave with a valid target node for each of its pods. Nil if the wave's nodes cannot be drained
    /// together.
    private func findPlacement(for input: WaveValidationInput, in cluster: Cluster) -> Wave? {
        let wave = input.wave
        let nodes = Set(wave.nodes)
        let relevant = relevantPart(forDraining: nodes, in: cluster)
        let checker = verifier(of: relevant)
        // Some safety rules do not depend on where the evicted pods go. If the wave already breaks such a rule, skip
        // the search for target nodes.
        if !input.violations(on: wave, by: checker, hasPlacement: false).isEmpty { return nil }
        // Any valid assignment of pods to nodes is good enough, so try a short search first.
        for effort in [Self.quickEffort, SinglePassWavePlanner.defaultEffort] {
            let plan = plan(
                for: wave.nodes,
                to: wave.version,
                policy(),
                in: relevant,
                at: input.now,
                effort: effort,
                isPlannedWave: true
            )
            if let fresh = plan.onlyWave, Set(fresh.nodes) == nodes, input.violations(on: fresh, by: checker).isEmpty {
                return fresh
            }
        }
        return nil
    }

    /// Plans all remaining nodes again. Returns the new waves, or the reason why there are none.
    private func replanned(_ input: WaveValidationInput, in cluster: Cluster) -> WaveValidationResult {
        let (wave, remaining) = (input.wave, input.remaining)
        let present = remaining.filter { cluster.node($0) != nil }
        let rest = plan(
            for: present,
            to: nil,
            policy(withCanary: wave.isCanary),
            in: cluster,
            at: input.now,
            detail: .obstacles
        )
        // Find the nodes that the new plan leaves out, for example because another tool is maintaining them. These
        // nodes must not block the other nodes, so they are put into an extra wave at the end.
        let unplannedNodes = Set(remaining).subtracting(rest.nodes)
        let isLeftOut = wave.nodes.allSatisfy {
            !unplannedNodes.contains($0) || rest.hasExternalObstacle($0) || cluster.node($0) == nil
        }
        guard let first = rest.waves.first, isLeftOut else {
            let obstacle = rest.mainBlocker(of: wave)
            return .blocked(
                reason: obstacle?.problem
                    ?? "pods have moved since planning, so the wave's nodes can no longer be drained safely",
                fix: obstacle?.advice
            )
        }
        // The remaining nodes were planned again, so verify the new first wave. If that wave equals the original one,
        // the run keeps its old plan.
        if let violation = input.violations(on: first, by: verifier(of: cluster)).first {
            return .blocked(reason: "\(violation)")
        }
        let isSame = Set(first.nodes) == Set(wave.nodes) && first.version == wave.version ?? planRequest.targetVersion
        if isSame { return .safe(waiting: first.podsLeftPending) }
        let waves = rest.waves.map(PlannedWave.init) + lastWave(of: remaining, unplannedNodes)
        return .replaced(reason: "wave \(wave.number) no longer fits the current pod placement", by: waves)
    }

    /// Some nodes cannot be planned now. Returns one extra wave with them, to run last.
    ///
    /// In an upgrade, this wave installs the final version directly. That is safe, because every control plane upgrade
    /// first checks their version skew.
    private func lastWave(of remaining: [String], _ unplannedNodes: Set<String>) -> [PlannedWave] {
        if unplannedNodes.isEmpty { return [] }
        var unplannedNodes = unplannedNodes
        // List each node only once. In an upgrade through several versions, `remaining` has a node once for each
        // version.
        let nodes = remaining.filter { unplannedNodes.remove($0) != nil }
        return [PlannedWave(rounds: 1, nodes: nodes, version: planRequest.targetVersion.map { "\($0)" })]
    }

    private func verifier(of cluster: Cluster) -> PlanVerifier {
        PlanVerifier(cluster: cluster, policy: policy(), request: planRequest, run: run)
    }

    /// Returns nodes of later waves that can safely be drained now, while other nodes are still in maintenance.
    package func earlyStarts(
        for request: DrainAheadOfScheduleCandidates,
        in cluster: Cluster
    ) -> [NodeDrainableAheadOfSchedule] {
        let now = time.now
        var rules = policy()
        if let drainAhead {
            let nodes = cluster.nodes.count
            rules.maxOut = .count(rules.nodesOut(of: nodes) + MaintenancePolicy.limit(drainAhead, of: nodes))
        }
        var queue = eligibleCandidates(request, cluster.controlPlane)[...]
        var refusals = 0
        // If the first candidate nodes cannot be drained now, try the next candidates. A node whose pods fit nowhere
        // must not block the other candidates.
        while refusals < Self.maxFailedCandidates,
            let (nodes, relevant, verifier) = takeDrainableNodes(from: &queue, request, by: rules, in: cluster, at: now)
        {
            // Check only capacity here, because the disruption limits were checked above. Checking them again would
            // wrongly fail: the drains in progress have used up the allowed disruptions.
            var rulesWithoutBudgets = rules
            rulesWithoutBudgets.defaultBudget = nil
            let (baseCluster, checker) = (relevant.withoutBudgets, verifier.withoutBudgets)
            let batch = Self.largestSafeBatch(of: nodes) {
                podsLeftPending(draining: $0, request, rulesWithoutBudgets, in: baseCluster, by: checker, at: now)
            }
            if !batch.isEmpty { return batch }
            refusals += nodes.count
        }
        return []
    }

    /// Finds nodes that can be drained together. Tries all nodes, then the first half, and so on.
    ///
    /// - Parameter waiting: tests one batch. It returns the pods that would stay Pending, or nil if the drain is
    ///   impossible.
    private static func largestSafeBatch(
        of nodes: [String],
        waiting: (ArraySlice<String>) -> Set<PodID>?
    ) -> [NodeDrainableAheadOfSchedule] {
        var queue = nodes[...]
        var size = queue.count
        var refusals = 0
        while !queue.isEmpty, refusals < maxFailedCandidates {
            let batch = queue.prefix(size)
            if let pods = waiting(batch) {
                return batch.map { NodeDrainableAheadOfSchedule(node: $0, podsLeftPending: pods) }
            }
            if size > 1 {
                size /= 2
            } else {
                queue = queue.dropFirst()
                refusals += 1
            }
        }
        return []
    }

    /// Checks whether the nodes in `batch` can join the drains in progress. Returns the pods that would stay Pending,
    /// or nil if the cluster has too little capacity.
    private func podsLeftPending(
        draining batch: some Collection<String>,
        _ request: DrainAheadOfScheduleCandidates,
        _ rules: MaintenancePolicy,
        in baseCluster: Cluster,
        by checker: PlanVerifier,
        at now: Instant
    ) -> Set<PodID>? {
        let nodes = Set(request.draining + batch)
        let plan = plan(
            for: request.draining + batch,
            to: request.version,
            rules,
            in: relevantPart(forDraining: nodes, in: baseCluster),
            at: now,
            effort: Self.quickEffort
        )
        guard let fresh = plan.onlyWave, Set(fresh.nodes) == nodes else { return nil }
        let violations = checker.liveViolations(
            of: fresh.nodes,
            rounds: fresh.rounds,
            placements: fresh.moves,
            settled: request.finishedNodes,
            wave: fresh.number,
            version: request.version,
            remaining: Set(request.remaining).subtracting(nodes),
            at: now
        )
        guard violations.isEmpty, !isNeedlessOutage(fresh.podsLeftPending, request, rules, in: baseCluster, at: now),
            !movesLastPodTwice(fresh.moves.filter { batch.contains($0.from) }, request, rules, in: baseCluster, at: now)
        else {
            return nil
        }
        return fresh.podsLeftPending
    }

    /// True if a later drain would avoid a workload's complete outage. The cordoned nodes might have room for its pods
    /// once they are back. Availability matters more than speed.
    private func isNeedlessOutage(
        _ waiting: Set<PodID>,
        _ request: DrainAheadOfScheduleCandidates,
        _ rules: MaintenancePolicy,
        in cluster: Cluster,
        at now: Instant
    ) -> Bool {
        let pods = waiting.compactMap(cluster.pod).filter { $0.isHealthy && !$0.isBatch && $0.workload != nil }
        if pods.isEmpty { return false }
        let serving = Set(cluster.pods.lazy.filter { $0.isHealthy && !waiting.contains($0.id) }.compactMap(\.workload))
        let down = pods.filter { pod in pod.workload.map { !serving.contains($0) } ?? false }
        let later = cluster.returning(request.cordoned)
        return Dictionary(grouping: down) { $0.node ?? "" }.contains { node, pods in
            let alone = plan(for: [node], to: request.version, rules, in: later, at: now, effort: Self.quickEffort)
            return alone.onlyWave?.podsLeftPending.isSuperset(of: pods.map(\.id)) != true
        }
    }

    /// True if a workload's only pod could now go only to nodes that still await maintenance, but to a finished node
    /// once the cordoned nodes are back. An early start would then cause a second outage, which the plan did not name.
    private func movesLastPodTwice(
        _ moves: [PlannedPodMove],
        _ request: DrainAheadOfScheduleCandidates,
        _ rules: MaintenancePolicy,
        in cluster: Cluster,
        at now: Instant
    ) -> Bool {
        let sources = Set(moves.map(\.from))
        let awaiting = Set(request.remaining).subtracting(sources)
        let lastPods = Set(moves.filter { awaiting.contains($0.to) }.map(\.pod)).filter { id in
            guard let pod = cluster.pod(id), let workload = pod.workload else { return false }
            return pod.isHealthy && !pod.startsFirst && !pod.waitsForReplacement
                && cluster.workloads[workload]?.replicas == 1
        }
        if lastPods.isEmpty { return false }
        var current = cluster.withPods(
            cluster.pods.filter { !$0.isEvictable || !sources.contains($0.node ?? "") || lastPods.contains($0.id) }
        )
        for var node in awaiting.compactMap(cluster.node) {
            node.taints.append(Taint(key: "awaits-maintenance", effect: .noSchedule))
            current.apply(.node(node))
        }
        func allMove(in cluster: Cluster) -> Bool {
            let nodes = sources.sorted()
            let wave = plan(for: nodes, to: request.version, rules, in: cluster, at: now, effort: Self.quickEffort)
                .onlyWave
            return wave?.nodes.count == nodes.count && wave?.podsLeftPending.isEmpty == true
        }
        return !allMove(in: current) && allMove(in: current.returning(request.cordoned))
    }

    /// Takes from `queue` the first nodes that the safety rules allow to drain now. Does not check capacity.
    ///
    /// Nodes are checked in small batches, because the first ones usually pass and large batches are slow.
    private func takeDrainableNodes(
        from queue: inout ArraySlice<String>,
        _ request: DrainAheadOfScheduleCandidates,
        by rules: MaintenancePolicy,
        in cluster: Cluster,
        at now: Instant
    ) -> (nodes: [String], near: Cluster, verifier: PlanVerifier)? {
        let freeSlots = rules.nodesOut(of: cluster.nodes.count) - request.cordoned.count
        var nodes: [String] = []
        var last: (near: Cluster, verifier: PlanVerifier)?
        var size = freeSlots
        while nodes.count < freeSlots, !queue.isEmpty {
            let next = queue.prefix(size)
            let relevant = relevantPart(forDraining: Set(request.draining + nodes + next), in: cluster)
            let verifier = PlanVerifier(cluster: relevant, policy: rules, request: planRequest, run: run)
            nodes += verifier.nodesSafeToDrain(
                among: Array(next),
                whileUnavailable: request.cordoned + nodes,
                draining: request.draining + nodes,
                version: request.version,
                at: now
            )
            last = (relevant, verifier)
            let end = nodes.count < freeSlots ? nil : nodes.last.flatMap(next.lastIndex).map { $0 + 1 }
            queue = queue[(end ?? next.endIndex)...]
            size = max(4, size * 2)
        }
        return nodes.isEmpty ? nil : last.map { (nodes, $0.near, $0.verifier) }
    }

    /// Returns the part of the cluster that is relevant for draining these nodes.
    private func relevantPart(forDraining nodes: Set<String>, in cluster: Cluster) -> Cluster {
        cluster.relevantPart(forDraining: nodes.union(planRequest.replacementNode.map { [$0] } ?? []))
    }

    /// The planner's effort level for a quick search. Waves are validated often during a run, so each validation must
    /// be fast.
    private static let quickEffort = 0
    /// The search for nodes to drain early ends after this many candidates have failed.
    private static let maxFailedCandidates = 4

    /// Returns the candidate nodes whose maintenance may start before their planned wave. No worker passes a
    /// control-plane node that has to go alone.
    private func eligibleCandidates(_ request: DrainAheadOfScheduleCandidates, _ controlPlane: ControlPlane) -> [String]
    {
        let members = request.candidates.filter(controlPlane.contains)
        guard policy.controlPlaneBesideWorkers.isEmpty else {
            return Array(
                request.candidates.prefix {
                    !controlPlane.contains($0) || policy.controlPlaneBesideWorkers.contains($0)
                }
            )
        }
        return members.isEmpty ? request.candidates : members
    }

    /// Makes a new plan for these nodes on the live cluster.
    ///
    /// - Parameter isPlannedWave: true to keep the nodes in one wave, even if PDBs make its drain slow.
    private func plan(
        for nodes: [String],
        to version: Version?,
        _ policy: MaintenancePolicy,
        in cluster: Cluster,
        at now: Instant,
        effort: Int = SinglePassWavePlanner.defaultEffort,
        isPlannedWave: Bool = false,
        detail: PlanExplanationDepth = .waves
    ) -> Plan {
        var narrowed = planRequest
        narrowed.nodeNames = nodes
        if let version { narrowed.purpose = .upgrade(to: version) }
        var estimates = estimates
        if isPlannedWave { estimates.round = EstimatedDurationRange(low: 0, high: 0) }
        var planner = Planner(
            cluster: cluster,
            policy: policy,
            request: narrowed,
            createdAt: now,
            estimates: estimates,
            run: run
        )
        (planner.effort, planner.detail) = (effort, detail)
        return planner.plan()
    }

    /// Returns the policy for planning. Its canary setting (maintain a few nodes first) is removed unless `withCanary`
    /// is true.
    private func policy(withCanary: Bool = false) -> MaintenancePolicy {
        var policy = policy
        if !withCanary { policy.canary = nil }
        return policy
    }
}

/// The input for the validation of one wave.
private struct WaveValidationInput {
    let wave: Wave
    /// All nodes that still need maintenance, including those of the wave.
    let remaining: [String]
    let nodesRemainingAfterWave: Set<String>
    let settled: Set<String>
    let now: Instant

    init(_ wave: Wave, remaining: [String], settled: Set<String>, at now: Instant) {
        (self.wave, self.remaining, self.settled, self.now) = (wave, remaining, settled, now)
        nodesRemainingAfterWave = Set(remaining).subtracting(wave.nodes)
    }

    /// Returns the safety rules that the wave `fresh` violates. `fresh` is normally the input's wave, planned again.
    func violations(on fresh: Wave, by verifier: PlanVerifier, hasPlacement: Bool = true) -> [PlanViolation] {
        verifier.liveViolations(
            of: fresh.nodes,
            rounds: hasPlacement ? fresh.rounds : .max,
            placements: hasPlacement ? fresh.moves : nil,
            settled: settled,
            wave: wave.number,
            version: fresh.version,
            remaining: nodesRemainingAfterWave,
            at: now
        )
    }
}

extension Cluster {
    /// The cluster as it will be when these nodes are back in service.
    fileprivate func returning(_ names: [String]) -> Cluster {
        var later = self
        for var returned in names.compactMap(node) {
            (returned.unschedulable, returned.cordonOwner, returned.ready) = (false, nil, true)
            returned.taints.removeAll { $0.key.hasPrefix("node.kubernetes.io/") }
            later.apply(.node(returned))
        }
        return later
    }
}

extension Wave {
    /// The evicted pods that fit on no other node. They stay Pending until their own node is back.
    fileprivate var podsLeftPending: Set<PodID> { Set(moves.filter { $0.to == $0.from }.map(\.pod)) }
}

extension Plan {
    /// True if the node's maintenance is blocked by something that the run cannot change. For example, another tool is
    /// maintaining the node, or the node is NotReady.
    fileprivate func hasExternalObstacle(_ node: String) -> Bool {
        obstacles.contains { $0.node == node && Self.externalRules.contains($0.rule) }
    }

    private static let externalRules: Set<Finding.Rule> = [
        .externalCordon, .externalMaintenance, .nodeNotReady, .slowShutdown, .evictionForbidden, .imageUnavailable,
        .emptyDirectory, .localData, .otherImage,
    ]

    /// Returns the finding that best explains why the wave is blocked. Prefers an external cause, such as a NotReady
    /// node, because other findings follow from it.
    fileprivate func mainBlocker(of wave: Wave) -> Finding? {
        let own = obstacles.filter { $0.node.map(wave.nodes.contains) == true }
        return own.first { Self.externalRules.contains($0.rule) } ?? own.first ?? obstacles.first
    }

    fileprivate var onlyWave: Wave? { waves.count == 1 ? waves.first : nil }
}
