import ClusterModel
import PlanModel

/// A moved pod might have a required affinity to other pods. This type counts those other pods in each topology domain.
struct PodAffinityMatchCounts {
    private let interPodAffinity: InterPodAffinity
    private let affinityTerms: Set<Int>
    /// The number of matching pods, as `matchCounts[termSet][term][domain]`. A term set is all required affinity terms
    /// of one pod.
    private var matchCounts: [Int: [[Int: Int]]] = [:]
    /// The sets of affinity terms that at least one pod in the cluster matches. Terminating pods count too.
    private var termSetsWithMatch: Set<Int> = []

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
                termSetsWithMatch.insert(number)
            }
        }
    }

    /// Records a matching pod that is leaving its node. It can no longer satisfy an affinity.
    ///
    /// The scheduler ignores an affinity if no pod in the cluster matches it. This pod still exists, so it prevents
    /// that.
    mutating func addLeaving(_ matchingPod: Int, on node: Int) {
        for number in interPodAffinity.selectingAffinityTerms[matchingPod, default: []].intersection(affinityTerms) {
            let domains = interPodAffinity.affinityTerms[number].domains
            if domains.contains(where: { $0.ofNode[node] != nil }) { termSetsWithMatch.insert(number) }
        }
    }

    /// Identifies one topology domain for one term of a pod's required affinity.
    struct AffinityTermDomain: Hashable {
        var termSet: Int
        var term: Int
        var domain: Int
    }

    /// Returns the topology domains that `matchingPod` does not leave when it moves. Example: its zone, if `origin` and
    /// `node` are in the same zone.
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
    mutating func addAlwaysRunningPod(at termDomain: AffinityTermDomain) {
        matchCounts[termDomain.termSet]?[termDomain.term][termDomain.domain, default: 0] += 1
        termSetsWithMatch.insert(termDomain.termSet)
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

    /// Picks the pod in `arrivals` that starts next.
    ///
    /// A pod with affinity to itself may start anywhere while no matching pod exists. An earlier start of a matching
    /// pod could block it. So this method prefers pods that block no other pod. If there are none, the verifier might
    /// reject a wave that works in another order.
    func nextPodToStart(of arrivals: [(pod: Int, node: Int)], mayBeFirst: Bool) -> Int? {
        if !mayBeFirst || termSetsWithMatch == affinityTerms { return arrivals.firstIndex(where: satisfiesAffinity) }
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

    /// Whether the scheduler lets the pod start as the first of its group. The pod must match its own affinity terms,
    /// and no other pod may match them yet.
    private func mayBeFirst(_ arrival: (pod: Int, node: Int)) -> Bool {
        guard let number = interPodAffinity.ownAffinityTerms[arrival.pod], !termSetsWithMatch.contains(number) else {
            return false
        }
        guard interPodAffinity.selectingAffinityTerms[arrival.pod, default: []].contains(number) else { return false }
        return interPodAffinity.affinityTerms[number].domains.allSatisfy { $0.ofNode[arrival.node] != nil }
    }

    private func shareDomains(_ one: (pod: Int, node: Int), _ other: (pod: Int, node: Int), _ number: Int) -> Bool {
        interPodAffinity.affinityTerms[number].domains.allSatisfy { $0.ofNode[one.node] == $0.ofNode[other.node] }
    }
}
