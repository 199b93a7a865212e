import ClusterModel

/// A label selector in a plan file, in the same format as in Kubernetes.
struct PlanFileLabelSelector: Hashable, Codable {
    struct RequirementEntry: Hashable, Codable {
        var key: String
        var `operator`: String
        var values: [String]
    }

    var matchLabels: [String: String]
    var matchExpressions: [RequirementEntry]

    init(_ selector: LabelSelector) {
        matchLabels = selector.matchLabels
        matchExpressions = selector.matchExpressions.map {
            RequirementEntry(key: $0.key, operator: $0.operator.rawValue, values: $0.values)
        }
    }

    func selector(at path: String) throws(PlanFileError) -> LabelSelector {
        var requirements: [LabelSelector.Requirement] = []
        for (index, entry) in matchExpressions.enumerated() {
            guard let kind = LabelSelector.Requirement.Operator(rawValue: entry.operator) else {
                throw .value(
                    at: "\(path).matchExpressions[\(index)].operator",
                    found: entry.operator,
                    expected: "In, NotIn, Exists, DoesNotExist, Gt or Lt"
                )
            }
            requirements.append(LabelSelector.Requirement(key: entry.key, operator: kind, values: entry.values))
        }
        return LabelSelector(matchLabels: matchLabels, matchExpressions: requirements)
    }
}
