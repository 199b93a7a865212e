import ClusterModel

/// Counts, by topology domain, the pods that satisfy the required pod affinity of a wave's moved pods.
struct PodAffinityMatchCounts {
    private let interPodAffinity: InterPodAffinity
    private let affinityTerms: Set<Int>
    /// The number of pods that satisfy an affinity term in a topology domain. Read it as
    /// `matchCounts[affinity][term][domain]`. Here `affinity` identifies the set of all required affinity terms of a
    /// pod.
    private var matchCounts: [Int: [[Int: Int]]] = [:]
    /// The indices of the pod affinities that have at least one matching pod in the cluster. A terminating pod also
    /// counts as a match. A pod affinity here means all required affinity terms of one pod.
    private var occupied: Set<Int> = []

    init(of arrivals: [(pod: Int, node: Int)], _ interPodAffinity: InterPodAffinity) {
        self.interPodAffinity = interPodAffinity
        affinityTerms = Set(arrivals.compactMap { interPodAffinity.ownAffinityTerms[$0.pod] })
        for number in affinityTerms {
            matchCounts[number] = Array(repeating: [:], count: interPodAffinity.affinityTerms[number].terms.count)
        }
    }

    /// All pods that the affinity of the moved pods selects.
    var matchingPods: Set<Int> {
        affinityTerms.reduce(into: []) { $0.formUnion(interPodAffinity.affinityTerms[$1].selected) }
    }

    mutating func add(_ matchingPod: Int, on node: Int) {
        for number in interPodAffinity.selectingAffinityTerms[matchingPod, default: []].intersection(affinityTerms) {
            for termDomain in interPodAffinity.affinityTerms[number].domains.indices {
                guard let domain = interPodAffinity.affinityTerms[number].domains[termDomain].ofNode[node] else {
                    continue
                }
                matchCounts[number]?[termDomain][domain, default: 0] += 1
                occupied.insert(number)
            }
        }
    }

    /// Records a pod that matches an affinity, but is leaving its node. Such a pod no longer satisfies the affinity of
    /// other pods.
    ///
    /// The pod must still be recorded, because it still exists. While a matching pod exists, the scheduler does not
    /// apply its exception for the first pod of a group. That exception lets a pod start if it matches its own affinity
    /// terms.
    mutating func addLeaving(_ matchingPod: Int, on node: Int) {
        for number in interPodAffinity.selectingAffinityTerms[matchingPod, default: []].intersection(affinityTerms) {
            let domains = interPodAffinity.affinityTerms[number].domains
            if domains.contains(where: { $0.ofNode[node] != nil }) { occupied.insert(number) }
        }
    }

    /// Identifies one topology domain for one term of a pod's required affinity.
    struct AffinityTermDomain: Hashable {
        var termSet: Int
        var term: Int
        var domain: Int
    }

    /// Returns the topology domains that `matchingPod` does not leave when it moves from `origin` to `node`. For
    /// example, a move within one zone keeps the pod in that zone.
    func keptDomains(keptBy matchingPod: Int, from origin: Int, to node: Int) -> [AffinityTermDomain] {
        interPodAffinity.selectingAffinityTerms[matchingPod, default: []].intersection(affinityTerms).flatMap {
            number in
            interPodAffinity.affinityTerms[number].domains.enumerated().compactMap {
                term,
                domains -> AffinityTermDomain? in
                guard let domain = domains.ofNode[node], domains.ofNode[origin] == domain else { return nil }
                return AffinityTermDomain(termSet: number, term: term, domain: domain)
            }
        }
    }

    /// Records that a topology domain has at least one pod that satisfies an affinity term, at every moment of the
    /// wave.
    mutating func keepOne(at termDomain: AffinityTermDomain) {
        matchCounts[termDomain.termSet]?[termDomain.term][termDomain.domain, default: 0] += 1
        occupied.insert(termDomain.termSet)
    }

    func satisfiesAffinity(_ arrival: (pod: Int, node: Int)) -> Bool { unmetTerm(of: arrival) == nil }

    /// The first affinity term that has no matching pod in the node's domain.
    func unmetTerm(of arrival: (pod: Int, node: Int)) -> (term: PodAffinityTerm, domains: TopologyDomainIndex)? {
        guard let number = interPodAffinity.ownAffinityTerms[arrival.pod], let counts = matchCounts[number] else {
            return nil
        }
        let unmet = counts.indices.first { termDomain in
            let domain = interPodAffinity.affinityTerms[number].domains[termDomain].ofNode[arrival.node]
            return domain.map { counts[termDomain][$0, default: 0] == 0 } ?? true
        }
        return unmet.map {
            (interPodAffinity.affinityTerms[number].terms[$0], interPodAffinity.affinityTerms[number].domains[$0])
        }
    }

    /// Picks the pod of `arrivals` that starts next. Normally the pod's affinity must be satisfied. The scheduler makes
    /// an exception for a pod that matches its own affinity terms. That pod may start if no matching pod exists yet.
    ///
    /// So the order matters: a pod that starts can take this exception away from another pod. This method prefers pods
    /// that do not have that effect. If all pods have it, the order of `arrivals` decides. The verifier may then reject
    /// a wave that would work in another order.
    func next(of arrivals: [(pod: Int, node: Int)], mayBeFirst: Bool) -> Int? {
        if !mayBeFirst || occupied == affinityTerms { return arrivals.firstIndex(where: satisfiesAffinity) }
        let ready = arrivals.indices.filter { satisfiesAffinity(arrivals[$0]) }
        let firsts = arrivals.indices.filter { self.mayBeFirst(arrivals[$0]) && !satisfiesAffinity(arrivals[$0]) }
        func isHarmless(_ index: Int) -> Bool {
            let touched = interPodAffinity.selectingAffinityTerms[arrivals[index].pod, default: []]
            return firsts.allSatisfy { first in
                guard first != index, let number = interPodAffinity.ownAffinityTerms[arrivals[first].pod] else {
                    return true
                }
                return !touched.contains(number) || shareDomains(arrivals[index], arrivals[first], number)
            }
        }
        return ready.first(where: isHarmless) ?? firsts.first(where: isHarmless) ?? ready.first ?? firsts.first
    }

    /// Whether the scheduler lets the pod start although no pod satisfies its affinity. No pod in the cluster may match
    /// the terms yet, and the pod must match its own terms. Its node must also have all topology labels of the terms.
    private func mayBeFirst(_ arrival: (pod: Int, node: Int)) -> Bool {
        guard let number = interPodAffinity.ownAffinityTerms[arrival.pod], !occupied.contains(number) else {
            return false
        }
        guard interPodAffinity.selectingAffinityTerms[arrival.pod, default: []].contains(number) else { return false }
        return interPodAffinity.affinityTerms[number].domains.allSatisfy { $0.ofNode[arrival.node] != nil }
    }

    private func shareDomains(_ one: (pod: Int, node: Int), _ other: (pod: Int, node: Int), _ number: Int) -> Bool {
        interPodAffinity.affinityTerms[number].domains.allSatisfy { $0.ofNode[one.node] == $0.ofNode[other.node] }
    }
}
