import PlanModel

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
    /// One rule of the pod, as the numbers of matching pods that the topology domain of a node may have.
    private struct Condition {
        var rule: SchedulingRuleOptionSet
        var layout: InterPodRules.CounterLayout
        var minCount = Int32.min
        var maxCount = Int32.max
        var allowsNodeWithoutDomain = false
        /// The index of a topology domain in which the number of pods does not matter. -1 if there is none.
        var exemptDomain: Int32 = -1

        @inline(__always)
        func isMet(on node: Int, _ domainOfNode: [Int32], _ counts: PagedCounts) -> Bool {
            let domain = domainOfNode[layout.row &+ node]
            if domain < 0 { return allowsNodeWithoutDomain }
            let count = counts[layout.offset &+ Int(domain)]
            return count >= minCount && count <= maxCount || domain == exemptDomain
        }
    }

    private var conditions: [Condition] = []

    /// A check that allows every node.
    init() {}

    /// Prepares to check `pod` on its candidate nodes. The check is valid until `counts` changes.
    ///
    /// - Parameters:
    ///   - mayBeFirst: If true, the pod may start as the first of its affinity group, without a matching pod.
    ///   - defersSpread: If true, topology spread is checked later, when the wave is complete.
    ///   - origin: The pod's old node, if the pods that match its affinity are still there, waiting for their eviction.
    init(
        _ pod: Int,
        _ counts: MatchingPodsPerTopologyDomain,
        mayBeFirst: Bool,
        defersSpread: Bool,
        relaxed: SchedulingRuleOptionSet,
        origin: Int? = nil
    ) {
        let (relations, rules) = (counts.relations, counts.ruleSet(of: pod))
        conditions.reserveCapacity(4)
        if !relaxed.contains(.spread), !defersSpread {
            for spread in rules.spreads {
                let most = Int(counts.minCount(spread)) + spread.maxSkew - (spread.matchesSelf ? 1 : 0)
                let layout = relations.layouts[spread.counter]
                conditions.append(Condition(rule: .spread, layout: layout, maxCount: Int32(clamping: most)))
            }
        }
        if !relaxed.contains(.antiAffinity) {
            for counter in rules.antiAffinityCounters { forbidMatches(relations.layouts[counter], by: .antiAffinity) }
        }
        if !relaxed.contains(.ports) {
            for counter in rules.hostPortCounters { forbidMatches(relations.layouts[counter], by: .ports) }
        }
        if !relaxed.contains(.sharedVolume) {
            for counter in rules.sharedVolumeCounters {
                let (layout, all) = (relations.layouts[counter], counts.totals[counter])
                conditions.append(Condition(rule: .sharedVolume, layout: layout, minCount: all, maxCount: all))
            }
        }
        if !relaxed.contains(.affinity) {
            for counter in rules.affinityCounters {
                var condition = Condition(rule: .affinity, layout: relations.layouts[counter])
                if !mayBeFirst || !counts.mayBeFirst(pod) { condition.minCount = 1 }
                if let origin { condition.exemptDomain = relations.domainOfNode[condition.layout.row + origin] }
                conditions.append(condition)
            }
        }
    }

    private mutating func forbidMatches(_ layout: InterPodRules.CounterLayout, by rule: SchedulingRuleOptionSet) {
        conditions.append(Condition(rule: rule, layout: layout, maxCount: 0, allowsNodeWithoutDomain: true))
    }

    @inline(__always)
    func allows(_ node: Int, _ counts: MatchingPodsPerTopologyDomain) -> Bool {
        for condition in conditions where !condition.isMet(on: node, counts.relations.domainOfNode, counts.counts) {
            return false
        }
        return true
    }

    /// The rules that the pod would violate on the node.
    func violations(on node: Int, _ counts: MatchingPodsPerTopologyDomain) -> SchedulingRuleOptionSet {
        conditions.reduce(into: []) { broken, condition in
            if !condition.isMet(on: node, counts.relations.domainOfNode, counts.counts) {
                broken.insert(condition.rule)
            }
        }
    }
}
