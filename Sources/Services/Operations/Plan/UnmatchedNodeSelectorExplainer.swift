import ClusterModel
import Config

/// Explains why a label selector matches no node. The selector might be misspelt, or its node pool might be empty.
struct UnmatchedNodeSelectorExplainer {
    private let selector: LabelSelector
    private let cluster: Cluster

    /// The maximum number of labels or values that are suggested when a selector matches no node.
    private static let maxSuggestions = 6

    init(_ selector: LabelSelector, in cluster: Cluster) { (self.selector, self.cluster) = (selector, cluster) }

    /// A message that suggests existing labels. Nil if the selector matches a node.
    var problem: String? {
        if cluster.nodes.isEmpty || cluster.nodes.contains(where: { selector.matches($0.labels) }) { return nil }
        return "matches no node, because \(hint)"
    }

    private var hint: String {
        let labels = cluster.nodes.reduce(into: [String: Set<String>]()) { found, node in
            for (key, value) in node.labels { found[key, default: []].insert(value) }
        }
        for requirement in selector.matchExpressions {
            guard let values = labels[requirement.key] else {
                return
                    "no node has the label `\(requirement.key)` (available: \(nearest(to: requirement.key, in: labels.keys.sorted())))"
            }
            if !cluster.nodes.contains(where: { requirement.matches($0.labels) }) {
                let wanted = requirement.values.first ?? ""
                return
                    "no node meets the requirement on label `\(requirement.key)` (existing values: \(nearest(to: wanted, in: values.sorted())))"
            }
        }
        return "no node meets all of the requirements at once"
    }

    /// Lists the words that are most similar to `word`.
    private func nearest(to word: String, in words: [String]) -> String {
        let sorted = words.map { (distance($0, word), $0) }.sorted { $0 < $1 }.map(\.1)
        let rest = sorted.count - Self.maxSuggestions
        return sorted.prefix(Self.maxSuggestions).joined(separator: ", ") + (rest > 0 ? " and \(rest) more" : "")
    }

    /// Returns the edit distance between a label and a typed word. The word may omit a prefix such as `kubernetes.io/`.
    private func distance(_ label: String, _ word: String) -> Int {
        min(
            SpellingSuggestion.editDistance(label, word),
            SpellingSuggestion.editDistance(String(label.split(separator: "/").last ?? ""), word)
        )
    }
}
