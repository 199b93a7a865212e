import ClusterModel
import PlanModel

/// Evaluates many pod selectors in one pass over the pods. Equal selectors are evaluated only once. If a selector
/// requires a label, only pods with that label are tested.
struct PodSelectorEvaluator {
    private struct LabelPair: Hashable {
        var label: String
        var value: String
    }

    private var numbers: [PodAffinityTerm: Int] = [:]
    private var queries: [PodAffinityTerm] = []
    /// For each registered pod selector: the unfinished pods that it selects.
    private(set) var pods: [[Int]] = []
    private var domainsOfKey: [String: TopologyDomainIndex] = [:]

    /// Groups the nodes into topology domains, by the value of their label `key`.
    mutating func domains(_ key: String, of nodes: [Node]) -> TopologyDomainIndex {
        if let known = domainsOfKey[key] { return known }
        let domains = TopologyDomainIndex(key, of: nodes)
        domainsOfKey[key] = domains
        return domains
    }

    /// Registers the pod selector of an affinity term, and returns its index. After `fill(from:)` has run, `pods` has
    /// the selected pods at that index.
    mutating func register(_ term: PodAffinityTerm) -> Int {
        var query = term
        query.topologyKey = ""
        if let number = numbers[query] { return number }
        numbers[query] = queries.count
        queries.append(query)
        return queries.count - 1
    }

    mutating func fill(from cluster: Cluster) {
        pods = Array(repeating: [], count: queries.count)
        if queries.isEmpty { return }
        let (byPair, general) = selectorsByLabel()
        var memo = SelectorMatchCache()
        let selecting = cluster.mapByTemplate { pod in
            memo.selecting(pod) { pod in
                var candidates = general
                for (label, value) in pod.labels {
                    if let more = byPair[LabelPair(label: label, value: value)] { candidates += more }
                }
                return candidates.filter { queries[$0].selects(pod, namespaces: cluster.namespaces) }
            }
        }
        for (index, questions) in selecting.enumerated() where !questions.isEmpty && !cluster.pods[index].isFinished {
            for query in questions { pods[query].append(index) }
        }
    }

    /// Indexes the registered pod selectors by one label that each selector requires. Selectors that require no label
    /// are returned in `general`.
    private func selectorsByLabel() -> (byPair: [LabelPair: [Int]], general: [Int]) {
        var byPair: [LabelPair: [Int]] = [:]
        var general: [Int] = []
        for (number, query) in queries.enumerated() {
            let selector = query.selector
            if let label = selector?.matchLabels.min(by: { $0.key < $1.key }) {
                byPair[LabelPair(label: label.key, value: label.value), default: []].append(number)
            } else if let choice = selector?.matchExpressions.first(where: { $0.operator == .in }) {
                for value in Set(choice.values) {
                    byPair[LabelPair(label: choice.key, value: value), default: []].append(number)
                }
            } else if selector != nil {
                general.append(number)
            }
        }
        return (byPair, general)
    }
}

/// Maps each node to its topology domain. Each value of the topology label, such as a zone name, is one domain and gets
/// a number.
struct TopologyDomainIndex: Sendable {
    /// For each node: the number of its topology domain. Nil if the node lacks the topology label.
    private(set) var ofNode: [Int?] = []
    private(set) var values: [String] = []

    init(_ key: String, of nodes: [Node]) {
        var numbers: [String: Int] = [:]
        for node in nodes {
            guard let value = node.labels[key] else {
                ofNode.append(nil)
                continue
            }
            if numbers[value] == nil {
                numbers[value] = values.count
                values.append(value)
            }
            ofNode.append(numbers[value])
        }
    }
}
