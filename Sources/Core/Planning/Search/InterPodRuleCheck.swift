/// A set of scheduling rules: either the rules that a pod violates on a node, or the rules to ignore.
struct SchedulingRuleOptionSet: OptionSet, Hashable {
    let rawValue: Int
    static let antiAffinity = Self(rawValue: 1)
    static let ports = Self(rawValue: 2)
    static let affinity = Self(rawValue: 4)
    static let spread = Self(rawValue: 8)
    /// The rule that pods which share a `ReadWriteOnce` volume must be on the same node.
    static let sharedVolume = Self(rawValue: 16)
    static let capacity = Self(rawValue: 32)
    /// PDBs force the pods to move in batches, not all at once.
    static let rounds = Self(rawValue: 64)
    /// The pod's node selector and similar requirements. If they tie the pod to its current node, the search may ignore
    /// them.
    static let nodeRequirements = Self(rawValue: 128)
}

/// Checks whether one pod satisfies the inter-pod rules, such as affinity and topology spread, on a node. One instance
/// is reused for all candidate nodes of the pod.
struct InterPodRuleCheck {
    private let rules: InterPodRules.RulesForPodGroup
    private let relaxed: SchedulingRuleOptionSet
    /// For each topology spread constraint of the pod: the lowest number of matching pods in any domain.
    private let minCounts: [Int32]
    /// True if the pod matches its own affinity, and no other pod matches yet. The scheduler lets such a first pod
    /// start.
    private let mayStartWithoutMatch: Bool
    /// The pod's old node, if the pods that match its affinity are still there, waiting for their eviction. Otherwise
    /// nil.
    private let origin: Int?

    /// Prepares to check `pod` on its candidate nodes.
    ///
    /// - Parameters:
    ///   - mayBeFirst: If true, the pod may start as the first of its affinity group, without a matching pod.
    ///   - defersSpread: If true, topology spread is checked later, when the wave is complete.
    init(
        _ pod: Int,
        _ counts: MatchingPodsPerTopologyDomain,
        mayBeFirst: Bool,
        defersSpread: Bool,
        relaxed: SchedulingRuleOptionSet,
        origin: Int? = nil
    ) {
        self.origin = origin
        rules = counts.ruleSet(of: pod)
        self.relaxed = defersSpread ? relaxed.union(.spread) : relaxed
        minCounts = self.relaxed.contains(.spread) ? [] : rules.spreads.map { counts.minCount($0) }
        mayStartWithoutMatch = mayBeFirst && counts.mayBeFirst(pod)
    }

    func allows(_ node: Int, _ counts: MatchingPodsPerTopologyDomain) -> Bool {
        violations(on: node, counts, limit: 1).isEmpty
    }

    /// The rules that the pod would violate on the node. With `limit: 1`, returns after the first violation.
    func violations(on node: Int, _ counts: MatchingPodsPerTopologyDomain, limit: Int = .max) -> SchedulingRuleOptionSet
    {
        var broken: SchedulingRuleOptionSet = []
        if !relaxed.contains(.antiAffinity),
            rules.antiAffinityCounters.contains(where: { counts.count($0, at: node) > 0 })
        {
            broken.insert(.antiAffinity)
            if limit == 1 { return broken }
        }
        if !relaxed.contains(.ports), rules.hostPortCounters.contains(where: { counts.count($0, at: node) > 0 }) {
            broken.insert(.ports)
            if limit == 1 { return broken }
        }
        if !relaxed.contains(.sharedVolume),
            rules.sharedVolumeCounters.contains(where: { counts.totals[$0] != counts.count($0, at: node) })
        {
            broken.insert(.sharedVolume)
            if limit == 1 { return broken }
        }
        if !relaxed.contains(.affinity), !rules.affinityCounters.allSatisfy({ isMet($0, on: node, counts) }) {
            broken.insert(.affinity)
            if limit == 1 { return broken }
        }
        if !relaxed.contains(.spread), !satisfiesSpread(node, counts) { broken.insert(.spread) }
        return broken
    }

    private func isMet(_ need: Int, on node: Int, _ counts: MatchingPodsPerTopologyDomain) -> Bool {
        if !counts.hasDomain(need, node) { return false }
        return mayStartWithoutMatch || counts.count(need, at: node) > 0
            || origin.map { counts.sharesDomain(need, node, $0) } ?? false
    }

    private func satisfiesSpread(_ node: Int, _ counts: MatchingPodsPerTopologyDomain) -> Bool {
        for (spread, minCount) in zip(rules.spreads, minCounts) {
            if !counts.hasDomain(spread.counter, node) { return false }
            let count = counts.count(spread.counter, at: node) + (spread.matchesSelf ? 1 : 0)
            if count - minCount > Int32(spread.maxSkew) { return false }
        }
        return true
    }
}
