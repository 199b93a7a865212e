import ClusterModel
import PlanModel

extension SchedulingRuleOptionSet {
    /// The finding to report for each broken scheduling rule, in reporting order. `.rounds` means a PDB deadlock.
    static let reportingOrder: [(rule: Finding.Rule, broken: SchedulingRuleOptionSet)] = [
        (.noCapacity, .capacity), (.podAntiAffinity, .antiAffinity), (.topologySpread, .spread),
        (.budgetDeadlock, .rounds),
        (.podAffinity, .affinity), (.hostPort, .ports), (.volume, .sharedVolume), (.pinnedPod, .nodeRequirements),
    ]

    private static let all = reportingOrder.reduce(into: SchedulingRuleOptionSet()) { $0.formUnion($1.broken) }

    var count: Int { rawValue.nonzeroBitCount }

    /// The earliest position in `reportingOrder` of any rule in this set.
    var reportingPosition: Int { Self.reportingOrder.firstIndex { contains($0.broken) } ?? Self.reportingOrder.count }

    /// Finds a small set of scheduling rules that keeps pods from being placed. Nil if ignoring all rules does not
    /// help.
    static func blockingRules(
        canPlaceIgnoring isPossible: (SchedulingRuleOptionSet) -> Bool
    ) -> SchedulingRuleOptionSet? {
        if let one = reportingOrder.first(where: { isPossible($0.broken) }) { return one.broken }
        guard isPossible(all) else { return nil }
        return reportingOrder.reversed().reduce(all) { left, rule in
            let fewer = left.subtracting(rule.broken)
            return isPossible(fewer) ? fewer : left
        }
    }
}

/// Explains why pods of one node fit on no other node. Uses the simulated cluster at one moment of the plan, such as
/// after the last wave.
struct UnschedulableDiagnosis {
    private let context: PreflightContext
    private let indexed: IndexedCluster
    private let node: Int
    private let state: WaveSearchState
    private(set) var found: [(pod: Int, reason: UnschedulableReason)] = []

    /// Finds, for each pod, the reason why it fits on no other node.
    ///
    /// - Parameter pods: The pods that are unschedulable when this node is drained alone.
    init(_ context: PreflightContext, _ node: Int, _ pods: [Int], in state: inout WaveSearchState) {
        self.context = context
        self.node = node
        indexed = context.indexed
        let broken = pods.isEmpty ? [:] : state.violatedRules(for: node)
        let isOfBudgets = broken.values.contains { $0.contains(.affinity) }
        let unschedulableIgnoringRounds = isOfBudgets ? Set(state.unschedulablePods(of: node, ignoring: .rounds)) : []
        self.state = state
        for pod in pods {
            if let permanent = context.permanentReason(for: pod, on: node) {
                found.append((pod, permanent))
                continue
            }
            var rules = broken[pod] ?? .capacity
            // Report the PDBs as the cause, not the affinity. The pod would fit if the PDBs let all pods move at once.
            if rules.contains(.affinity), !unschedulableIgnoringRounds.contains(pod) { rules = .rounds }
            for (rule, own) in SchedulingRuleOptionSet.reportingOrder where rules.contains(own) {
                found += reasons(of: pod, rule).map { (pod, $0) }
            }
        }
    }

    /// Explains how one rule blocks the pod. Empty if the rule plays no part.
    func reasons(of pod: Int, _ rule: Finding.Rule) -> [UnschedulableReason] {
        if rule == .pinnedPod { return context.permanentReason(for: pod, on: node).map { [$0] } ?? [] }
        let sharesVolume = !state.relations.ruleSet(of: pod).sharedVolumeCounters.isEmpty
        if rule == .budgetDeadlock, !sharesVolume, !mayEvictReplicasTogether(with: pod) {
            return reasons(of: pod, .podAffinity)
        }
        let (why, fix): (LocalizableMessage, LocalizableMessage) =
            switch rule {
            case .noCapacity: explainCapacity(pod)
            case .podAntiAffinity: explainAntiAffinity(pod)
            case .topologySpread: explainSpread(pod)
            case .podAffinity:
                (
                    """
                    cannot move in any drain order, because its required pod affinity would match no pod on another \
                    node
                    """,
                    "run matching pods on other nodes, or make the affinity preferred instead of required"
                )
            case .hostPort:
                (
                    "binds host \(ports(of: pod)), which is in use on every other eligible node",
                    "add a node, or free the port on an existing node"
                )
            case .volume:
                (
                    "shares a ReadWriteOnce volume with pods that stay on another node",
                    "use the volume from only one pod, or make it ReadWriteMany"
                )
            case _ where sharesVolume:
                (
                    "shares a ReadWriteOnce volume with other pods on its node, but disruption budgets allow only one "
                        + "eviction at a time, so the drain would deadlock",
                    "allow all of these pods to be evicted at once, or scale them down to one during maintenance"
                )
            default:
                (
                    "must move together with the pods it depends on, but their disruption budgets allow only one eviction at a time",
                    "relax the disruption budgets of these pods so that they can all be evicted at once"
                )
            }
        return [UnschedulableReason(rule: rule, why: why, fix: fix)]
    }

    /// False if even the loosest PDB would not help, because the last healthy replica or a quorum must stay.
    private func mayEvictReplicasTogether(with index: Int) -> Bool {
        let pod = indexed.pod(index)
        guard let workload = pod.workload else { return true }
        let here = state.podsOnNode[node].count { indexed.pod($0).workload == workload }
        let healthy = context.countHealthyPods()[workload] ?? 0
        return here <= context.cluster.maxConcurrentEvictions(allowedByPDB: here, healthy: healthy, workloadOf: pod)
    }

