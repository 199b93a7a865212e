/// A term of a node selector. All its requirements must hold. A term without requirements matches nothing.
package struct NodeSelectorTerm: Hashable, Sendable {
    package var matchExpressions: [LabelSelector.Requirement]
    /// Requirements on `metadata.name`.
    package var matchFields: [LabelSelector.Requirement]

    package init(
        matchExpressions: [LabelSelector.Requirement] = [],
        matchFields: [LabelSelector.Requirement] = []
    ) {
        self.matchExpressions = matchExpressions
        self.matchFields = matchFields
    }

    package func matches(_ node: Node) -> Bool {
        if matchExpressions.isEmpty && matchFields.isEmpty { return false }
        return matchExpressions.allSatisfy { $0.matches(node.labels) }
            && matchFields.allSatisfy { $0.key == "metadata.name" && $0.matches(value: node.name) }
    }
}
