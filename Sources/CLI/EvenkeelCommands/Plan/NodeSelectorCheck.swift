import ClusterModel
import Config

/// Tells a selector by which no node is meant: it is misspelt, or a loop over all pools has come to an empty one.
struct NodeSelectorCheck {
    private let text: String
    private let selector: LabelSelector
    private let cluster: Cluster

    /// So many labels are named.
    private static let maxSuggestions = 6

    /// - Parameter text: as it was typed.
    init(text: String, selector: LabelSelector, cluster: Cluster) {
        (self.text, self.selector, self.cluster) = (text, selector, cluster)
    }

    /// Names labels which nodes do have; nil where the selector matches some.
    var note: String? {
        if cluster.nodes.isEmpty || cluster.nodes.contains(where: { selector.matches($0.labels) }) { return nil }
        return "--selector \(text): matches no node, so the plan is empty: \(hint)"
    }

    private var hint: String {
        let labels = cluster.nodes.reduce(into: [String: Set<String>]()) { found, node in
            for (key, value) in node.labels { found[key, default: []].insert(value) }
        }
        for requirement in selector.matchExpressions {
            guard let values = labels[requirement.key] else {
                return
                    "no node has the label \(requirement.key); there are \(nearest(to: requirement.key, in: labels.keys.sorted()))"
            }
            if !cluster.nodes.contains(where: { requirement.matches($0.labels) }) {
                let wanted = requirement.values.first ?? ""
                return "the label \(requirement.key) has the values \(nearest(to: wanted, in: values.sorted()))"
            }
        }
        return "each part of it matches some nodes, but no node matches all of them"
    }

    /// The words that are most like it.
    private func nearest(to word: String, in words: [String]) -> String {
        let sorted = words.map { (distance($0, word), $0) }.sorted { $0 < $1 }.map(\.1)
        let rest = sorted.count - Self.maxSuggestions
        return sorted.prefix(Self.maxSuggestions).joined(separator: ", ") + (rest > 0 ? " and \(rest) more" : "")
    }

    /// How many characters to change, add or take out; a prefix of a label's domain costs nothing.
    private func distance(_ label: String, _ word: String) -> Int {
        min(
            SpellingSuggestion.distance(label, word),
            SpellingSuggestion.distance(String(label.split(separator: "/").last ?? ""), word)
        )
    }
}
