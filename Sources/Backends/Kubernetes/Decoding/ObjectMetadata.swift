import ClusterModel

/// The metadata that every object carries, as far as it matters here.
struct ObjectMetadata {
    var name = ""
    var namespace = ""
    var uid = ""
    var resourceVersion = ""
    var generation = 0
    var labels: Labels = [:]
    /// Those that were asked for.
    var annotations: Labels = [:]
    var isTerminating = false
    /// When a terminating object's grace is over.
    var endsBy: Instant?
    /// Of a terminating object.
    var finalizers: [String] = []
    /// Seconds that a terminating object is given (`deletionGracePeriodSeconds`).
    var deletionGrace: Int?
    var owner: OwnerReference?

    /// An object that names no namespace is in `default`.
    var namespaceOrDefault: String { namespace.isEmpty ? "default" : namespace }

    var id: PodID { PodID(namespace: namespaceOrDefault, name: name) }

    /// Which annotations are kept: they can be long, and most are nobody's business here.
    enum AnnotationFilter {
        case all
        case one(String)
        case only([String])
        case none
    }

    mutating func read(
        _ cursor: inout JSONCursor,
        _ shared: ParseCache = ParseCache(),
        annotations wanted: AnnotationFilter = .all
    ) throws {
        try cursor.object { cursor, key in
            switch key {
            case "name": name = try shared.variableField(.name, &cursor) { try $0.text() }
            case "namespace": namespace = try shared.text(&cursor) ?? ""
            case "uid": uid = try shared.variableField(.uid, &cursor) { try $0.text() }
            case "resourceVersion": resourceVersion = try shared.variableField(.text, &cursor) { try $0.text() }
            case "generation": generation = try cursor.integer() ?? 0
            case "labels":
                labels = try shared.variableField(.labels, &cursor) { try shared.labels.value(&$0) { try $0.map() } }
            case "annotations": try readAnnotations(&cursor, shared, wanted)
            case "deletionTimestamp":
                let moment = try cursor.scalar()
                isTerminating = moment != nil
                endsBy = moment.flatMap { Instant(text: $0) }
            case "deletionGracePeriodSeconds": deletionGrace = try cursor.integer(in: 0...Int(Int32.max))
            case "finalizers" where isTerminating: finalizers = try cursor.strings()
            case "ownerReferences": owner = try shared.owners.value(&cursor) { try Self.controller(&$0) }
            default: try shared.skip(&cursor)
            }
        }
    }

    private mutating func readAnnotations(
        _ cursor: inout JSONCursor,
        _ shared: ParseCache,
        _ wanted: AnnotationFilter
    ) throws {
        switch wanted {
        case .all: annotations = try cursor.map()
        case .none: try cursor.skip()
        case .one(let name): try readAnnotations(&cursor, shared, .only([name]))
        case .only(let names):
            try cursor.object { cursor, key in
                if let name = names.first(where: key.is) {
                    annotations[name] = try cursor.scalar()
                } else {
                    try shared.skip(&cursor)
                }
            }
        }
    }

    private static func controller(_ cursor: inout JSONCursor) throws -> OwnerReference? {
        var controller: OwnerReference?
        try cursor.array { cursor in
            var reference = OwnerReference(kind: "", name: "")
            var controls = false
            try cursor.object { cursor, key in
                switch key {
                case "kind": reference.kind = try cursor.text()
                case "name": reference.name = try cursor.text()
                case "uid": reference.uid = try cursor.text()
                case "controller": controls = try cursor.boolean()
                default: try cursor.skip()
                }
            }
            if controls { controller = reference }
        }
        return controller
    }
}
