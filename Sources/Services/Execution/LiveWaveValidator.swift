package import ClusterModel
package import Planning
import Rollout
package import Support

/// Validates against the live cluster that a wave is safe to start. The planner finds a target node for each pod to
/// evict. Then `PlanVerifier` checks the result against the safety rules.
///
/// The scheduler may have put pods on other nodes than the plan expected. A wave may then no longer be possible as
/// planned. In that case, all remaining waves are planned again.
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
    ///   - run: the ID of the run. Nodes that this run has cordoned do not block a wave.
    ///   - time: the clock for checking expiry dates. The user's acceptance of a finding has such a date.
    ///   - drainLimit: the timeout for all pods to leave a node.
    ///   - drainAhead: how many extra nodes may be drained in advance, beyond the limit on nodes in maintenance. Nil
    ///     for none.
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
        // The planner refuses to drain a node if one of its pods needs longer to terminate than the drain timeout. The
        // configured timeout was already checked in this way when the plan was made. So if the configured timeout is
        // shorter than the default, use the default here.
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
        if let fresh = findPlacement(for: input, in: cluster) { return .safe(waiting: fresh.waiting) }
        return replanned(input, in: cluster)
    }

    package func quorumProblem(without node: String, in cluster: Cluster) -> String? {
        guard cluster.controlPlane.contains(node) else { return nil }
        return verifier(of: relevantPart(forDraining: [node], in: cluster)).quorumViolation(
            without: [node],
            at: time.now
        )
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
        for effort in [Self.quickEffort, HopPlanner.defaultEffort] {
            let plan = plan(
                for: wave.nodes,
                to: wave.version,
                policy(),
                in: relevant,
                at: input.now,
                effort: effort,
                hasRounds: true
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
        let late = Set(remaining).subtracting(rest.nodes)
        let isLeftOut = wave.nodes.allSatisfy {
            !late.contains($0) || rest.hasExternalObstacle($0) || cluster.node($0) == nil
        }
        guard let first = rest.waves.first, isLeftOut else {
            let obstacle = rest.obstacle(to: wave)
            return .blocked(reason: obstacle?.message ?? "its pods stand elsewhere than planned", fix: obstacle?.fix)
        }
        // Verify the first wave of the new plan. It may have the same nodes as the wave that failed validation, and
        // only move their pods to other target nodes. In that case the run keeps its original waves.
        if let violation = input.violations(on: first, by: verifier(of: cluster)).first {
            return .blocked(reason: "\(violation)")
        }
        let isSame = Set(first.nodes) == Set(wave.nodes) && first.version == wave.version ?? planRequest.targetVersion
        if isSame { return .safe(waiting: first.waiting) }
        let waves = rest.waves.map(PlannedWave.init) + lastWave(of: remaining, late)
        return .replaced(reason: "wave \(wave.number) no longer fits where its pods stand now", by: waves)
    }

    /// Creates one extra wave at the end, for the nodes that cannot be planned now. In an upgrade, these nodes skip the
    /// intermediate versions.
    ///
    /// The late upgrade of these nodes cannot violate the version skew policy. Before each control plane upgrade,
    /// Evenkeel checks that no kubelet would fall too far behind. That check includes these nodes.
    private func lastWave(of remaining: [String], _ late: Set<String>) -> [PlannedWave] {
        if late.isEmpty { return [] }
        var late = late
        // List each node only once. In an upgrade through several versions, `remaining` has a node once for each
        // version.
        let nodes = remaining.filter { late.remove($0) != nil }
        return [PlannedWave(rounds: 1, nodes: nodes, version: planRequest.targetVersion.map { "\($0)" })]
    }

    private func verifier(of cluster: Cluster) -> PlanVerifier {
        PlanVerifier(cluster: cluster, policy: policy(), request: planRequest, run: run)
    }

    /// Returns nodes of later waves that can safely be drained now, while other nodes are still in maintenance.
    ///
    /// Each candidate node must pass two checks. First, the policy and the PDBs must allow its drain, in addition to
    /// the already cordoned nodes. Second, the cluster must have room for its pods, in addition to the pods from drains
    /// in progress.
    package func earlyStarts(for request: EarlyStartInput, in cluster: Cluster) -> [EarlyStart] {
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
        while refusals < Self.maxRefusals,
            let (nodes, relevant, verifier) = admissible(from: &queue, request, by: rules, in: cluster, at: now)
        {
            // The disruption limits were checked above, so check only capacity here. Remove the PDBs, and also
            // `defaultBudget`, which is Evenkeel's limit for workloads without a PDB. The drains in progress have
            // already used up the allowed disruptions. So a second check of these limits would wrongly fail.
            var unbound = rules
            unbound.defaultBudget = nil
            let (baseCluster, checker) = (relevant.withoutBudgets, verifier.withoutBudgets)
            let batch = Self.largestSafeBatch(of: nodes) {
                waiting(with: $0, request, unbound, in: baseCluster, by: checker, at: now)
            }
            if !batch.isEmpty { return batch }
            refusals += nodes.count
        }
        return []
    }

    /// Finds a batch of nodes that can be drained together. Tries all nodes, then the first half of them, and so on.
    /// Skips a node that cannot even be drained alone.
    ///
    /// - Parameter waiting: a function that checks a batch. It returns nil if the batch cannot be drained. Otherwise it
    ///   returns the pods that fit on no other node. These pods would stay Pending until their own node is back.
    private static func largestSafeBatch(
        of nodes: [String],
        waiting: (ArraySlice<String>) -> Set<PodID>?
    ) -> [EarlyStart] {
        var queue = nodes[...]
        var size = queue.count
        var refusals = 0
        while !queue.isEmpty, refusals < maxRefusals {
            let batch = queue.prefix(size)
            if let pods = waiting(batch) { return batch.map { EarlyStart(node: $0, waiting: pods) } }
            if size > 1 {
                size /= 2
            } else {
                queue = queue.dropFirst()
                refusals += 1
            }
        }
        return []
    }

    /// Checks whether the nodes in `batch` can be drained in addition to the drains in progress.
    ///
    /// - Returns: nil if the cluster has too little capacity. Otherwise the pods that would stay Pending until their
    ///   own node is back.
    private func waiting(
        with batch: some Collection<String>,
        _ request: EarlyStartInput,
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
            settled: request.settled,
            wave: fresh.number,
            version: request.version,
            remaining: Set(request.remaining).subtracting(nodes),
            at: now
        )
        guard violations.isEmpty, !isNeedlessOutage(fresh.waiting, request, rules, in: baseCluster, at: now) else {
            return nil
        }
        return fresh.waiting
    }

    /// True if draining these nodes now would cause an avoidable outage of a workload. In such an outage, all healthy
    /// pods of the workload are evicted and stay Pending.
    ///
    /// Other nodes are cordoned now, and may have room for these pods after their maintenance. If so, a later drain
    /// avoids the outage. The run then waits, because availability matters more than speed.
    private func isNeedlessOutage(
        _ waiting: Set<PodID>,
        _ request: EarlyStartInput,
        _ rules: MaintenancePolicy,
        in cluster: Cluster,
        at now: Instant
    ) -> Bool {
        let pods = waiting.compactMap(cluster.pod).filter { $0.isHealthy && !$0.isBatch && $0.workload != nil }
        if pods.isEmpty { return false }
        let serving = Set(cluster.pods.lazy.filter { $0.isHealthy && !waiting.contains($0.id) }.compactMap(\.workload))
        let down = pods.filter { pod in pod.workload.map { !serving.contains($0) } ?? false }
        var later = cluster
        for var node in request.cordoned.compactMap(cluster.node) {
            (node.unschedulable, node.cordonOwner, node.ready) = (false, nil, true)
            node.taints.removeAll { $0.key.hasPrefix("node.kubernetes.io/") }
            later.apply(.node(node))
        }
        return Dictionary(grouping: down) { $0.node ?? "" }.contains { node, pods in
            let alone = plan(for: [node], to: request.version, rules, in: later, at: now, effort: Self.quickEffort)
            return alone.onlyWave?.waiting.isSuperset(of: pods.map(\.id)) != true
        }
    }

    /// Returns the first candidate nodes that the safety rules allow to drain now. Checks the limit on unavailable
    /// nodes, but not whether the evicted pods fit elsewhere. Nil if no candidate may be drained.
    ///
    /// Candidates are checked in small batches: the first ones usually pass, and each extra node makes the check
    /// slower.
    ///
    /// - Parameter queue: the candidate nodes. On return, it holds the candidates that are left for the next call.
    /// - Returns: the chosen nodes, the part of the cluster that is relevant for their drain, and the verifier for that
    ///   part.
    private func admissible(
        from queue: inout ArraySlice<String>,
        _ request: EarlyStartInput,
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
            nodes += verifier.admissible(
                among: Array(next),
                beside: request.cordoned + nodes,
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
    /// Evenkeel searches for nodes whose maintenance can start before their planned wave. The search ends when this
    /// many candidate nodes have failed the checks.
    private static let maxRefusals = 4

    /// Returns the candidate nodes whose maintenance may start before their planned wave. If some candidates are
    /// control plane nodes, only the control plane nodes are returned.
    private func eligibleCandidates(_ request: EarlyStartInput, _ controlPlane: ControlPlane) -> [String] {
        let members = request.candidates.filter(controlPlane.contains)
        return members.isEmpty ? request.candidates : members
    }

    /// Makes a new plan for these nodes on the live cluster.
    ///
    /// - Parameters:
    ///   - version: the target version of the wave, in an upgrade through several versions.
    ///   - hasRounds: true if the nodes already form one planned wave. PDBs may force the wave to evict its pods in
    ///     several batches, called rounds. If true, the planner accepts any number of rounds.
    private func plan(
        for nodes: [String],
        to version: Version?,
        _ policy: MaintenancePolicy,
        in cluster: Cluster,
        at now: Instant,
        effort: Int = HopPlanner.defaultEffort,
        hasRounds: Bool = false,
        detail: PlanDetailLevel = .waves
    ) -> Plan {
        var narrowed = planRequest
        narrowed.nodeNames = nodes
        if let version { narrowed.purpose = .upgrade(to: version) }
        var estimates = estimates
        if hasRounds { estimates.round = EstimatedDurationRange(low: 0, high: 0) }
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

    /// Returns the maintenance policy for planning. The policy may have a canary setting: a few worker nodes are
    /// maintained first, as a test. This setting is removed unless `withCanary` is true.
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
    /// The nodes that will still need maintenance after this wave.
    let later: Set<String>
    let settled: Set<String>
    let now: Instant

    init(_ wave: Wave, remaining: [String], settled: Set<String>, at now: Instant) {
        (self.wave, self.remaining, self.settled, self.now) = (wave, remaining, settled, now)
        later = Set(remaining).subtracting(wave.nodes)
    }

    /// Verifies the wave `fresh` against the safety rules, and returns the violations. `fresh` is normally this wave,
    /// planned again on the live cluster.
    func violations(on fresh: Wave, by verifier: PlanVerifier, hasPlacement: Bool = true) -> [PlanViolation] {
        verifier.liveViolations(
            of: fresh.nodes,
            rounds: hasPlacement ? fresh.rounds : .max,
            placements: hasPlacement ? fresh.moves : nil,
            settled: settled,
            wave: wave.number,
            version: fresh.version,
            remaining: later,
            at: now
        )
    }
}

extension Wave {
    /// The evicted pods for which the plan has no other node. They stay Pending until their own node is back in
    /// service.
    fileprivate var waiting: Set<PodID> { Set(moves.filter { $0.to == $0.from }.map(\.pod)) }
}

extension Plan {
    /// True if the node's maintenance is blocked by something that the run cannot change. For example, another tool is
    /// maintaining the node, or the node is NotReady.
    fileprivate func hasExternalObstacle(_ node: String) -> Bool {
        obstacles.contains { $0.node == node && Self.externalRules.contains($0.rule) }
    }

    private static let externalRules: Set<Finding.Rule> = [
        .externalCordon, .externalMaintenance, .nodeNotReady, .slowShutdown, .evictionForbidden,
    ]

    /// Returns the finding that best explains why the wave is blocked. A finding about one of the wave's own nodes is
    /// preferred. Among these, a cause outside the run's control comes first, such as a NotReady node. The other
    /// findings are only consequences of such a cause.
    fileprivate func obstacle(to wave: Wave) -> Finding? {
        let own = obstacles.filter { $0.node.map(wave.nodes.contains) == true }
        return own.first { Self.externalRules.contains($0.rule) } ?? own.first ?? obstacles.first
    }

    fileprivate var onlyWave: Wave? { waves.count == 1 ? waves.first : nil }
}
