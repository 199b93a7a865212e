import ClusterModel

/// A topology spread constraint as written in the pod spec. Its `matchLabelKeys` are not yet resolved to the pod's
/// label values.
struct RawTopologySpreadConstraint: Hashable {
    private var constraint = TopologySpread(maxSkew: 1, topologyKey: "", selector: nil)
    private var labelKeys: [String] = []
    private var isRequired = true
    /// The names of fields that are set but unknown to Evenkeel.
    private(set) var unknownFields: [String] = []

    /// Parses the `DoNotSchedule` constraints. `ScheduleAnyway` constraints are only preferences, and are dropped.
    static func requiredConstraints(_ cursor: inout JSONCursor) throws -> [RawTopologySpreadConstraint] {
        try cursor.list { try RawTopologySpreadConstraint(json: &$0) }.filter(\.isRequired)
    }

    private init(json cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "maxSkew": constraint.maxSkew = try cursor.integer(in: 1...Int(Int32.max)) ?? 1
            case "topologyKey": constraint.topologyKey = try cursor.text()
            case "whenUnsatisfiable": isRequired = try cursor.text() != "ScheduleAnyway"
            case "labelSelector": constraint.selector = try LabelSelector(ifPresent: &cursor)
            case "minDomains": constraint.minDomains = try cursor.integer(in: 1...Int(Int32.max))
            case "nodeAffinityPolicy": constraint.nodeAffinityPolicy = try Self.policy(&cursor) ?? .honor
            case "nodeTaintsPolicy": constraint.nodeTaintsPolicy = try Self.policy(&cursor) ?? .ignore
            case "matchLabelKeys": labelKeys = try cursor.strings()
            default:
                if let name = try cursor.skip(key, knowing: .nothing) {
                    unknownFields.append("topologySpreadConstraints.\(name)")
                }
            }
        }
    }

    private static func policy(_ cursor: inout JSONCursor) throws -> TopologySpread.NodeInclusionPolicy? {
        try cursor.scalar().flatMap(TopologySpread.NodeInclusionPolicy.init(rawValue:))
    }

    /// Returns the constraint for a pod with these labels. With `matchLabelKeys`, the skew is computed only from pods
    /// that have the same values for these keys.
    func constraint(of labels: Labels) -> TopologySpread {
        guard var selector = constraint.selector, !labelKeys.isEmpty else { return constraint }
        for key in labelKeys {
            guard let value = labels[key], selector.matchLabels[key] != value else { continue }
            let same = LabelSelector.Requirement(key: key, operator: .in, values: [value])
            // Add the requirement from `matchLabelKeys` only if the selector lacks it. Since Kubernetes 1.34, the API
            // server adds this requirement itself.
            if !selector.matchExpressions.contains(same) { selector.matchExpressions.append(same) }
        }
        var constraint = constraint
        constraint.selector = selector
        return constraint
    }
}
