package import ClusterModel
package import Planning
import Rollout
package import Support

/// Proves a wave anew on the cluster as it is: a fresh witness from the planner, judged by the verifier.
///
/// The order alone cannot promise where the scheduler puts pods, so a wave may no longer be possible as it was planned;
/// then all that remains is planned again.
package struct LiveWaveValidator: WaveValidator {
    private let policy: MaintenancePolicy
    private let planRequest: PlanRequest
    private let run: String
    private let time: any WallClock
    private let estimates: DurationEstimates
    private let drainAhead: CountOrPercent?

    /// - Parameters:
    ///   - run: the run whose own cordons are no obstacle.
    ///   - time: says when waivers must hold.
    ///   - drainLimit: how long all pods of a node may take to leave.
    ///   - drainAhead: how many more nodes may be drained than the policy lets out; nil for none.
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
        // Whether pods can end in a shorter time was looked at when the plan was made.
        var estimates = DurationEstimates()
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

    /// The wave as it can be carried out now; nil where its nodes cannot leave together.
    private func findPlacement(for input: WaveValidationInput, in cluster: Cluster) -> Wave? {
        let wave = input.wave
        let nodes = Set(wave.nodes)
        let relevant = relevantPart(forDraining: nodes, in: cluster)
        let checker = verifier(of: relevant)
        // There is none at all where the rules that ask for no witness refuse the nodes.
        if !input.violations(on: wave, by: checker, hasPlacement: false).isEmpty { return nil }
        // Any witness will do, so the first search is a short one.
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

    /// All that remains, planned again: other waves, or why there are none.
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
        // What somebody else does with one node must not hold the others up: it comes last.
        let late = Set(remaining).subtracting(rest.nodes)
        let isLeftOut = wave.nodes.allSatisfy {
            !late.contains($0) || rest.hasExternalObstacle($0) || cluster.node($0) == nil
        }
        guard let first = rest.waves.first, isLeftOut else {
            let obstacle = rest.obstacle(to: wave)
            return .blocked(reason: obstacle?.message ?? "its pods stand elsewhere than planned", fix: obstacle?.fix)
        }
        // The witness is what has changed, not the wave.
        if let violation = input.violations(on: first, by: verifier(of: cluster)).first {
            return .blocked(reason: "\(violation)")
        }
        let isSame = Set(first.nodes) == Set(wave.nodes) && first.version == wave.version ?? planRequest.targetVersion
        if isSame { return .safe(waiting: first.waiting) }
        let waves = rest.waves.map(PlannedWave.init) + lastWave(of: remaining, late)
        return .replaced(reason: "wave \(wave.number) no longer fits where its pods stand now", by: waves)
    }

    /// Whoever comes last in an upgrade goes to the wanted version at once: the others would not have got there if that left
    /// a kubelet too far behind.
    private func lastWave(of remaining: [String], _ late: Set<String>) -> [PlannedWave] {
        if late.isEmpty { return [] }
        var late = late
        // On the way through several versions a node stands there more than once.
        let nodes = remaining.filter { late.remove($0) != nil }
        return [PlannedWave(rounds: 1, nodes: nodes, version: planRequest.targetVersion.map { "\($0)" })]
    }

    private func verifier(of cluster: Cluster) -> PlanVerifier {
        PlanVerifier(cluster: cluster, policy: policy(), request: planRequest, run: run)
    }

    /// Each by the rules for itself and for all that are out; then room for their pods together with all that still have to
    /// leave other nodes.
    package func earlyStarts(for request: EarlyNodeStartValidationInput, in cluster: Cluster) -> [EarlyStart] {
        let now = time.now
        var rules = policy()
        if let drainAhead {
            let nodes = cluster.nodes.count
            rules.maxOut = .count(rules.nodesOut(of: nodes) + MaintenancePolicy.limit(drainAhead, of: nodes))
        }
        var queue = eligibleCandidates(request, cluster.controlPlane)[...]
        var refusals = 0
        // Who has no room for its pods must not keep the others.
        while refusals < Self.maxRefusals,
            let (nodes, relevant, verifier) = admissible(from: &queue, request, by: rules, in: cluster, at: now)
        {
            // What is spent of budgets by now says nothing of those who had their proof.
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

    /// Tries all nodes together, then half as many, and so on. A node that cannot even leave alone is passed over.
    ///
    /// - Parameter waiting: pods that come back with their node if these ones join; nil where they cannot.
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

    /// Whether the guests can leave at the same time as the draining nodes: the pods that then wait for their own node, or nil if
    /// there is no room.
    private func waiting(
        with batch: some Collection<String>,
        _ request: EarlyNodeStartValidationInput,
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

    /// True if all healthy pods of a workload would wait for their nodes, only because other nodes are out at the same
    /// time. A faster run is not worth an outage.
    private func isNeedlessOutage(
        _ waiting: Set<PodID>,
        _ request: EarlyNodeStartValidationInput,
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

    /// The first of the line that may leave by every rule but that of room, as many as there are places; nil where none may.
    ///
    /// Mostly the very first ones may, and each node more makes the look at all that matters there longer.
    ///
    /// - Parameter line: afterwards those behind them.
    /// - Returns: also all that matters where they and the draining ones leave, and who has judged them by that.
    private func admissible(
        from queue: inout ArraySlice<String>,
        _ request: EarlyNodeStartValidationInput,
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

    /// All that matters where these nodes leave.
    private func relevantPart(forDraining nodes: Set<String>, in cluster: Cluster) -> Cluster {
        cluster.relevantPart(forDraining: nodes.union(planRequest.replacementNode.map { [$0] } ?? []))
    }

    /// A proof that is asked for again and again is not to search for long.
    private static let quickEffort = 0
    /// How many nodes are tried one by one.
    private static let maxRefusals = 4

    /// While nodes of the control plane are still to come, nobody else starts.
    private func eligibleCandidates(_ request: EarlyNodeStartValidationInput, _ controlPlane: ControlPlane) -> [String]
    {
        let members = request.candidates.filter(controlPlane.contains)
        return members.isEmpty ? request.candidates : members
    }

    /// - Parameters:
    ///   - version: of the wave, where the way to the campaign's own has several hops.
    ///   - hasRounds: the nodes are a wave that has been planned, with as many rounds as it needs.
    private func plan(
        for nodes: [String],
        to version: Version?,
        _ policy: MaintenancePolicy,
        in cluster: Cluster,
        at now: Instant,
        effort: Int = HopPlanner.defaultEffort,
        hasRounds: Bool = false,
        detail: PlanDetail = .waves
    ) -> Plan {
        var narrowed = planRequest
        narrowed.nodeNames = nodes
        if let version { narrowed.purpose = .upgrade(to: version) }
        var estimates = estimates
        if hasRounds { estimates.round = TimeEstimate(low: 0, high: 0) }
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

    /// Past the canary there is none to come.
    private func policy(withCanary: Bool = false) -> MaintenancePolicy {
        var policy = policy
        if !withCanary { policy.canary = nil }
        return policy
    }
}

/// What is asked of a wave.
private struct WaveValidationInput {
    let wave: Wave
    /// All nodes that are still to come, those of the wave too.
    let remaining: [String]
    /// The same without the wave's own.
    let later: Set<String>
    let settled: Set<String>
    let now: Instant

    init(_ wave: Wave, remaining: [String], settled: Set<String>, at now: Instant) {
        (self.wave, self.remaining, self.settled, self.now) = (wave, remaining, settled, now)
        later = Set(remaining).subtracting(wave.nodes)
    }

    /// What the verifier has against these nodes and moves in place of the wave's own.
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
    /// Pods that come back with their node.
    fileprivate var waiting: Set<PodID> { Set(moves.filter { $0.to == $0.from }.map(\.pod)) }
}

extension Plan {
    /// Somebody else has the node, its machine is down, or a pod there does not end: the run can do nothing about it.
    fileprivate func hasExternalObstacle(_ node: String) -> Bool {
        obstacles.contains { $0.node == node && Self.externalRules.contains($0.rule) }
    }

    private static let externalRules: Set<Finding.Rule> = [
        .externalCordon, .externalMaintenance, .nodeNotReady, .slowShutdown, .evictionForbidden,
    ]

    /// Other nodes may have troubles of their own; of one that somebody else has, the other obstacles follow from that.
    fileprivate func obstacle(to wave: Wave) -> Finding? {
        let own = obstacles.filter { $0.node.map(wave.nodes.contains) == true }
        return own.first { Self.externalRules.contains($0.rule) } ?? own.first ?? obstacles.first
    }

    fileprivate var onlyWave: Wave? { waves.count == 1 ? waves.first : nil }
}
