import ClusterModel
import PlanModel

/// Simulates the drain of a single node. The state is unchanged afterwards.
extension WaveSearchState {
    /// Whether the node could be drained if the given scheduling rules, such as anti-affinity, were ignored.
    mutating func canDrain(_ node: Int, ignoring rules: SchedulingRuleOptionSet) -> Bool {
        let before = phase[node]
        setPhase(node, to: .pending)
        ignoredRules = rules
        let isFree = join(node, PlacementOptions(allowsExtraRounds: true))
        if isFree { cancelWave() }
        ignoredRules = []
        setPhase(node, to: before)
        return isFree
    }

    private mutating func setPhase(_ node: Int, to phase: DrainPhase) {
        if self.phase[node] == phase { return }
        settledCapacity.remove(node)
        pendingCapacity.remove(node)
        self.phase[node] = phase
        limitUsage[node] = phase == .pending ? countLimitUsage(podsOnNode[node]) : []
        updateCapacityIndex(node)
    }

    /// Returns the pods of `node` that fit on no other node. This includes pods that could wait for `node` to return.
    /// Pods without a controller are ignored.
    mutating func unschedulablePods(of node: Int, ignoring rules: SchedulingRuleOptionSet = []) -> [Int] {
        violatedRules(for: node, ignoring: rules).keys.sorted()
    }

    /// Finds the pods of `node` that fit nowhere else. For each, returns the scheduling rules that keep it off the best
    /// candidate node.
    mutating func violatedRules(
        for node: Int,
        ignoring rules: SchedulingRuleOptionSet = []
    ) -> [Int: SchedulingRuleOptionSet] {
        let before = (phase: phase[node], podsWaitingForNode: podsWaitingForNode)
        podsWaitingForNode = []
        setPhase(node, to: .pending)
        ignoredRules = rules
        markOutOfService(node)
        wave.rounds = rules.contains(.rounds) ? 1 : rounds(of: node)
        var log: [UndoEntry] = []
        let broken = placePods(of: node, &log)
        rollBack(log) { $0.putBack(node) }
        wave = WaveBeingBuilt()
        ignoredRules = []
        setPhase(node, to: before.phase)
        podsWaitingForNode = before.podsWaitingForNode
        return broken
    }

    private mutating func placePods(of node: Int, _ log: inout [UndoEntry]) -> [Int: SchedulingRuleOptionSet] {
        let pods = podsOnNode[node].filter {
            indexed.evictionResult[$0] != .notRecreated && !indexed.flags[$0].contains(.bare)
        }
        var left = pods.sorted { (indexed.size[$1], $0) < (indexed.size[$0], $1) }
        var count = Int.max
        while left.count < count {
            count = left.count
            var failed: [Int] = []
            for pod in left where place([pod], PlacementOptions(allowsExtraRounds: true), log: &log) != nil {
                failed.append(pod)
            }
            left = failed
        }
        var broken: [Int: SchedulingRuleOptionSet] = [:]
        for pod in left { broken[pod] = fewestViolations(for: pod) }
        // Now that the pods are placed, check the rules that depend on all placements together: topology spread and pod
        // affinity.
        while let odd = pods.first(where: { target[$0] >= 0 && !ignoredRules.contains(.spread) && !satisfiesSpread($0) }
        ) {
            unassign(odd)
            broken[odd] = .spread
        }
        if !ignoredRules.contains(.affinity), !satisfiesAffinity(pods) {
            for pod in pods where target[pod] >= 0 && !relations.ruleSet(of: pod).affinityCounters.isEmpty {
                broken[pod] = .affinity
            }
        }
        return broken
    }

    /// Finds the node where an unplaced pod violates the fewest scheduling rules, and returns those rules.
    private func fewestViolations(for pod: Int) -> SchedulingRuleOptionSet {
        let check = InterPodRuleCheck(
            pod,
            relations,
            mayBeFirst: wave.rounds == 1,
            defersSpread: false,
            relaxed: ignoredRules
        )
        let nodes = indexed.nodeFilters.nodes(for: pod).filter { phase[$0] == .settled || phase[$0] == .pending }
        let broken = nodes.map { node in
            let hasFreeCapacity =
                free.covers(indexed.requests, pod, at: node) && indexed.respectsReservations(pod, on: node, in: free)
            return check.violations(on: node, relations).union(hasFreeCapacity ? [] : .capacity)
        }
        return broken.min { ($0.count, $0.reportingPosition) < ($1.count, $1.reportingPosition) } ?? .nodeRequirements
    }

    /// Finds a pod that keeps `pod` out of the topology domain of `node`, for example by anti-affinity. Ignores pods on
    /// the drained node `leaving`.
    func conflictingPod(of pod: Int, near node: Int, leaving: Int) -> (pod: Int, node: Int)? {
        let rules = indexed.relations
        for counter in relations.ruleSet(of: pod).antiAffinityCounters {
            let countIndex = rules.countIndex(counter, node)
            if countIndex < 0 { continue }
            for other in nodeOfPod.indices where other != pod && nodeOfPod[other] >= 0 && nodeOfPod[other] != leaving {
                let isNear = rules.countIndex(counter, nodeOfPod[other]) == countIndex
                if isNear, relations.ruleSet(of: other).incrementedCounters.contains(counter) {
                    return (other, nodeOfPod[other])
                }
            }
        }
        return nil
    }
}
