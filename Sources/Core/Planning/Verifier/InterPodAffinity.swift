import ClusterModel

/// Which pods attract or repel which others, by number.
struct InterPodAffinity: Sendable {
    /// A required anti-affinity term.
    struct AntiAffinityTerm: Sendable {
        var term: PodAffinityTerm
        var domains: TopologyLabelValueIndex
        fileprivate var question: Int
        /// The unfinished pods that it selects, and those that have it.
        fileprivate(set) var selected: [Int] = []
        fileprivate(set) var holders: [Int] = []
    }

    /// All required affinity terms of a pod. The scheduler seeks pods that match all of them at once.
    struct AffinityTerms: Sendable {
        var terms: [PodAffinityTerm]
        /// By term.
        var domains: [TopologyLabelValueIndex]
        fileprivate var questions: [Int]
        /// The unfinished pods that all of the terms select.
        fileprivate(set) var selected: [Int] = []
    }

    private(set) var antiAffinityTerms: [AntiAffinityTerm] = []
    private(set) var affinityTerms: [AffinityTerms] = []
    /// By pod: the repulsions that it has.
    private(set) var held: [[Int]]
    /// By pod: the repulsions that select it, ascending.
    private(set) var matchingAntiAffinity: [[Int]]
    /// By pod: the attraction that it has.
    private(set) var ownAffinityTerms: [Int: Int] = [:]
    /// By pod: the attractions that select it.
    private(set) var selectingAffinityTerms: [Int: Set<Int>] = [:]

    init(_ cluster: Cluster, _ selections: inout PodSelectorQueries) {
        held = Array(repeating: [], count: cluster.pods.count)
        matchingAntiAffinity = held
        var repulsionNumbers: [PodAffinityTerm: Int] = [:]
        var attractionNumbers: [[PodAffinityTerm]: Int] = [:]
        let places = cluster.places { !$0.podAntiAffinity.isEmpty || !$0.podAffinity.isEmpty }
        for index in places where !cluster.pods[index].isFinished {
            for term in cluster.pods[index].podAntiAffinity {
                let number = repulsionNumbers[term] ?? antiAffinityTerms.count
                if number == antiAffinityTerms.count {
                    repulsionNumbers[term] = number
                    let domains = selections.domains(term.topologyKey, of: cluster.nodes)
                    antiAffinityTerms.append(
                        AntiAffinityTerm(term: term, domains: domains, question: selections.ask(term))
                    )
                }
                if antiAffinityTerms[number].holders.last == index { continue }
                antiAffinityTerms[number].holders.append(index)
                held[index].append(number)
            }
            let terms = cluster.pods[index].podAffinity
            if terms.isEmpty { continue }
            let number = attractionNumbers[terms] ?? affinityTerms.count
            if number == affinityTerms.count {
                attractionNumbers[terms] = number
                let domains = terms.map { selections.domains($0.topologyKey, of: cluster.nodes) }
                affinityTerms.append(
                    AffinityTerms(terms: terms, domains: domains, questions: terms.map { selections.ask($0) })
                )
            }
            ownAffinityTerms[index] = number
        }
    }

    /// Takes the answers over, once the selections are filled.
    mutating func fill(from selections: PodSelectorQueries, cluster: Cluster) {
        for number in antiAffinityTerms.indices {
            antiAffinityTerms[number].selected = selections.pods[antiAffinityTerms[number].question]
            for pod in antiAffinityTerms[number].selected { matchingAntiAffinity[pod].append(number) }
        }
        for (number, ownAffinityTerms) in affinityTerms.enumerated() {
            let smallest = ownAffinityTerms.questions.map { selections.pods[$0] }.min { $0.count < $1.count } ?? []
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
    /// How many pods stand in each domain, kept up to date while pods move.
    struct MatchCounts: Sendable {
        /// By repulsion and domain: pods that it selects, and pods that have it.
        private(set) var selected: [[Int: Int]]
        private(set) var holders: [[Int: Int]]

        init(_ interPodAffinity: InterPodAffinity) {
            selected = Array(repeating: [:], count: interPodAffinity.antiAffinityTerms.count)
            holders = selected
        }

        mutating func add(_ count: Int, _ pod: Int, on node: Int, of interPodAffinity: InterPodAffinity) {
            if selected.isEmpty { return }
            for number in interPodAffinity.matchingAntiAffinity[pod] {
                guard let domain = interPodAffinity.antiAffinityTerms[number].domains.ofNode[node] else { continue }
                selected[number][domain, default: 0] += count
            }
            for number in interPodAffinity.held[pod] {
                guard let domain = interPodAffinity.antiAffinityTerms[number].domains.ofNode[node] else { continue }
                holders[number][domain, default: 0] += count
            }
        }
    }
}
