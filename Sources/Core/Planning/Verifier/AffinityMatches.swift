import ClusterModel

/// The fellows that stand in each domain, for pods of one wave that must not be alone.
struct AffinityMatches {
    private let interPodAffinity: InterPodAffinity
    private let affinityTerms: Set<Int>
    /// By attraction, for each of its terms: how many fellows stand in each domain.
    private var matchCounts: [Int: [[Int: Int]]] = [:]
    /// Attractions whose fellows stand somewhere, were it only on their way out.
    private var occupied: Set<Int> = []

    init(of arrivals: [(pod: Int, node: Int)], _ interPodAffinity: InterPodAffinity) {
        self.interPodAffinity = interPodAffinity
        affinityTerms = Set(arrivals.compactMap { interPodAffinity.ownAffinityTerms[$0.pod] })
        for number in affinityTerms {
            matchCounts[number] = Array(repeating: [:], count: interPodAffinity.affinityTerms[number].terms.count)
        }
    }

    /// Everybody whom the wave's pods may seek.
    var matchingPods: Set<Int> {
        affinityTerms.reduce(into: []) { $0.formUnion(interPodAffinity.affinityTerms[$1].selected) }
    }

    mutating func add(_ matchingPod: Int, on node: Int) {
        for number in interPodAffinity.selectingAffinityTerms[matchingPod, default: []].intersection(affinityTerms) {
            for place in interPodAffinity.affinityTerms[number].domains.indices {
                guard let domain = interPodAffinity.affinityTerms[number].domains[place].ofNode[node] else { continue }
                matchCounts[number]?[place][domain, default: 0] += 1
                occupied.insert(number)
            }
        }
    }

    /// Notes a fellow that nobody can rely on.
    mutating func addLeaving(_ matchingPod: Int, on node: Int) {
        for number in interPodAffinity.selectingAffinityTerms[matchingPod, default: []].intersection(affinityTerms) {
            let domains = interPodAffinity.affinityTerms[number].domains
            if domains.contains(where: { $0.ofNode[node] != nil }) { occupied.insert(number) }
        }
    }

    /// A domain of one of the terms that an attraction has.
    struct AffinityTermDomain: Hashable {
        var termSet: Int
        var term: Int
        var domain: Int
    }

    /// Where a fellow is found before and after it changes its node.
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

    /// Notes that a fellow is there at any time, whichever it is.
    mutating func keepOne(at place: AffinityTermDomain) {
        matchCounts[place.termSet]?[place.term][place.domain, default: 0] += 1
        occupied.insert(place.termSet)
    }

    func satisfiesAffinity(_ arrival: (pod: Int, node: Int)) -> Bool { unmetTerm(of: arrival) == nil }

    /// The first term that finds no fellow in its domain.
    func unmetTerm(of arrival: (pod: Int, node: Int)) -> (term: PodAffinityTerm, domains: TopologyLabelValueIndex)? {
        guard let number = interPodAffinity.ownAffinityTerms[arrival.pod], let counts = matchCounts[number] else {
            return nil
        }
        let unmet = counts.indices.first { place in
            let domain = interPodAffinity.affinityTerms[number].domains[place].ofNode[arrival.node]
            return domain.map { counts[place][$0, default: 0] == 0 } ?? true
        }
        return unmet.map {
            (interPodAffinity.affinityTerms[number].terms[$0], interPodAffinity.affinityTerms[number].domains[$0])
        }
    }

    /// Whose turn it is: a pod that finds its fellows or needs none, else one that may be the first of its kind.
    ///
    /// One whose coming takes the right to be the first from nobody else goes before others. Where each would take it
    /// from another one is taken as they come, so that a wave may be refused there which a luckier order would save.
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

    /// A pod may come though no fellow stands anywhere if it matches its own terms and its node has all the labels.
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
