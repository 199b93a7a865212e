import ClusterModel

/// The `requiredDuringScheduling…` rules of a pod's `affinity`. Preferred rules are not included.
struct RequiredAffinity: Hashable {
    var nodes: [NodeSelectorTerm] = []
    var pods: [UnresolvedAffinityTerm] = []
    var antiPods: [UnresolvedAffinityTerm] = []
    /// The names of fields that are set but unknown to Evenkeel.
    var unknownFields: [String] = []

    init() {}

    init(json cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "nodeAffinity": try readRequired(&cursor) { $0.nodes = try NodeSelectorTerm.list(&$1) }
            case "podAffinity": try readRequired(&cursor) { $0.pods = try $0.terms(&$1) }
            case "podAntiAffinity": try readRequired(&cursor) { $0.antiPods = try $0.terms(&$1) }
            default: try skipField(&cursor, key)
            }
        }
    }

    private mutating func readRequired(
        _ cursor: inout JSONCursor,
        _ read: (inout RequiredAffinity, inout JSONCursor) throws -> Void
    ) throws {
        try cursor.object { cursor, key in
            switch key {
            case "requiredDuringSchedulingIgnoredDuringExecution": try read(&self, &cursor)
            default: try skipField(&cursor, key)
            }
        }
    }

    private mutating func skipField(_ cursor: inout JSONCursor, _ key: JSONStringSlice) throws {
        if let name = try cursor.skip(key, knowing: .affinity) { unknownFields.append("affinity.\(name)") }
    }

    private mutating func terms(_ cursor: inout JSONCursor) throws -> [UnresolvedAffinityTerm] {
        try cursor.list { try UnresolvedAffinityTerm(json: &$0, &unknownFields) }
    }
}

/// A pod affinity term as written in the pod spec. The pod's own namespace and labels (for `matchLabelKeys`) are not
/// filled in yet.
struct UnresolvedAffinityTerm: Hashable {
    private var term = PodAffinityTerm(selector: nil, namespaces: [], topologyKey: "")
    private var matchKeys: [String] = []
    private var mismatchKeys: [String] = []

    /// Parses a pod affinity or anti-affinity term, and adds the names of unknown fields to `unknown`.
    init(json cursor: inout JSONCursor, _ unknown: inout [String]) throws {
        try cursor.object { cursor, key in
            switch key {
            case "labelSelector": term.selector = try LabelSelector(ifPresent: &cursor)
            case "namespaces": term.namespaces = try cursor.strings()
            case "namespaceSelector": term.namespaceSelector = try LabelSelector(ifPresent: &cursor)
            case "topologyKey": term.topologyKey = try cursor.text()
            case "matchLabelKeys": matchKeys = try cursor.strings()
            case "mismatchLabelKeys": mismatchKeys = try cursor.strings()
            default:
                if let name = try cursor.skip(key, knowing: .nothing) { unknown.append("affinity.\(name)") }
            }
        }
    }

    /// Completes an affinity term from a pod's spec with that pod's namespace and labels. Without `namespaces` and
    /// `namespaceSelector`, the term applies to the pod's own namespace.
    func term(of pod: PodID, _ labels: Labels) -> PodAffinityTerm {
        var term = term
        term.selector?.addLabelKeys(matchKeys, .in, with: labels)
        term.selector?.addLabelKeys(mismatchKeys, .notIn, with: labels)
        if term.namespaces.isEmpty, term.namespaceSelector == nil { term.namespaces = [pod.namespace] }
        return term
    }
}

extension LabelSelector {
    /// Adds the selector requirements that follow from `matchLabelKeys` or `mismatchLabelKeys`. The API server adds
    /// these requirements to a pod, but not to a pod template.
    fileprivate mutating func addLabelKeys(_ keys: [String], _ comparison: Requirement.Operator, with labels: Labels) {
        for key in keys {
            let isWritten = matchExpressions.contains { $0.key == key && $0.operator == comparison }
            guard !isWritten, let value = labels[key] else { continue }
            matchExpressions.append(Requirement(key: key, operator: comparison, values: [value]))
        }
    }
}
