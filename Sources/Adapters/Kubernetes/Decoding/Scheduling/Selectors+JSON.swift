import ClusterModel

extension Toleration {
    /// Parses a toleration.
    ///
    /// - Parameter unknown: collects the names of fields and toleration operators that Evenkeel does not know.
    init(json cursor: inout JSONCursor, _ unknown: inout [String]) throws {
        var fields: [String: String] = [:]
        try cursor.object { cursor, key in
            switch key {
            case "key", "operator", "value", "effect", "tolerationSeconds": fields[key.text] = try cursor.scalar()
            default:
                if let name = try cursor.skip(key, knowing: .toleration) { unknown.append("tolerations.\(name)") }
            }
        }
        let operatorName = fields["operator"] ?? ""
        let order = NumericOperator(rawValue: operatorName)
        if order == nil, !["", "Equal", "Exists"].contains(operatorName) {
            unknown.append("tolerations.operator.\(operatorName)")
        }
        self.init(
            key: fields["key"].flatMap { $0.isEmpty ? nil : $0 },
            exists: operatorName == "Exists",
            value: fields["value"] ?? "",
            effect: fields["effect"].flatMap(Taint.Effect.init(rawValue:)),
            comparison: order,
            isPermanent: fields["tolerationSeconds"] == nil
        )
    }
}

extension NodeSelectorTerm {
    /// Parses a node selector. A node must match at least one of its terms.
    static func list(_ cursor: inout JSONCursor) throws -> [NodeSelectorTerm] {
        var terms: [NodeSelectorTerm] = []
        try cursor.object(at: "nodeSelectorTerms") { terms = try $0.list { try NodeSelectorTerm(json: &$0) } }
        return terms
    }

    init(json cursor: inout JSONCursor) throws {
        self.init()
        try cursor.object { cursor, key in
            switch key {
            case "matchExpressions": matchExpressions = try LabelSelector.Requirement.list(&cursor)
            case "matchFields": matchFields = try LabelSelector.Requirement.list(&cursor)
            default: try cursor.skip()
            }
        }
    }
}

extension NodeSelectorTerm {
    /// Parses a `TopologySelectorTerm`: each label must have one of the listed values.
    init(topology cursor: inout JSONCursor) throws {
        self.init()
        try cursor.object(at: "matchLabelExpressions") {
            matchExpressions = try LabelSelector.Requirement.list(&$0)
        }
        for index in matchExpressions.indices { matchExpressions[index].operator = .in }
    }
}

extension LabelSelector.Requirement {
    static func list(_ cursor: inout JSONCursor) throws -> [LabelSelector.Requirement] {
        try cursor.list { cursor in
            var requirement = LabelSelector.Requirement(key: "", operator: .exists)
            try cursor.object { cursor, key in
                switch key {
                case "key": requirement.key = try cursor.text()
                case "operator":
                    let operatorName = try cursor.text()
                    guard let known = Operator(rawValue: operatorName) else {
                        throw cursor.error(.unknownOperator(operatorName))
                    }
                    requirement.operator = known
                case "values": requirement.values = try cursor.strings()
                default: try cursor.skip()
                }
            }
            return requirement
        }
    }
}

extension LabelSelector {
    /// Parses a selector. Nil if the JSON value is null.
    init?(ifPresent cursor: inout JSONCursor) throws {
        if try cursor.takeNull() { return nil }
        try self.init(json: &cursor)
    }

    init(json cursor: inout JSONCursor) throws {
        self.init()
        try cursor.object { cursor, key in
            switch key {
            case "matchLabels": matchLabels = try cursor.map()
            case "matchExpressions": matchExpressions = try Requirement.list(&cursor)
            default: try cursor.skip()
            }
        }
    }
}
