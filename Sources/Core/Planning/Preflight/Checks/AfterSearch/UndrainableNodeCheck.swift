import ClusterModel
import PlanModel

/// Explains why the search could not plan a node. Also finds more problems on nodes that an earlier check has blocked.
struct UndrainableNodeCheck: PreflightCheck {
    let context: PreflightContext
    let search: WaveSearchOutcome
    let earlier: PreflightReport

    private typealias ReasonNotToWait = (why: LocalizableMessage, fix: LocalizableMessage?)

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        // The simulated cluster before the first wave and after the last wave. The code below simulates more drains on
        // these copies. Each drain sees the results of the earlier ones.
        var (start, end) = (search.start, search.end)
        let failedNodes = search.draft.unplanned.sorted()
        for node in failedNodes { result.obstacles += explainFailure(of: node, in: &end) }
        if search.draft.areWorkersBlocked { result.block(search.untriedNodes, waitingFor: failedNodes, in: context) }

        let searched = Set(search.draft.waves.flatMap(\.nodes) + failedNodes)
        var explainedPods = earlier.unschedulablePods.union(result.obstacles.compactMap(\.unschedulablePod))
        for node in earlier.nodes where !searched.contains(node) {
            let obstacles = unreportedPods(on: node, except: explainedPods, &start, &end)
            explainedPods.formUnion(obstacles.compactMap(\.unschedulablePod))
            result.obstacles += obstacles
        }

