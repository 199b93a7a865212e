import ClusterModel
import PlanModel
import Verifier

/// Tests whether a node could be drained in an earlier wave of a plan.
struct NodeFitsEarlierWaveCheck {
    private let plan: Plan
    private let index: Int
    private let nodeName: String
    private let plannedWave: Wave
    private let cluster: Cluster
    private let controlPlane: ControlPlane
    private var wave: Wave { plan.waves[index] }

    /// Prepares to test moving a node from `plannedWave` to the earlier wave at `index`.
    init(_ plan: Plan, at index: Int, adding nodeName: String, from plannedWave: Int, in cluster: Cluster) {
        self.plan = plan
        self.index = index
        self.nodeName = nodeName
        self.plannedWave = plan.waves[plannedWave]
        self.cluster = cluster
        controlPlane = cluster.controlPlane
    }

    func verdict(computesCost: Bool) -> NodeWaveAssignmentExplanation.WaveFeasibility {
        if let (rule, why) = quickRejection { return .forbidden(by: rule, why: why) }
        // Drop the pod moves to the added node, because a drained node cannot receive pods. Those pods get new targets
        // below.
        let keptMoves = wave.moves.filter { $0.to != nodeName }
        if let violation = firstViolation(moves: keptMoves, requiringAllMoves: false) {
            return forbidden(by: violation)
        }
        let displaced = wave.moves.filter { $0.to == nodeName }
        let (found, unschedulable) = PodPlacementSearch(cluster, leaving: nodes).findMoves(
            for: nodeName,
            displaced,
            keeping: keptMoves
        )
        var rejection = unschedulable.map {
            NodeWaveAssignmentExplanation.WaveFeasibility.forbidden(by: .capacity, why: $0)
        }
        var moves = keptMoves + found
        if rejection == nil, let violation = firstViolation(moves: moves) { rejection = forbidden(by: violation) }
        if let first = rejection {
            // With the added node, the planned pod moves fail. Choose new target nodes for all pods, and check again.
            guard let fresh = replannedMoves(), firstViolation(moves: fresh) == nil else { return first }
            moves = fresh
        }
        return .possible(computesCost ? cost(with: moves) : nil)
    }

    private var nodes: [String] { wave.nodes + [nodeName] }

    /// The plan request, with the version that this wave installs as its target.
    private var request: PlanRequest {
        var waveRequest = plan.request
        if let version = wave.version { waveRequest.purpose = .upgrade(to: version) }
        return waveRequest
    }

    /// Why the node cannot join the earlier wave. Uses only quick checks, which do not look at pods. Nil if these
    /// checks find no reason.
    private var quickRejection: (NodeWaveAssignmentExplanation.BlockingRule, String)? {
        if let version = wave.version, let wanted = plannedWave.version, version != wanted {
            return (
                .version, "that wave only upgrades nodes to \(version), and \(nodeName) is being upgraded to \(wanted)"
            )
        }
        let watched = plan.waves[..<index].filter(\.isCanary).flatMap(\.nodes).count
        if wave.isCanary, let canary = plan.policy.canary, watched + nodes.count > canary.nodes {
            return (
                .canary, "that wave is a canary wave, and the limit on canary nodes (\(canary.nodes)) would be exceeded"
            )
        }
        if let alone = controlPlaneRejection { return (.controlPlane, alone) }
        let limit = plan.policy.nodesOut(of: cluster.nodes.count)
        if nodes.count > limit {
            return (.maxOut, "already full (nodes: \(wave.nodes.count), limit: \(limit))")
        }
        return nil
    }

    /// Control-plane nodes leave one at a time, and some of them alone. Returns a message if the node would break that.
    private var controlPlaneRejection: String? {
        let member = wave.nodes.first(where: controlPlane.contains)
        let beside = plan.policy.controlPlaneBesideWorkers
        switch (controlPlane.contains(nodeName), member) {
        case (false, let member?) where beside.contains(member): return nil
        case (true, nil) where beside.contains(nodeName):
            return index == 0 || wave.isCanary
                ? "the playbook must run on workers before it runs on \(nodeName)" : nil
        case (true, let member?):
            return "control-plane nodes are maintained one at a time, and \(member) is in that wave"
        case (false, let member?): return "control-plane node \(member) is in that wave, and must be maintained alone"
        case (true, nil): return "\(nodeName) is a control-plane node and must be maintained alone"
        case (false, nil): return nil
        }
    }

