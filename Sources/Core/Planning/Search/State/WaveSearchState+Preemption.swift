import ClusterModel

/// Simulates preemption: the scheduler deletes pods of lower priority so that an unschedulable pod fits.
extension WaveSearchState {
    struct Preemption {
        var node: Int
        /// The preempted pods, starting with those that the scheduler would most like to keep.
        var victims: [Int]
        /// The number of preempted pods that a PDB protects. The scheduler still deletes such pods if it has no other
        /// choice.
        var protected: Int
        /// The highest priority among the preempted pods.
        var highestPriority: Int
    }

    /// The scheduler chooses one node for a preemption. To predict that choice, the simulation compares at most this
    /// many nodes.
    private static let maxPreemptionCandidates = 16

    /// Predicts on which node the scheduler would preempt pods to place `pod`, and which pods. Nil if preemption would
    /// not help.
    ///
    /// - Parameter pod: A pod of the current wave that is planned to stay Pending until its own node is back.
    mutating func preemption(for pod: Int) -> Preemption? {
        let waiting = countLimitUsage(wave.pods.filter { target[$0] == nodeOfPod[$0] })
        let away = Dictionary(uniqueKeysWithValues: waiting.map { ($0.limit, $0.evictions) })
        unassign(pod)
        defer { assign(nodeOfPod[pod], pod: pod) }
        var found: [Preemption] = []
        for node in indexed.nodeFilters.nodes(for: pod) where phase[node] == .settled || phase[node] == .pending {
            if let preemption = preemption(for: pod, on: node, away) { found.append(preemption) }
            if found.count == Self.maxPreemptionCandidates { break }
        }
        return found.min {
            ($0.protected, $0.highestPriority, $0.victims.count) < ($1.protected, $1.highestPriority, $1.victims.count)
        }
    }

    private mutating func preemption(for pod: Int, on node: Int, _ away: [Int: Int]) -> Preemption? {
        let pods = indexed.cluster.pods
        let lower = (podsOnNode[node] + incomingPods[node]).filter { pods[$0].priority < pods[pod].priority }
        if lower.isEmpty || !fits(pod, on: node, without: lower) { return nil }
        let ranked = lower.map { (isProtected($0, away) ? 0 : 1, -pods[$0].priority, $0) }.sorted(by: <)
        var victims = ranked.map(\.2)
        for (_, _, other) in ranked {
            let rest = victims.filter { $0 != other }
            if fits(pod, on: node, without: rest) { victims = rest }
        }
        guard let rank = victims.map({ pods[$0].priority }).max() else { return nil }
        let protected = victims.count { isProtected($0, away) }
        return Preemption(node: node, victims: victims, protected: protected, highestPriority: rank)
    }

    /// Whether preempting the pod would violate a PDB, because the PDB allows no further disruption.
    ///
    /// - Parameter away: For each disruption limit, such as a PDB: how many of its pods stay Pending until their own
    ///   node is back.
    private func isProtected(_ pod: Int, _ away: [Int: Int]) -> Bool {
        var isProtected = false
        ledger.forEachLimit(of: pod) { limit in
            let isSpent = ledger.allowed[limit] <= away[limit, default: 0]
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
        return InterPodRuleCheck(pod, relations, mayBeFirst: true, loose: false, relaxed: []).allows(node, relations)
    }
}
