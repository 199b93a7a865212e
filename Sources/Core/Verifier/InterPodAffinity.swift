import ClusterModel
import PlanModel

/// The required pod affinity and anti-affinity terms of a cluster, with the pods that have or match them.
struct InterPodAffinity: Sendable {
    /// A required anti-affinity term.
    struct AntiAffinityTerm: Sendable {
        var term: PodAffinityTerm
        var domains: TopologyDomainIndex
        fileprivate var query: Int
        /// The unfinished pods that the term's selector matches.
        fileprivate(set) var selectedPods: [Int] = []
        fileprivate(set) var podsWithTerm: [Int] = []
    }

    /// The set of all required affinity terms of a pod. The scheduler needs pods that match all of them at once.
    struct AffinityTerms: Sendable {
        var terms: [PodAffinityTerm]
        /// The topology domains of each affinity term. Indexed by term.
        var domains: [TopologyDomainIndex]
        fileprivate var queries: [Int]
        /// The unfinished pods that match all required affinity terms of this set.
        fileprivate(set) var selected: [Int] = []
    }

    private(set) var antiAffinityTerms: [AntiAffinityTerm] = []
    private(set) var affinityTerms: [AffinityTerms] = []
    /// The anti-affinity terms that each pod has. Indexed by pod.
    private(set) var ownAntiAffinity: [[Int]]
    /// The anti-affinity terms that select each pod, in ascending order. Indexed by pod.
    private(set) var matchingAntiAffinity: [[Int]]
    /// For each pod with required pod affinity: the index of its `AffinityTerms`.
    private(set) var ownAffinityTerms: [Int: Int] = [:]
    /// For each pod: the indices of the `AffinityTerms` that the pod matches.
    private(set) var selectingAffinityTerms: [Int: Set<Int>] = [:]

    init(_ cluster: Cluster, _ selections: inout PodSelectorEvaluator) {
        ownAntiAffinity = Array(repeating: [], count: cluster.pods.count)
        matchingAntiAffinity = ownAntiAffinity
        var antiAffinityNumbers: [PodAffinityTerm: Int] = [:]
        var affinityNumbers: [[PodAffinityTerm]: Int] = [:]
        let podIndices = cluster.podIndices { !$0.podAntiAffinity.isEmpty || !$0.podAffinity.isEmpty }
        for index in podIndices where !cluster.pods[index].isFinished {
            for term in cluster.pods[index].podAntiAffinity {
                let number = antiAffinityNumbers[term] ?? antiAffinityTerms.count
                if number == antiAffinityTerms.count {
                    antiAffinityNumbers[term] = number
                    let domains = selections.domains(term.topologyKey, of: cluster.nodes)
                    antiAffinityTerms.append(
                        AntiAffinityTerm(term: term, domains: domains, query: selections.register(term))
                    )
                }
                if antiAffinityTerms[number].podsWithTerm.last == index { continue }
                antiAffinityTerms[number].podsWithTerm.append(index)
                ownAntiAffinity[index].append(number)
            }
            let terms = cluster.pods[index].podAffinity
            if terms.isEmpty { continue }
            let number = affinityNumbers[terms] ?? affinityTerms.count
            if number == affinityTerms.count {
                affinityNumbers[terms] = number
                let domains = terms.map { selections.domains($0.topologyKey, of: cluster.nodes) }
                affinityTerms.append(
                    AffinityTerms(terms: terms, domains: domains, queries: terms.map { selections.register($0) })
                )
            }
            ownAffinityTerms[index] = number
        }
    }

    /// Stores which pods each affinity and anti-affinity term selects. Call this method only after `selections` has
    /// evaluated its pod selectors.
    mutating func fill(from selections: PodSelectorEvaluator, cluster: Cluster) {
        for number in antiAffinityTerms.indices {
            antiAffinityTerms[number].selectedPods = selections.pods[antiAffinityTerms[number].query]
            for pod in antiAffinityTerms[number].selectedPods { matchingAntiAffinity[pod].append(number) }
        }
        for (number, ownAffinityTerms) in affinityTerms.enumerated() {
            let smallest = ownAffinityTerms.queries.map { selections.pods[$0] }.min { $0.count < $1.count } ?? []
            let selected =
                ownAffinityTerms.terms.count == 1
                ? smallest
                : smallest.filter { pod in
                    ownAffinityTerms.terms.allSatisfy { $0.selects(cluster.pods[pod], namespaces: cluster.namespaces) }
                }
            affinityTerms[number].selected = selected
            for pod in selected { selectingAffinityTerms[pod, default: []].insert(number) }
        }
    }
}

extension InterPodAffinity {
    /// For each anti-affinity term: the number of pods in each topology domain. The counts are updated as pods move.
    struct MatchCounts: Sendable {
        /// For each anti-affinity term and topology domain: the number of pods that the term's selector matches.
        private(set) var selectedPodCounts: [[Int: Int]]
        private(set) var podsWithTermCounts: [[Int: Int]]

        init(_ interPodAffinity: InterPodAffinity) {
            selectedPodCounts = Array(repeating: [:], count: interPodAffinity.antiAffinityTerms.count)
            podsWithTermCounts = selectedPodCounts
        }

        mutating func add(_ count: Int, _ pod: Int, on node: Int, of interPodAffinity: InterPodAffinity) {
            if selectedPodCounts.isEmpty { return }
            for number in interPodAffinity.matchingAntiAffinity[pod] {
                guard let domain = interPodAffinity.antiAffinityTerms[number].domains.ofNode[node] else { continue }
                selectedPodCounts[number][domain, default: 0] += count
            }
            for number in interPodAffinity.ownAntiAffinity[pod] {
                guard let domain = interPodAffinity.antiAffinityTerms[number].domains.ofNode[node] else { continue }
                podsWithTermCounts[number][domain, default: 0] += count
            }
        }
    }
}