        // Find out which nodes are still blocked. Merging removes the blocks that the user has accepted, so merge into
        // a copy of the report.
        var report = earlier
        report.merge(result, in: context)
        let rules = obstacleRulesByNode(in: report.findings)
        for node in report.nodes where report.blockedNodes.contains(node) {
            result.obstacles += unreportedRules(on: node, reported: rules[nodeName(node), default: []], &start, &end)
        }
        return result
    }

    private func obstacleRulesByNode(in findings: [Finding]) -> [String: [Finding.Rule]] {
        findings.indices.reduce(into: [:]) { rules, index in
            guard findings[index].severity == .obstacle, let node = findings[index].node else { return }
            rules[node, default: []].append(findings[index].rule)
        }
    }

    /// Finds further scheduling rules that block the node, so the user sees all problems at once. This works only if
    /// all reported problems are scheduling rules; otherwise the result is empty.
    private func unreportedRules(
        on node: Int,
        reported rules: [Finding.Rule],
        _ start: inout WaveSearchState,
        _ end: inout WaveSearchState
    ) -> [DrainObstacle] {
        var ignored: SchedulingRuleOptionSet = []
        for rule in rules {
            let matching = SchedulingRuleOptionSet.reportingOrder.filter { $0.rule == rule }.map(\.broken)
            if matching.isEmpty { return [] }
            ignored = matching.reduce(ignored) { $0.union($1) }
            if rule == .volume { ignored.insert(.nodeRequirements) }
        }
        if ignored.isEmpty || start.canDrain(node, ignoring: ignored) || end.canDrain(node, ignoring: ignored) {
            return []
        }
        let remaining = SchedulingRuleOptionSet.blockingRules { end.canDrain(node, ignoring: $0.union(ignored)) } ?? []
        return obstacles(for: remaining.subtracting(ignored), on: node, in: &end)
    }

    /// Reports the pods that fit on no other node, except `explainedPods`. The problem must exist both before the first
    /// wave and after the last wave.
    private func unreportedPods(
        on node: Int,
        except explainedPods: Set<Int>,
        _ start: inout WaveSearchState,
        _ end: inout WaveSearchState
    ) -> [DrainObstacle] {
        let unschedulable = start.unschedulablePods(of: node)
        let atStart = blockingPods(among: unschedulable, of: node, in: &start).filter { !explainedPods.contains($0) }
        if atStart.isEmpty { return [] }
        let atEnd = Set(end.unschedulablePods(of: node))
        return obstacles(forPods: atStart.filter(atEnd.contains), on: node, in: &end)
    }

    /// Returns the unschedulable pods that block the drain. Some pods may stay Pending until their node is back. They
    /// normally do not block, and are recorded in `state`.
    private func blockingPods(among unschedulable: [Int], of node: Int, in state: inout WaveSearchState) -> [Int] {
        let mayFitLater = state.podsLackingOnlyCapacity(among: unschedulable, of: node)
        let cannotReturn = podsThatCannotReturn(among: unschedulable, to: node, in: state)
        let waiting = Set(
            unschedulable.filter {
                !mayFitLater.contains($0) && context.mayWaitForNode($0, for: node) && !cannotReturn.contains($0)
            }
        )
        state.podsWaitingForNode.formUnion(waiting)
        let blocking = unschedulable.filter {
            !waiting.contains($0) || reasonNotToWait($0, for: node, in: state) != nil
        }
        // A pod can stay Pending without blocking the drain, if it is its PDB's last eviction. Simulate the drain to
        // find out.
        let canDrain = !blocking.isEmpty && waiting.isSuperset(of: blocking) && state.canDrain(node, ignoring: [])
        return canDrain ? [] : blocking
    }

    /// Explains why the node cannot be drained: which pods fit nowhere else, or which scheduling rules they would break
    /// together.
    private func explainFailure(of node: Int, in end: inout WaveSearchState) -> [DrainObstacle] {
        if let deadlock = waiverDeadlock(on: node, end) { return [deadlock] }
        let unschedulable = end.unschedulablePods(of: node)
        if unschedulable.isEmpty {
            let rules = SchedulingRuleOptionSet.blockingRules { end.canDrain(node, ignoring: $0) } ?? .capacity
            return obstacles(for: rules, on: node, searchFailed: true, in: &end)
        }
        let blocking = blockingPods(among: unschedulable, of: node, in: &end)
        // If `blocking` is empty, the pods block the drain only together, so report all of them.
        return obstacles(forPods: blocking.isEmpty ? unschedulable : blocking, on: node, in: &end)
    }

    /// Creates a blocking finding for each stuck pod. Such a pod fits on no other node, and cannot stay Pending until
    /// its node is back.
    private func obstacles(forPods pods: [Int], on node: Int, in state: inout WaveSearchState) -> [DrainObstacle] {
        let cannotReturn = podsThatCannotReturn(among: pods, to: node, in: state)
        return UnschedulableDiagnosis(context, node, pods, in: &state).found.map { pod, reason in
            var reason = reason
            if let noWait = reasonNotToWait(pod, for: node, in: state) {
                reason.add(noWait, waitingFor: nodeName(node))
            } else if cannotReturn.contains(pod) {
                let rule: LocalizableMessage =
                    state.relations.ruleSet(of: pod).affinityCounters.isEmpty
                    ? "topology spread" : "pod affinity"
                let why: LocalizableMessage =
                    ", because its \(rule) rules would keep it off that node"
                reason.add((why, nil), waitingFor: nodeName(node))
            }
            return context.obstacle(
                forUnschedulable: pod,
                on: node,
                reason,
                searchFailed: true,
                mayReturn: !cannotReturn.contains(pod)
            )
        }
    }

    /// Returns the pods that could not be scheduled on their own node again, because of pod affinity or topology
    /// spread. Assumes that all `pods` have been evicted.
    private func podsThatCannotReturn(among pods: [Int], to node: Int, in state: WaveSearchState) -> Set<Int> {
        let relations = state.relations
        let rules = relations.rulesAgainstReturn(of: pods.map { ($0, node) })
        if rules.isEmpty { return [] }
        return Set(
            pods.filter { pod in
                rules.contains(.spread) && !relations.satisfiesSpread(pod, on: node)
                    || rules.contains(.affinity) && !relations.ruleSet(of: pod).affinityCounters.isEmpty
            }
        )
    }

    /// Detects a deadlock on the node. The user lets one pod stay Pending, but that pod uses up a disruption limit,
    /// such as a PDB. The node's other pods then cannot be evicted.
    private func waiverDeadlock(on node: Int, _ end: WaveSearchState) -> DrainObstacle? {
        let pods = end.podsOnNode[node]
        let waiting = pods.filter { context.indexed.evictionResult[$0] == .mayWaitForNode }
        guard
            let (pod, limit) = waiting.lazy.compactMap({ pod in
                end.exceededLimit(by: pod, among: pods).map { (pod, $0) }
            }).first
        else { return nil }
        let (id, budgetName, allowed) = (
            context.indexed.pod(pod).id, context.ledger.limits[limit].name, context.ledger.allowed[limit]
        )
        return DrainObstacle(
            node: node,
            rule: .budgetDeadlock,
            pod: id,
            subjects: [],
            message:
                "a waiver lets \(id) stay Pending until \(nodeName(node)) is back, which uses up the disruption "
                + "budget for \(budgetName) (at most \(allowed) unavailable) and blocks the eviction of that "
                + "budget's other pods from \(nodeName(node))",
            fix:
                "relax the disruption budget for \(budgetName) to allow all of its pods on \(nodeName(node)) to be down, or scale them down during maintenance"
        )
    }

    /// Explains why the pod cannot stay Pending until its own node is back. The returned `why` follows the node's name,
    /// as in `node-1, which stays cordoned`.
    private func reasonNotToWait(_ pod: Int, for node: Int, in end: WaveSearchState) -> ReasonNotToWait? {
        guard context.mayWaitForNode(pod, for: node) else { return context.reasonNotToReturn(pod, to: node) }
        var reason: ReasonNotToWait?
        context.ledger.forEachLimit(of: pod) { limit in
            let podsDown = end.countLimitUsage(end.podsOnNode[node]).first { $0.limit == limit }?.evictions ?? 0
            let (budget, allowed) = (context.ledger.limits[limit], context.ledger.allowedOnNode(limit))
            // The limit might allow no eviction right now. Another check reports that problem, so assume here that the
            // user fixes it.
            let maxDown = allowed > 0 ? allowed : max(1, budget.expected - budget.desired)
            if podsDown <= maxDown || budget.toleratesNodeOutage { return }
            if case .component(let program)? = budget.operatorBlocker {
                reason = (
                    why: """
                    , because only its operator can allow \(podsDown) replicas to be down at once, and \
                    \(program.reason)
                    """,
                    fix: program.fix
                )
                return
            }
            let owner: LocalizableMessage =
                budget.isDefault ? "Evenkeel's default budget for \(budget.name)" : "\(budget.name)"
            reason = (
                why:
                    ", because \(owner) allows only \(allowed) unavailable at a time and \(podsDown) pods would be down",
                fix: context.fixToAllow(podsDown: podsDown, under: budget, context.indexed.pod(pod).workload)
            )
        }
        return reason
    }

    /// Returns a blocking finding for each scheduling rule in `rules`. These rules let each pod move alone, but not all
    /// pods of the node together.
    private func obstacles(
        for rules: SchedulingRuleOptionSet,
        on node: Int,
        searchFailed: Bool = false,
        in end: inout WaveSearchState
    ) -> [DrainObstacle] {
        var obstacles: [DrainObstacle] = []
        for (rule, placementRule) in SchedulingRuleOptionSet.reportingOrder where rules.contains(placementRule) {
            guard let pod = examplePod(for: rule, on: node, in: end) else { continue }
            for reason in UnschedulableDiagnosis(context, node, [], in: &end).reasons(of: pod, rule) {
                obstacles.append(context.obstacle(forUnschedulable: pod, on: node, reason, searchFailed: searchFailed))
            }
        }
        return obstacles
    }

    /// Picks the pod to name in a finding about `rule`. The user might already have accepted the finding for some pods.
    /// Those come last, because accepting it again would not help.
    private func examplePod(for rule: Finding.Rule, on node: Int, in end: WaveSearchState) -> Int? {
        let all = end.podsOnNode[node]
        let pods =
            all.filter { context.indexed.evictionResult[$0] != .mayWaitForNode }
            + all.filter { context.indexed.evictionResult[$0] == .mayWaitForNode }
        return pods.first { pod in
            let kind = end.relations.ruleSet(of: pod)
            return switch rule {
            case .topologySpread: !kind.spreads.isEmpty
            case .podAntiAffinity: !kind.antiAffinityCounters.isEmpty
            case .hostPort: !kind.hostPortCounters.isEmpty
            default: !kind.affinityCounters.isEmpty || !kind.sharedVolumeCounters.isEmpty
            }
        } ?? pods.first
    }
}
