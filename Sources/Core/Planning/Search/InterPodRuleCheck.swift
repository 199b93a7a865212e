/// Rules that may keep a pod from a node: those that a trial leaves aside, or those that are broken there.
struct PlacementRules: OptionSet, Hashable {
    let rawValue: Int
    static let antiAffinity = Self(rawValue: 1)
    static let ports = Self(rawValue: 2)
    static let affinity = Self(rawValue: 4)
    static let spread = Self(rawValue: 8)
    /// Pods that share a volume for one node.
    static let sharedVolume = Self(rawValue: 16)
    static let capacity = Self(rawValue: 32)
    /// Budgets that let pods go only one after another.
    static let rounds = Self(rawValue: 64)
    /// What the pod asks of the node itself, if it may run on no other one.
    static let node = Self(rawValue: 128)
}

/// Judges one pod against the rules between pods, for one node after another.
struct InterPodRuleCheck {
    private let rules: InterPodRules.RuleSet
    private let relaxed: PlacementRules
    /// The counts of the emptiest domains, by spread.
    private let minCounts: [Int32]
    /// Nothing that the pod needs stands anywhere, and it may be the first.
    private let isFirst: Bool
    /// The node near which all that the pod needs still stands.
    private let origin: Int?

    /// - Parameters:
    ///   - mayBeFirst: whether a pod may come before all that it needs.
    ///   - loose: spreads are left for the end of the wave.
    ///   - origin: the pod's node, where its fellows leave it later than the pod.
    init(
        _ pod: Int,
        _ counts: InterPodRuleCounts,
        mayBeFirst: Bool,
        loose: Bool,
        relaxed: PlacementRules,
        origin: Int? = nil
    ) {
        self.origin = origin
        rules = counts.ruleSet(of: pod)
        self.relaxed = loose ? relaxed.union(.spread) : relaxed
        minCounts = self.relaxed.contains(.spread) ? [] : rules.spreads.map { counts.minCount($0) }
        isFirst = mayBeFirst && counts.mayBeFirst(pod)
    }

    func allows(_ node: Int, _ counts: InterPodRuleCounts) -> Bool { violations(on: node, counts, limit: 1).isEmpty }

    /// The rules that keep the pod from the node.
    ///
    /// - Parameter most: how many of them are looked for.
    func violations(on node: Int, _ counts: InterPodRuleCounts, limit: Int = .max) -> PlacementRules {
        var broken: PlacementRules = []
        if !relaxed.contains(.antiAffinity), rules.avoids.contains(where: { counts.count($0, at: node) > 0 }) {
            broken.insert(.antiAffinity)
            if limit == 1 { return broken }
        }
        if !relaxed.contains(.ports), rules.ports.contains(where: { counts.count($0, at: node) > 0 }) {
            broken.insert(.ports)
            if limit == 1 { return broken }
        }
        if !relaxed.contains(.sharedVolume),
            rules.sharedVolumes.contains(where: { counts.totals[$0] != counts.count($0, at: node) })
        {
            broken.insert(.sharedVolume)
            if limit == 1 { return broken }
        }
        if !relaxed.contains(.affinity), !rules.needs.allSatisfy({ isMet($0, on: node, counts) }) {
            broken.insert(.affinity)
            if limit == 1 { return broken }
        }
        if !relaxed.contains(.spread), !satisfiesSpread(node, counts) { broken.insert(.spread) }
        return broken
    }

    private func isMet(_ need: Int, on node: Int, _ counts: InterPodRuleCounts) -> Bool {
        if !counts.hasDomain(need, node) { return false }
        return isFirst || counts.count(need, at: node) > 0
            || origin.map { counts.sharesDomain(need, node, $0) } ?? false
    }

    private func satisfiesSpread(_ node: Int, _ counts: InterPodRuleCounts) -> Bool {
        for (spread, minCount) in zip(rules.spreads, minCounts) {
            if !counts.hasDomain(spread.counter, node) { return false }
            let count = counts.count(spread.counter, at: node) + (spread.matchesSelf ? 1 : 0)
            if count - minCount > Int32(spread.maxSkew) { return false }
        }
        return true
    }
}