    private func ports(of pod: Int) -> String {
        let ports = indexed.pod(pod).hostPorts.map { "\($0.protocol) \($0.port)" }
        return "port \(ports.joined(separator: ", "))"
    }

    private func explainCapacity(_ pod: Int) -> (LocalizableMessage, LocalizableMessage) {
        let others = candidateNodes(of: pod)
        let lack = ResourceShortfall.smallest(for: pod, on: others, indexed) { node, resource in
            state.free[node, resource] - indexed.reservedAmount(of: resource, on: node, from: pod)
        }
        let count = state.podsOnNode[node].count - 1
        let why: LocalizableMessage =
            lack.map { ": \($0.text(indexed))\(reservationText(of: $0, from: pod))" }
            ?? " along with the \(count, "other \(context.wording.pod)") from \(context.nodeName(node))"
            + (totalShortageText(on: others) ?? ", although it would fit on its own")
        return (
            "cannot move in any drain order, because it does not fit on the other nodes\(why)",
            autoscalerFix ?? "add a node or free up capacity, then plan again"
        )
    }

    private var autoscalerFix: LocalizableMessage? {
        indexed.node(node).managers.first(where: \.addsNodesOnDemand).map {
            "\($0.name) scales up only for Pending pods, so create a placeholder pod large enough to need a new node, then plan again once that node is Ready"
        }
    }

    /// The scheduler reserves capacity for each Pending pod with a `nominatedNodeName`. This text lists such pods, if
    /// they take capacity that `pod` needs.
    private func reservationText(of lack: ResourceShortfall, from pod: Int) -> LocalizableMessage {
        guard indexed.reservedAmount(of: lack.resource, on: lack.node, from: pod) > 0 else { return "" }
        let nominatedPods = indexed.initial.nominatedPods[lack.node, default: []].map(indexed.pod)
        let names = nominatedPods.filter { $0.priority >= indexed.pod(pod).priority }.map { "\($0.id)" }
        return " because capacity there is reserved for \(names.joined(separator: ", "))"
    }

    /// Describes a resource shortage in total: this node's pods request more than all other nodes together have free.
    private func totalShortageText(on others: [Int]) -> LocalizableMessage? {
        for resource in indexed.resources.indices {
            let wanted = state.podsOnNode[node].reduce(0) { $0 + indexed.requests[$1, resource] }
            let free = others.reduce(0) { $0 + max(0, state.free[$1, resource]) }
            if wanted <= free { continue }
            let name = indexed.resources[resource]
            return
                "; in total they request \(ResourceQuantityFormatter.text(wanted, of: name)), but only "
                + "\(ResourceQuantityFormatter.text(free, of: name)) would be free\(indexed.attachLimitText(of: resource, on: others) ?? "")"
        }
        return nil
    }

    /// Returns the nodes where the pod may run, except `node`. If there are none, returns all schedulable nodes except
    /// `node`.
    private func candidateNodes(of pod: Int) -> [Int] {
        let others = indexed.nodeFilters.nodes(for: pod).filter { $0 != node }
        return others.isEmpty
            ? indexed.isSchedulable.indices.filter { $0 != node && indexed.isSchedulable[$0] } : others
    }

    private func explainAntiAffinity(_ pod: Int) -> (LocalizableMessage, LocalizableMessage) {
        var trial = state
        trial.markOutOfService(node)
        let others = candidateNodes(of: pod)
        let avoids = state.relations.ruleSet(of: pod).antiAffinityCounters
        let taken = others.filter { other in avoids.contains { trial.relations.count($0, at: other) > 0 } }
        let example = taken.lazy.compactMap { state.conflictingPod(of: pod, near: $0, leaving: node) }.first
        let which: LocalizableMessage =
            example.map { " (for example, \(indexed.pod($0.pod).id) on \(context.nodeName($0.node)))" } ?? ""
        return (
            "cannot run alongside certain \(context.wording.pod)s, and these occupy \(taken.count) of the "
                + "\(others.count, "other node") it could otherwise use\(which)",
            "add an eligible node"
                + (context.canScaleDown(workloadOf: pod)
                    ? ", or scale the workload down by one \(context.wording.pod)" : "")
                + context.wording.antiAffinityFix
        )
    }

    private func explainSpread(_ pod: Int) -> (LocalizableMessage, LocalizableMessage) {
        let spread = indexed.pod(pod).topologySpread.first
        let lost = spread.flatMap { notReadyNodeInUnavailableDomain(of: $0.topologyKey) }
        let rule: LocalizableMessage =
            spread.map { "maxSkew \($0.maxSkew) on \($0.topologyKey)" } ?? "its topology spread constraint"
        return (
            "fits on \(candidateNodes(of: pod).count, "other node"), but every placement would violate \(rule)"
                + (lost.map { ", because \($0) is unavailable and still counts as an empty topology domain" } ?? ""),
            (lost.map { "repair \($0) (or delete its Node object if it is gone); alternatively, " } ?? "")
                + "raise maxSkew, or use ScheduleAnyway during maintenance"
        )
    }

    /// Finds a NotReady node whose topology domain has no Ready node. A spread constraint still counts that domain,
    /// although no pod can start in it.
    private func notReadyNodeInUnavailableDomain(of key: String) -> String? {
        let nodes = indexed.cluster.nodes
        let alive = Set(nodes.filter(\.ready).compactMap { $0.labels[key] })
        return nodes.first { node in !node.ready && node.labels[key].map { !alive.contains($0) } ?? false }?.name
    }
}