    /// Verifies the earlier wave with the node added, and returns the first violation.
    private func firstViolation(moves: [PlannedPodMove], requiringAllMoves: Bool = true) -> PlanViolation? {
        var trial = plan
        trial.request = request
        trial.request.machines = []
        trial.policy.canary = nil
        trial.waves = [
            Wave(number: wave.number, rounds: wave.rounds, nodes: nodes, moves: moves, version: wave.version)
        ]
        return PlanVerifier(cluster: cluster, policy: trial.policy, request: request).violations(of: trial)
            .first { violation in
                switch violation {
                case .move(_, .missing, _): requiringAllMoves
                // These moves are not sorted, and their order cannot keep a node out of a wave.
                case .move(_, .leavesBeforeUser, _): false
                // The trial lacks the earlier waves, and `controlPlaneRejection` has looked at them.
                case .controlPlane(.withWorkers, _): false
                default: true
                }
            }
    }

    private func forbidden(by violation: PlanViolation) -> NodeWaveAssignmentExplanation.WaveFeasibility {
        .forbidden(by: violation.blockingRule, why: violation.text)
    }

    /// Plans the earlier wave again with the added node, and returns the new pod moves. Nil if the nodes no longer fit
    /// into a single wave.
    private func replannedMoves() -> [PlannedPodMove]? {
        let fresh = planned(nodes, in: cluster)
        return fresh.waves.count == 1 && Set(fresh.nodes) == Set(nodes) ? fresh.waves.first?.moves : nil
    }

    private func planned(_ names: [String], in cluster: Cluster) -> Plan {
        var narrowed = request
        narrowed.nodeNames = names
        var policy = plan.policy
        policy.canary = nil
        var planner = SinglePassWavePlanner(
            cluster: cluster,
            policy: policy,
            request: narrowed,
            createdAt: plan.createdAt
        )
        planner.detail = .waves
        return planner.plan()
    }

    /// How many more waves and evictions the plan would need with the node in the earlier wave. Counts only waves that
    /// install the same version.
    private func cost(with moves: [PlannedPodMove]) -> NodeWaveAssignmentExplanation.ExtraWavesAndEvictions {
        var state = PredictedClusterState(cluster, request: request)
        var together = wave
        together.nodes = nodes
        together.moves = moves
        state.apply(together)
        let stage = plan.waves[index...].filter { $0.version == wave.version }
        let remaining = stage.dropFirst().flatMap(\.nodes).filter { $0 != nodeName }
        let rest = remaining.isEmpty ? [] : planned(remaining, in: state.cluster).waves
        func sum(_ waves: some Sequence<Wave>, _ value: (Wave) -> Int) -> Int { waves.reduce(0) { $0 + value($1) } }
        return NodeWaveAssignmentExplanation.ExtraWavesAndEvictions(
            waves: 1 + rest.count - stage.count,
            rounds: wave.rounds + sum(rest, \.rounds) - sum(stage, \.rounds),
            evictions: moves.count + sum(rest) { $0.moves.count } - sum(stage) { $0.moves.count },
            nodesLeftOut: remaining.count - sum(rest) { $0.nodes.count }
        )
    }
}

extension PlanViolation {
    fileprivate var blockingRule: NodeWaveAssignmentExplanation.BlockingRule {
        switch self {
        case .wave(.severalZones, _): .zone
        case .wave(.tooManyNodes, _): .maxOut
        case .controlPlane: .controlPlane
        case .skew: .versionSkew
        case .budget, .rounds: .budget
        case .capacity, .target: .capacity
        default: .other
        }
    }
}
