import ClusterModel

/// The plugin InterPodAffinity.
extension PlanVerifier.WaveReplay {
    /// Required anti-affinity binds both ways: the pod's own terms, and those of pods that stand there. A node without
    /// the label is in no domain.
    func antiAffinityTerms(of pod: Int, on node: Int) -> [PlanViolation.DestinationNodeViolation] {
        let interPodAffinity = verifier.interPodAffinity
        if interPodAffinity.antiAffinityTerms.isEmpty { return [] }
        let (held, matchingAntiAffinity) = (interPodAffinity.held[pod], interPodAffinity.matchingAntiAffinity[pod])
        var faults: [PlanViolation.DestinationNodeViolation] = []
        for number in held {
            guard let domain = interPodAffinity.antiAffinityTerms[number].domains.ofNode[node] else { continue }
            let itself = matchingAntiAffinity.contains(number) ? 1 : 0
            if matchCounts.selected[number][domain, default: 0] <= itself { continue }
            let antiAffinityTerm = interPodAffinity.antiAffinityTerms[number]
            faults += other(than: pod, in: antiAffinityTerm.selected, domain, antiAffinityTerm.domains).map {
                .antiAffinity(to: $0, in: place(antiAffinityTerm.term, antiAffinityTerm.domains, domain))
            }
        }
        for number in matchingAntiAffinity {
            guard let domain = interPodAffinity.antiAffinityTerms[number].domains.ofNode[node] else { continue }
            let itself = held.contains(number) ? 1 : 0
            if matchCounts.holders[number][domain, default: 0] <= itself { continue }
            let antiAffinityTerm = interPodAffinity.antiAffinityTerms[number]
            faults += other(than: pod, in: antiAffinityTerm.holders, domain, antiAffinityTerm.domains).map {
                .foreignAntiAffinity(of: $0, in: place(antiAffinityTerm.term, antiAffinityTerm.domains, domain))
            }
        }
        return faults
    }

    private func other(than pod: Int, in pods: [Int], _ domain: Int, _ domains: TopologyLabelValueIndex) -> [PodID] {
        let other = pods.first { other in other != pod && home[other].map { domains.ofNode[$0] == domain } ?? false }
        return other.map { [self.pod($0).id] } ?? []
    }

    private func place(
        _ term: PodAffinityTerm,
        _ domains: TopologyLabelValueIndex,
        _ domain: Int
    ) -> PlanViolation.TopologyDomain {
        PlanViolation.TopologyDomain(key: term.topologyKey, value: domains.values[domain])
    }

    /// Every moved pod with required affinity finds its fellows in place, in some order of the moves.
    ///
    /// A fellow must match all of the pod's terms at once, as the scheduler has it, and every term must find one in its
    /// own domain.
    ///
    /// - Parameter mayBeFirst: the wave's pods all leave at once, so that a pod which matches its own terms may come to
    ///   a cluster without fellows.
    func affinityFaults(
        _ fates: WaveEvictions,
        mayBeFirst: Bool
    ) -> [(arrival: (pod: Int, node: Int), fault: PlanViolation.DestinationNodeViolation)] {
        let seekers = fates.arrivals.filter { verifier.interPodAffinity.ownAffinityTerms[$0.pod] != nil }
        if seekers.isEmpty { return [] }
        var company = AffinityMatches(of: seekers, verifier.interPodAffinity)
        let matchingPods = company.matchingPods
        settle(matchingPods, in: &company, fates)
        for place in placesKept(by: matchingPods, company, fates) { company.keepOne(at: place) }
        var waiting = fates.arrivals.filter {
            matchingPods.contains($0.pod) || verifier.interPodAffinity.ownAffinityTerms[$0.pod] != nil
        }
        while let next = company.next(of: waiting, mayBeFirst: mayBeFirst) {
            let arrival = waiting.remove(at: next)
            company.add(arrival.pod, on: arrival.node)
        }
        return waiting.compactMap { arrival in
            guard let (term, domains) = company.unmetTerm(of: arrival) else { return nil }
            guard let domain = domains.ofNode[arrival.node] else { return (arrival, .affinityKey(term.topologyKey)) }
            return (arrival, .affinity(in: place(term, domains, domain)))
        }
    }

    /// Domains in which a fellow stands at any time though all of them move: they stay in the domain, and a budget lets fewer go
    /// at once than there are.
    private func placesKept(
        by matchingPods: Set<Int>,
        _ company: AffinityMatches,
        _ fates: WaveEvictions
    ) -> [AffinityMatches.AffinityTermDomain] {
        var moving: [Int: [AffinityMatches.AffinityTermDomain: Int]] = [:]
        for (arrival, origin) in zip(fates.arrivals, fates.origins) where matchingPods.contains(arrival.pod) {
            let places = company.places(keptBy: arrival.pod, from: origin, to: arrival.node)
            if places.isEmpty { continue }
            for limit in counted(arrival.pod) where !verifier.disruptionsAllowed.limits[limit].isNodewise {
                for place in places { moving[limit, default: [:]][place, default: 0] += 1 }
            }
        }
        return moving.flatMap { limit, places in places.filter { $0.value > allowed[limit] }.keys }
    }

    /// Fellows that stand before anybody comes.
    ///
    /// Who is on its way out attracts nobody, but is no reason to begin elsewhere.
    private func settle(_ matchingPods: Set<Int>, in company: inout AffinityMatches, _ fates: WaveEvictions) {
        let moved = Set(fates.arrivals.map(\.pod)).union(fates.waiting)
        for matchingPod in matchingPods.subtracting(moved) {
            guard let node = home[matchingPod] else { continue }
            let isTerminating = verifier.cluster.pods[matchingPod].terminating
            let leaves = isTerminating || fates.members.contains(node) && !verifier.isLeftAlone[matchingPod]
            if leaves { company.occupy(matchingPod, on: node) } else { company.add(matchingPod, on: node) }
        }
    }
}
