import ClusterModel

/// The plugin PodTopologySpread, for `DoNotSchedule`.
extension PlanVerifier.WaveReplay {
    /// Every moved pod's domain exceeds the emptiest one by no more than the skew allows.
    ///
    /// Pods that wait for their own node are nowhere while the others are placed, but for those that are the last to leave it.
    mutating func spreadFaults(
        _ fates: WaveEvictions
    ) -> [(arrival: (pod: Int, node: Int), fault: PlanViolation.DestinationNodeViolation)] {
        let absent = fates.waiting.subtracting(lastToLeave(fates))
        var tallies: [Int: SpreadCounts] = [:]
        var faults: [(arrival: (pod: Int, node: Int), fault: PlanViolation.DestinationNodeViolation)] = []
        for arrival in fates.arrivals {
            for number in verifier.topologySpreads.ofPod[arrival.pod] {
                let field = field(number)
                let tally = tallies[number] ?? tally(number, field, fates, absent: absent)
                tallies[number] = tally
                let fault = fault(number, on: arrival.node, field, tally)
                if let fault { faults.append((arrival, fault)) }
            }
        }
        return faults
    }

    private func fault(
        _ number: Int,
        on node: Int,
        _ field: PodTopologySpread.EligibleDomains,
        _ tally: SpreadCounts
    )
        -> PlanViolation.DestinationNodeViolation?
    {
        let rule = verifier.topologySpreads.rules[number]
        let labels = verifier.cluster.nodes[node].labels
        let keys = verifier.topologySpreads.grounds[rule.ground].keys
        if let missing = keys.first(where: { labels[$0] == nil }) { return .spreadKey(missing) }
        let count = field.domain[node].map { tally.counts[$0] } ?? 0
        let spread = rule.spread
        let least = tally.domains < spread.minDomains ?? 1 ? 0 : tally.least
        if count - least <= spread.maxSkew { return nil }
        let domain = PlanViolation.TopologyDomain(key: spread.topologyKey, value: labels[spread.topologyKey] ?? "")
        return .spread(in: domain, pods: count, least: least, maxSkew: spread.maxSkew)
    }

    private mutating func field(_ number: Int) -> PodTopologySpread.EligibleDomains {
        let ground = verifier.topologySpreads.rules[number].ground
        if let known = spreadFields[ground] { return known }
        let field = PodTopologySpread.EligibleDomains(
            verifier.topologySpreads.grounds[ground],
            nodes: verifier.cluster.nodes,
            domains: verifier.topologySpreads.domains
        )
        spreadFields[ground] = field
        return field
    }

    /// Those that still stand on their nodes when all others have found their places.
    private func lastToLeave(_ fates: WaveEvictions) -> Set<Int> {
        if fates.waiting.isEmpty { return [] }
        let leaving = fates.arrivals.map(\.pod) + fates.waiting
        return fates.waiting.filter { pod in
            guard let limit = counted(pod).first else { return false }
            let matchingPods = leaving.filter { counted($0).contains(limit) }
            return matchingPods.count > 1 && isLastEviction(pod, after: matchingPods, fates.waiting)
        }
    }

    /// Counts the selected pods by domain.
    private func tally(
        _ number: Int,
        _ field: PodTopologySpread.EligibleDomains,
        _ fates: WaveEvictions,
        absent: Set<Int>
    ) -> SpreadCounts {
        let shut = field.mindsCordon ? fates.members : []
        var tally = SpreadCounts(counts: Array(repeating: 0, count: field.width))
        var taken: [Int] = []
        for pod in verifier.topologySpreads.selected[number] where !absent.contains(pod) {
            guard let node = home[pod], !shut.contains(node), let domain = field.domain[node] else { continue }
            if tally.counts[domain] == 0 { taken.append(domain) }
            tally.counts[domain] += 1
        }
        let lost = shut.compactMap { field.domain[$0] }.reduce(into: [:]) { $0[$1, default: 0] += 1 }
        tally.domains = field.sizes.count - lost.count { field.sizes[$0.key] == $0.value }
        if taken.count >= tally.domains { tally.least = taken.map { tally.counts[$0] }.min() ?? 0 }
        return tally
    }
}

/// How the pods of a spread stand at one moment.
private struct SpreadCounts {
    /// By domain: how many selected pods stand there.
    var counts: [Int]
    /// Domains that have a node which counts.
    var domains = 0
    /// What the emptiest of them has.
    var least = 0
}
