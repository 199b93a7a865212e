import ClusterModel

/// Verifies the rules of the scheduler plugin InterPodAffinity.
extension PlanVerifier.WaveReplay {
    /// Checks required pod anti-affinity in both directions. The pod must not select a pod in the node's topology
    /// domain, and no pod in that domain may select this pod. A node without the topology label is in no domain.
    func antiAffinityViolations(of pod: Int, on node: Int) -> [PlanViolation.DestinationNodeViolation] {
        let interPodAffinity = verifier.interPodAffinity
        if interPodAffinity.antiAffinityTerms.isEmpty { return [] }
        let (held, matchingAntiAffinity) = (
            interPodAffinity.ownAntiAffinity[pod], interPodAffinity.matchingAntiAffinity[pod]
        )
        var violations: [PlanViolation.DestinationNodeViolation] = []
        for number in held {
            guard let domain = interPodAffinity.antiAffinityTerms[number].domains.ofNode[node] else { continue }
            let itself = matchingAntiAffinity.contains(number) ? 1 : 0
            if matchCounts.selected[number][domain, default: 0] <= itself { continue }
            let antiAffinityTerm = interPodAffinity.antiAffinityTerms[number]
            violations += other(than: pod, in: antiAffinityTerm.selected, domain, antiAffinityTerm.domains).map {
                .antiAffinity(to: $0, in: labelledDomain(antiAffinityTerm.term, antiAffinityTerm.domains, domain))
            }
        }
        for number in matchingAntiAffinity {
            guard let domain = interPodAffinity.antiAffinityTerms[number].domains.ofNode[node] else { continue }
            let itself = held.contains(number) ? 1 : 0
            if matchCounts.holders[number][domain, default: 0] <= itself { continue }
            let antiAffinityTerm = interPodAffinity.antiAffinityTerms[number]
            violations += other(than: pod, in: antiAffinityTerm.holders, domain, antiAffinityTerm.domains).map {
                .existingAntiAffinity(
                    of: $0,
                    in: labelledDomain(antiAffinityTerm.term, antiAffinityTerm.domains, domain)
                )
            }
        }
        return violations
    }

    private func other(than pod: Int, in pods: [Int], _ domain: Int, _ domains: TopologyDomainIndex) -> [PodID] {
        let other = pods.first { other in other != pod && nodeOfPod[other].map { domains.ofNode[$0] == domain } ?? false
        }
        return other.map { [self.pod($0).id] } ?? []
    }

    private func labelledDomain(
        _ term: PodAffinityTerm,
        _ domains: TopologyDomainIndex,
        _ domain: Int
    ) -> PlanViolation.TopologyDomain {
        PlanViolation.TopologyDomain(key: term.topologyKey, value: domains.values[domain])
    }

    /// Checks that the pods can move in some order in which each pod's required affinity is satisfied.
    ///
    /// As in the scheduler, only pods that match all affinity terms are counted. For each term, one such pod must be in
    /// the target node's topology domain.
    ///
    /// - Parameter mayBeFirst: True if all pods leave at once. A pod that matches its own terms may then start first,
    ///   without another matching pod.
    func affinityViolations(
        _ moves: WaveEvictions,
        mayBeFirst: Bool
    ) -> [(arrival: (pod: Int, node: Int), fault: PlanViolation.DestinationNodeViolation)] {
        let withAffinity = moves.arrivals.filter { verifier.interPodAffinity.ownAffinityTerms[$0.pod] != nil }
        if withAffinity.isEmpty { return [] }
        var matches = PodAffinityMatchCounts(of: withAffinity, verifier.interPodAffinity)
        let matchingPods = matches.matchingPods
        countExisting(matchingPods, in: &matches, moves)
        for termDomain in keptDomains(by: matchingPods, matches, moves) { matches.keepOne(at: termDomain) }
        var waiting = moves.arrivals.filter {
            matchingPods.contains($0.pod) || verifier.interPodAffinity.ownAffinityTerms[$0.pod] != nil
        }
        while let next = matches.next(of: waiting, mayBeFirst: mayBeFirst) {
            let arrival = waiting.remove(at: next)
            matches.add(arrival.pod, on: arrival.node)
        }
        return waiting.compactMap { arrival in
            guard let (term, domains) = matches.unmetTerm(of: arrival) else { return nil }
            guard let domain = domains.ofNode[arrival.node] else { return (arrival, .affinityKey(term.topologyKey)) }
            return (arrival, .affinity(in: labelledDomain(term, domains, domain)))
        }
    }

    /// Finds topology domains that never lose all the pods that satisfy an affinity term, although these pods move. In
    /// such a domain, the pods move only between the domain's own nodes. Their PDB also keeps at least one of them
    /// running at every moment.
    private func keptDomains(
        by matchingPods: Set<Int>,
        _ matches: PodAffinityMatchCounts,
        _ moves: WaveEvictions
    ) -> [PodAffinityMatchCounts.AffinityTermDomain] {
        var moving: [Int: [PodAffinityMatchCounts.AffinityTermDomain: Int]] = [:]
        for (arrival, origin) in zip(moves.arrivals, moves.origins) where matchingPods.contains(arrival.pod) {
            let termDomains = matches.keptDomains(keptBy: arrival.pod, from: origin, to: arrival.node)
            if termDomains.isEmpty { continue }
            for limit in limitIndices(arrival.pod) where !verifier.disruptionsAllowed.limits[limit].isPerNode {
                for termDomain in termDomains { moving[limit, default: [:]][termDomain, default: 0] += 1 }
            }
        }
        return moving.flatMap { limit, termDomains in termDomains.filter { $0.value > allowed[limit] }.keys }
    }

    /// Counts the pods that satisfy a required pod affinity at the start of the wave's moves.
    ///
    /// A pod that is leaving its node satisfies no affinity, but is recorded because it still exists. While a matching
    /// pod exists, the scheduler does not apply its exception for the first pod of a group. That exception lets a pod
    /// start if it matches its own affinity terms.
    private func countExisting(
        _ matchingPods: Set<Int>,
        in matches: inout PodAffinityMatchCounts,
        _ moves: WaveEvictions
    ) {
        let moved = Set(moves.arrivals.map(\.pod)).union(moves.waiting)
        for matchingPod in matchingPods.subtracting(moved) {
            guard let node = nodeOfPod[matchingPod] else { continue }
            let isTerminating = verifier.cluster.pods[matchingPod].terminating
            let leaves = isTerminating || moves.members.contains(node) && !verifier.needsNoTarget[matchingPod]
            if leaves { matches.addLeaving(matchingPod, on: node) } else { matches.add(matchingPod, on: node) }
        }
    }
}
