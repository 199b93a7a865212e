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
    private let campaign: PlanRequest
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
        campaign: PlanRequest,
        run: String,
        time: any WallClock,
        drainLimit: Duration = .seconds(1800),
        drainAhead: CountOrPercent? = nil
    ) {
        self.policy = policy
        self.campaign = campaign
        self.run = run
        self.time = time
        self.drainAhead = drainAhead
        // Whether pods can end in a shorter time was looked at when the plan was made.
        var estimates = DurationEstimates()
        estimates.drainLimit = max(estimates.drainLimit, drainLimit / .seconds(1))
        self.estimates = estimates
    }

    package func verdict(
        on wave: Wave,
        remaining: [String],
        settled: Set<String>,
        in cluster: Cluster
    ) -> WaveValidationResult {
        let question = WaveValidationInput(wave, remaining: remaining, settled: settled, at: time.now)
        if let fresh = witness(for: question, in: cluster) { return .holds(waiting: fresh.waiting) }
        return replanned(question, in: cluster)
    }

    package func quorumFault(without node: String, in cluster: Cluster) -> String? {
        guard cluster.controlPlane.contains(node) else { return nil }
        return verifier(of: surroundings(of: [node], in: cluster)).quorumFault(without: [node], at: time.now)
    }

    /// The wave as it can be carried out now; nil where its nodes cannot leave together.
    private func witness(for question: WaveValidationInput, in cluster: Cluster) -> Wave? {
        let wave = question.wave
        let nodes = Set(wave.nodes)
        let near = surroundings(of: nodes, in: cluster)
        let judge = verifier(of: near)
        // There is none at all where the rules that ask for no witness refuse the nodes.
        if !question.claims(on: wave, by: judge, hasWitness: false).isEmpty { return nil }
        // Any witness will do, so the first search is a short one.
        for effort in [Self.effort, HopPlanner.thorough] {
            let plan = plan(
                for: wave.nodes,
                to: wave.version,
                policy(),
                in: near,
                at: question.now,
                effort: effort,
                hasRounds: true
            )
            if let fresh = plan.onlyWave, Set(fresh.nodes) == nodes, question.claims(on: fresh, by: judge).isEmpty {
                return fresh
            }
        }
        return nil
    }

    /// All that remains, planned again: other waves, or why there are none.
    private func replanned(_ question: WaveValidationInput, in cluster: Cluster) -> WaveValidationResult {
        let (wave, remaining) = (question.wave, question.remaining)
        let present = remaining.filter { cluster.node($0) != nil }
        let rest = plan(
            for: present,
            to: nil,
            policy(withCanary: wave.isCanary),
            in: cluster,
            at: question.now,
            detail: .obstacles
        )
        // What somebody else does with one node must not hold the others up: it comes last.
        let late = Set(remaining).subtracting(rest.nodes)
        let isLeftOut = wave.nodes.allSatisfy {
            !late.contains($0) || rest.isInOtherHands($0) || cluster.node($0) == nil
        }
        guard let first = rest.waves.first, isLeftOut else {
            let obstacle = rest.obstacle(to: wave)
            return .refuted(reason: obstacle?.message ?? "its pods stand elsewhere than planned", fix: obstacle?.fix)
        }
        // The witness is what has changed, not the wave.
        if let claim = question.claims(on: first, by: verifier(of: cluster)).first {
            return .refuted(reason: "\(claim)")
        }
        let isSame = Set(first.nodes) == Set(wave.nodes) && first.version == wave.version ?? campaign.targetVersion
        if isSame { return .holds(waiting: first.waiting) }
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
        return [PlannedWave(rounds: 1, nodes: nodes, version: campaign.targetVersion.map { "\($0)" })]
    }

    private func verifier(of cluster: Cluster) -> PlanVerifier {
        PlanVerifier(cluster: cluster, policy: policy(), campaign: campaign, run: run)
    }

    /// Each by the rules for itself and for all that are out; then room for their pods together with all that still have to
    /// leave other nodes.
    package func guests(of request: EarlyNodeStartValidationInput, in cluster: Cluster) -> [EarlyStart] {
        let now = time.now
        var rules = policy()
        if let drainAhead {
            let nodes = cluster.nodes.count
            rules.maxOut = .count(rules.nodesOut(of: nodes) + MaintenancePolicy.limit(drainAhead, of: nodes))
        }
        var line = inOrder(request, cluster.controlPlane)[...]
        var refusals = 0
        // Who has no room for its pods must not keep the others.
        while refusals < Self.patience,
            let (nodes, near, verifier) = admissible(from: &line, request, by: rules, in: cluster, at: now)
        {
            // What is spent of budgets by now says nothing of those who had their proof.
            var unbound = rules
            unbound.defaultBudget = nil
            let (ground, judge) = (near.withoutBudgets, verifier.withoutBudgets)
            let guests = Self.first(of: nodes) { waiting(with: $0, request, unbound, in: ground, by: judge, at: now) }
            if !guests.isEmpty { return guests }
            refusals += nodes.count
        }
        return []
    }

    /// Tries all nodes together, then half as many, and so on. A node that cannot even leave alone is passed over.
    ///
    /// - Parameter waiting: pods that come back with their node if these ones join; nil where they cannot.
    private static func first(of nodes: [String], waiting: (ArraySlice<String>) -> Set<PodID>?) -> [EarlyStart] {
        var line = nodes[...]
        var size = line.count
        var refusals = 0
        while !line.isEmpty, refusals < patience {
            let guests = line.prefix(size)
            if let pods = waiting(guests) { return guests.map { EarlyStart(node: $0, waiting: pods) } }
            if size > 1 {
                size /= 2
            } else {
                line = line.dropFirst()
                refusals += 1
            }
        }
        return []
    }

    /// Whether the guests can leave at the same time as the draining nodes: the pods that then wait for their own node, or nil if
    /// there is no room.
    private func waiting(
        with guests: some Collection<String>,
        _ request: EarlyNodeStartValidationInput,
        _ rules: MaintenancePolicy,
        in ground: Cluster,
        by judge: PlanVerifier,
        at now: Instant
    ) -> Set<PodID>? {
        let nodes = Set(request.draining + guests)
        let plan = plan(
            for: request.draining + guests,
            to: request.version,
            rules,
            in: surroundings(of: nodes, in: ground),
            at: now,
            effort: Self.effort
        )
        guard let fresh = plan.onlyWave, Set(fresh.nodes) == nodes else { return nil }
        let claims = judge.refutation(
            of: fresh.nodes,
            rounds: fresh.rounds,
            placements: fresh.moves,
            settled: request.settled,
            wave: fresh.number,
            version: request.version,
            remaining: Set(request.remaining).subtracting(nodes),
            at: now
        )
        guard claims.isEmpty, !isNeedlessOutage(fresh.waiting, request, rules, in: ground, at: now) else { return nil }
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
        for var node in request.out.compactMap(cluster.node) {
            (node.unschedulable, node.cordonOwner, node.ready) = (false, nil, true)
            node.taints.removeAll { $0.key.hasPrefix("node.kubernetes.io/") }
            later.apply(.node(node))
        }
        return Dictionary(grouping: down) { $0.node ?? "" }.contains { node, pods in
            let alone = plan(for: [node], to: request.version, rules, in: later, at: now, effort: Self.effort)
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
        from line: inout ArraySlice<String>,
        _ request: EarlyNodeStartValidationInput,
        by rules: MaintenancePolicy,
        in cluster: Cluster,
        at now: Instant
    ) -> (nodes: [String], near: Cluster, verifier: PlanVerifier)? {
        let places = rules.nodesOut(of: cluster.nodes.count) - request.out.count
        var nodes: [String] = []
        var last: (near: Cluster, verifier: PlanVerifier)?
        var size = places
        while nodes.count < places, !line.isEmpty {
            let next = line.prefix(size)
            let near = surroundings(of: Set(request.draining + nodes + next), in: cluster)
            let verifier = PlanVerifier(cluster: near, policy: rules, campaign: campaign, run: run)
            nodes += verifier.admissible(
                among: Array(next),
                beside: request.out + nodes,
                draining: request.draining + nodes,
                version: request.version,
                at: now
            )
            last = (near, verifier)
            let end = nodes.count < places ? nil : nodes.last.flatMap(next.lastIndex).map { $0 + 1 }
            line = line[(end ?? next.endIndex)...]
            size = max(4, size * 2)
        }
        return nodes.isEmpty ? nil : last.map { (nodes, $0.near, $0.verifier) }
    }

    /// All that matters where these nodes leave.
    private func surroundings(of nodes: Set<String>, in cluster: Cluster) -> Cluster {
        cluster.surroundings(of: nodes.union(campaign.heir.map { [$0] } ?? []))
    }

    /// A proof that is asked for again and again is not to search for long.
    private static let effort = 0
    /// How many nodes are tried one by one.
    private static let patience = 4

    /// While nodes of the control plane are still to come, nobody else starts.
    private func inOrder(_ request: EarlyNodeStartValidationInput, _ controlPlane: ControlPlane) -> [String] {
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
        effort: Int = HopPlanner.thorough,
        hasRounds: Bool = false,
        detail: PlanDetail = .waves
    ) -> Plan {
        var narrowed = campaign
        narrowed.nodeNames = nodes
        if let version { narrowed.purpose = .upgrade(to: version) }
        var estimates = estimates
        if hasRounds { estimates.round = TimeEstimate(low: 0, high: 0) }
        var planner = Planner(
            cluster: cluster,
            policy: policy,
            campaign: narrowed,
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
    func claims(on fresh: Wave, by verifier: PlanVerifier, hasWitness: Bool = true) -> [PlanViolation] {
        verifier.refutation(
            of: fresh.nodes,
            rounds: hasWitness ? fresh.rounds : .max,
            placements: hasWitness ? fresh.moves : nil,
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
    fileprivate func isInOtherHands(_ node: String) -> Bool {
        obstacles.contains { $0.node == node && Self.othersDoing.contains($0.rule) }
    }

    private static let othersDoing: Set<Finding.Rule> = [
        .foreignCordon, .foreignWork, .nodeNotReady, .slowShutdown, .evictionForbidden,
    ]

    /// Other nodes may have troubles of their own; of one that somebody else has, the other obstacles follow from that.
    fileprivate func obstacle(to wave: Wave) -> Finding? {
        let own = obstacles.filter { $0.node.map(wave.nodes.contains) == true }
        return own.first { Self.othersDoing.contains($0.rule) } ?? own.first ?? obstacles.first
    }

    fileprivate var onlyWave: Wave? { waves.count == 1 ? waves.first : nil }
}
