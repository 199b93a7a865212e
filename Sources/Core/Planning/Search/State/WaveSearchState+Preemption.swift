import ClusterModel
import PlanModel

/// Simulates preemption: the scheduler deletes pods of lower priority so that an unschedulable pod fits.
extension WaveSearchState {
    struct Preemption {
        var node: Int
        /// The preempted pods, starting with those that the scheduler would most like to keep.
        var victims: [Int]
        /// The number of preempted pods that a PDB protects. The scheduler still deletes such pods if it has no other
        /// choice.
        var protectedCount: Int
        /// The highest priority among the preempted pods.
        var highestPriority: Int
    }

    /// The maximum number of nodes that are compared to predict where the scheduler preempts pods.
    private static let maxPreemptionCandidates = 16

    /// Predicts where the scheduler would preempt other pods to make room for `pod`. Nil if preemption would not help.
    ///
    /// - Parameter pod: An evicted pod of the current wave that fits on no other node.
    mutating func preemption(for pod: Int) -> Preemption? {
        let waiting = countLimitUsage(wave.pods.filter { target[$0] == nodeOfPod[$0] })
        let pendingPodsByLimit = Dictionary(uniqueKeysWithValues: waiting.map { ($0.limit, $0.evictions) })
        unassign(pod)
        defer { assign(nodeOfPod[pod], pod: pod) }
        var found: [Preemption] = []
        for node in indexed.nodeFilters.nodes(for: pod) where phase[node] == .settled || phase[node] == .pending {
            if let preemption = preemption(for: pod, on: node, pendingPodsByLimit) { found.append(preemption) }
            if found.count == Self.maxPreemptionCandidates { break }
        }
        return found.min {
            ($0.protectedCount, $0.highestPriority, $0.victims.count) < (
                $1.protectedCount, $1.highestPriority, $1.victims.count
            )
        }
    }

    private mutating func preemption(for pod: Int, on node: Int, _ pendingPodsByLimit: [Int: Int]) -> Preemption? {
        let pods = indexed.cluster.pods
        let lower = (podsOnNode[node] + incomingPods[node]).filter { pods[$0].priority < pods[pod].priority }
        if lower.isEmpty || !fits(pod, on: node, without: lower) { return nil }
        let ranked = lower.map { (isProtected($0, pendingPodsByLimit) ? 0 : 1, -pods[$0].priority, $0) }.sorted(by: <)
        var victims = ranked.map(\.2)
        for (_, _, other) in ranked {
            let rest = victims.filter { $0 != other }
            if fits(pod, on: node, without: rest) { victims = rest }
        }
        guard let rank = victims.map({ pods[$0].priority }).max() else { return nil }
        let protected = victims.count { isProtected($0, pendingPodsByLimit) }
        return Preemption(node: node, victims: victims, protectedCount: protected, highestPriority: rank)
    }

    /// Whether preempting the pod would violate a PDB.
    private func isProtected(_ pod: Int, _ pendingPodsByLimit: [Int: Int]) -> Bool {
        var isProtected = false
        ledger.forEachLimit(of: pod) { limit in
            let isSpent = ledger.allowed[limit] <= pendingPodsByLimit[limit, default: 0]
            if isSpent, !ledger.limits[limit].isDefault { isProtected = true }
        }
        return isProtected
    }

    /// Whether the pod would fit on the node if the pods in `others` were preempted.
    private mutating func fits(_ pod: Int, on node: Int, without others: [Int]) -> Bool {
        for column in 0..<free.width where indexed.requests[pod, column] > 0 {
            let available = others.reduce(free[node, column]) { $0 + indexed.requests[$1, column] }
            let reserve = indexed.reservedAmount(of: column, on: node, from: pod)
            if indexed.requests[pod, column] + reserve > available { return false }
        }
        if relations.hasNoRules(pod) { return true }
        for other in others { relations.countPod(other, on: node, by: -1) }
        defer { for other in others { relations.countPod(other, on: node, by: 1) } }
        return InterPodRuleCheck(pod, relations, mayBeFirst: true, defersSpread: false, relaxed: []).allows(
            node,
            relations
        )
    }
}
