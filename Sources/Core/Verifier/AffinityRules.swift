import ClusterModel
import PlanModel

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

    /// Checks that the pods can move in an order that satisfies all required affinities. As in the scheduler, a single
    /// pod must match all terms of an affinity.
    ///
    /// - Parameter mayBeFirst: True if all pods leave at once. A pod with affinity to itself may then start alone.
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

    /// Finds the topology domains that always have a running pod for an affinity term during the wave.
    ///
    /// Example: three matching pods move within one zone, and their PDB allows one eviction at a time.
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

    /// Counts the pods that match a required affinity, before the wave's pods move.
    ///
    /// Leaving pods are recorded separately. The scheduler ignores an affinity if no pod in the cluster matches it. A
    /// leaving pod prevents that.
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
