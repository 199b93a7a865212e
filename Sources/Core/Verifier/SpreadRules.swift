import ClusterModel
import PlanModel

/// Verifies the scheduler plugin PodTopologySpread, for constraints with `DoNotSchedule`.
extension PlanVerifier.WaveReplay {
    /// Checks that no moved pod violates `maxSkew` in its new topology domain.
    ///
    /// Pods that will stay Pending do not count, unless they are evicted last. A pod evicted last still runs while the
    /// others are placed.
    mutating func spreadViolations(
        _ moves: WaveEvictions
    ) -> [(arrival: (pod: Int, node: Int), fault: PlanViolation.DestinationNodeViolation)] {
        let absent = moves.waiting.subtracting(podsEvictedLast(moves))
        var countsByRule: [Int: TopologySpreadCounts] = [:]
        var violations: [(arrival: (pod: Int, node: Int), fault: PlanViolation.DestinationNodeViolation)] = []
        for arrival in moves.arrivals {
            for number in verifier.topologySpreads.constraintsOfPod[arrival.pod] {
                let eligible = eligibleDomains(number)
                let spreadCounts = countsByRule[number] ?? countByDomain(number, eligible, moves, absent: absent)
                countsByRule[number] = spreadCounts
                let violation = spreadViolation(number, on: arrival.node, eligible, spreadCounts)
                if let violation { violations.append((arrival, violation)) }
            }
        }
        return violations
    }

    private func spreadViolation(
        _ number: Int,
        on node: Int,
        _ eligible: PodTopologySpread.EligibleDomains,
        _ spreadCounts: TopologySpreadCounts
    )
        -> PlanViolation.DestinationNodeViolation?
    {
        let rule = verifier.topologySpreads.rules[number]
        let labels = verifier.cluster.nodes[node].labels
        let keys = verifier.topologySpreads.inclusionPolicies[rule.inclusion].allTopologyKeys
        if let missing = keys.first(where: { labels[$0] == nil }) { return .spreadKey(missing) }
        let count = eligible.domain[node].map { spreadCounts.counts[$0] } ?? 0
        let spread = rule.spread
        let minCount = spreadCounts.eligibleDomainCount < spread.minDomains ?? 1 ? 0 : spreadCounts.minCount
        if count - minCount <= spread.maxSkew { return nil }
        let domain = PlanViolation.TopologyDomain(key: spread.topologyKey, value: labels[spread.topologyKey] ?? "")
        return .spread(in: domain, pods: count, minCount: minCount, maxSkew: spread.maxSkew)
    }

    private mutating func eligibleDomains(_ number: Int) -> PodTopologySpread.EligibleDomains {
        let inclusion = verifier.topologySpreads.rules[number].inclusion
        if let known = eligibleDomainsCache[inclusion] { return known }
        let eligible = PodTopologySpread.EligibleDomains(
            verifier.topologySpreads.inclusionPolicies[inclusion],
            nodes: verifier.cluster.nodes,
            domains: verifier.topologySpreads.domains
        )
        eligibleDomainsCache[inclusion] = eligible
        return eligible
    }

    /// Returns the pods that will stay Pending and are evicted last. They still run while the scheduler places the
    /// other evicted pods.
    private func podsEvictedLast(_ moves: WaveEvictions) -> Set<Int> {
        if moves.waiting.isEmpty { return [] }
        let leaving = moves.arrivals.map(\.pod) + moves.waiting
        return moves.waiting.filter { pod in
            guard let limit = limitIndices(pod).first else { return false }
            let matchingPods = leaving.filter { limitIndices($0).contains(limit) }
            return matchingPods.count > 1 && isLastEviction(pod, after: matchingPods, moves.waiting)
        }
    }

    /// Counts the pods that a topology spread constraint selects, in each topology domain.
    private func countByDomain(
        _ number: Int,
        _ eligible: PodTopologySpread.EligibleDomains,
        _ moves: WaveEvictions,
        absent: Set<Int>
    ) -> TopologySpreadCounts {
        let cordoned = eligible.excludesCordoned ? moves.waveNodes : []
        var spreadCounts = TopologySpreadCounts(counts: Array(repeating: 0, count: eligible.domainCount))
        var taken: [Int] = []
        for pod in verifier.topologySpreads.selected[number] where !absent.contains(pod) {
            guard let node = nodeOfPod[pod], !cordoned.contains(node), let domain = eligible.domain[node] else {
                continue
            }
            if spreadCounts.counts[domain] == 0 { taken.append(domain) }
            spreadCounts.counts[domain] += 1
        }
        let lost = cordoned.compactMap { eligible.domain[$0] }.reduce(into: [:]) { $0[$1, default: 0] += 1 }
        spreadCounts.eligibleDomainCount =
            eligible.nodeCountByDomain.count - lost.count { eligible.nodeCountByDomain[$0.key] == $0.value }
        if taken.count >= spreadCounts.eligibleDomainCount {
            spreadCounts.minCount = taken.map { spreadCounts.counts[$0] }.min() ?? 0
        }
        return spreadCounts
    }
}

/// The pod counts of one spread constraint at one moment.
private struct TopologySpreadCounts {
    /// For each topology domain: the number of pods that the spread constraint selects.
    var counts: [Int]
    /// The number of topology domains in which the spread constraint includes at least one node.
    var eligibleDomainCount = 0
    /// The lowest number of selected pods in any topology domain that the spread constraint includes.
    var minCount = 0
}
