import ClusterModel

/// Verifies the rules of the scheduler plugin InterPodAffinity.
extension PlanVerifier.WaveReplay {
    /// Checks required anti-affinity in both directions: from this pod to the pods in the node's topology domain, and
    /// back.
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
            if matchCounts.selectedPodCounts[number][domain, default: 0] <= itself { continue }
            let antiAffinityTerm = interPodAffinity.antiAffinityTerms[number]
            violations += other(than: pod, in: antiAffinityTerm.selectedPods, domain, antiAffinityTerm.domains).map {
                .antiAffinity(to: $0, in: labelledDomain(antiAffinityTerm.term, antiAffinityTerm.domains, domain))
            }
        }
        for number in matchingAntiAffinity {
            guard let domain = interPodAffinity.antiAffinityTerms[number].domains.ofNode[node] else { continue }
            let itself = held.contains(number) ? 1 : 0
            if matchCounts.podsWithTermCounts[number][domain, default: 0] <= itself { continue }
            let antiAffinityTerm = interPodAffinity.antiAffinityTerms[number]
            violations += other(than: pod, in: antiAffinityTerm.podsWithTerm, domain, antiAffinityTerm.domains).map {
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

    /// Checks that some order of the moves satisfies the required affinity of all pods. As in the scheduler, another
    /// pod satisfies an affinity only if it matches all terms.
    ///
    /// - Parameter mayBeFirst: True if all pods leave at once. A pod that matches its own affinity may then start
    ///   alone.
    func affinityViolations(
        _ moves: WaveEvictions,
        mayBeFirst: Bool
    ) -> [(arrival: (pod: Int, node: Int), fault: PlanViolation.DestinationNodeViolation)] {
        let withAffinity = moves.arrivals.filter { verifier.interPodAffinity.ownAffinityTerms[$0.pod] != nil }
        if withAffinity.isEmpty { return [] }
        var matches = PodAffinityMatchCounts(of: withAffinity, verifier.interPodAffinity)
        let matchingPods = matches.matchingPods
        countExisting(matchingPods, in: &matches, moves)
        for termDomain in keptDomains(by: matchingPods, matches, moves) { matches.addAlwaysRunningPod(at: termDomain) }
        var waiting = moves.arrivals.filter {
            matchingPods.contains($0.pod) || verifier.interPodAffinity.ownAffinityTerms[$0.pod] != nil
        }
        while let next = matches.nextPodToStart(of: waiting, mayBeFirst: mayBeFirst) {
            let arrival = waiting.remove(at: next)
            matches.add(arrival.pod, on: arrival.node)
        }
        return waiting.compactMap { arrival in
            guard let (term, domains) = matches.unmetTerm(of: arrival) else { return nil }
            guard let domain = domains.ofNode[arrival.node] else { return (arrival, .affinityKey(term.topologyKey)) }
            return (arrival, .affinity(in: labelledDomain(term, domains, domain)))
        }
    }

    /// Finds the topology domains where an affinity term stays satisfied during the whole wave.
    ///
    /// Example: the matching pods move only within one zone, and their PDB keeps one of them running.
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
        return moving.flatMap { limit, termDomains in termDomains.filter { $0.value > allowedEvictions[limit] }.keys }
    }

    /// Counts the pods that satisfy a required affinity, before the wave's pods move.
    ///
    /// Pods that will leave are counted separately, because they still matter. The scheduler ignores an unmet affinity
    /// only if no matching pod exists anywhere.
    private func countExisting(
        _ matchingPods: Set<Int>,
        in matches: inout PodAffinityMatchCounts,
        _ moves: WaveEvictions
    ) {
        let moved = Set(moves.arrivals.map(\.pod)).union(moves.waiting)
        for matchingPod in matchingPods.subtracting(moved) {
            guard let node = nodeOfPod[matchingPod] else { continue }
            let isTerminating = verifier.cluster.pods[matchingPod].terminating
            let leaves = isTerminating || moves.waveNodes.contains(node) && !verifier.needsNoTarget[matchingPod]
            if leaves { matches.addLeaving(matchingPod, on: node) } else { matches.add(matchingPod, on: node) }
        }
    }
}
