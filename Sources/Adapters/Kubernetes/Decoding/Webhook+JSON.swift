import ClusterModel

/// A validating or mutating webhook with `failurePolicy: Fail`, as parsed from its configuration.
struct FailClosedWebhook: Hashable, Sendable {
    var name = ""
    /// The kind and name of the webhook's configuration object.
    var configuration = ""
    /// The webhook's Service. Nil if the webhook is called by URL.
    var service: PodID?
    var scope = AdmissionWebhook.InterceptedRequests()
    var hasConditions = false
    var namespaceSelector = LabelSelector()
    var objectSelector = LabelSelector()

    /// Parses the webhooks that have a Service and `failurePolicy: Fail`, the default in
    /// `admissionregistration.k8s.io/v1`.
    static func parseAll(from cursor: inout JSONCursor) throws -> [FailClosedWebhook] {
        var found: [FailClosedWebhook] = []
        try cursor.array { cursor in
            var webhook = FailClosedWebhook()
            var mayFail = false
            try cursor.object { cursor, key in
                switch key {
                case "name": webhook.name = try cursor.text()
                case "failurePolicy": mayFail = try cursor.scalar() == "Ignore"
                case "clientConfig": try cursor.object(at: "service") { webhook.service = try Self.service(&$0) }
                case "rules": webhook.scope = try Self.scope(&cursor)
                case "matchConditions":
                    try cursor.array {
                        webhook.hasConditions = true
                        try $0.skip()
                    }
                case "namespaceSelector":
                    webhook.namespaceSelector = try LabelSelector(ifPresent: &cursor) ?? LabelSelector()
                case "objectSelector":
                    webhook.objectSelector = try LabelSelector(ifPresent: &cursor) ?? LabelSelector()
                default: try cursor.skip()
                }
            }
            let isSelective = !webhook.namespaceSelector.isEmpty || !webhook.objectSelector.isEmpty
            if isSelective, webhook.scope.remove(.pods) != nil { webhook.scope.insert(.somePods) }
            if !mayFail, webhook.service != nil { found.append(webhook) }
        }
        return found
    }

    private static func service(_ cursor: inout JSONCursor) throws -> PodID? {
        var head = ObjectMetadata()
        try head.read(&cursor, annotations: .none)
        return head.name.isEmpty ? nil : head.id
    }

    private static func scope(_ cursor: inout JSONCursor) throws -> AdmissionWebhook.InterceptedRequests {
        var scope = AdmissionWebhook.InterceptedRequests()
        try cursor.array { cursor in
            // Evenkeel needs only the webhook rules for the core API group (`""`). A resource with the same name in
            // another group is a different kind.
            var groups = [""]
            var operations: [String] = []
            var resources: [String] = []
            var isForNamespaces = true
            try cursor.object { cursor, key in
                switch key {
                case "apiGroups": groups = try cursor.strings()
                case "operations": operations = try cursor.list { try $0.text() }
                case "resources": resources = try cursor.list { try $0.text() }
                case "scope": isForNamespaces = try cursor.text() != "Cluster"
                default: try cursor.skip()
                }
            }
            func judges(_ operation: String, of names: Set<String>) -> Bool {
                !Set(groups).isDisjoint(with: ["", "*"]) && !names.union(["*/*"]).isDisjoint(with: resources)
                    && !Set(operations).isDisjoint(with: [operation, "*"])
            }
            if isForNamespaces, judges("CREATE", of: ["pods", "*"]) { scope.insert(.pods) }
            let bindings: Set = ["pods/binding", "pods/*", "*/binding"]
            if isForNamespaces, judges("CREATE", of: bindings) { scope.insert(.bindings) }
            let evictions: Set = ["pods/eviction", "pods/*", "*/eviction"]
            if isForNamespaces, judges("CREATE", of: evictions) { scope.insert(.evictions) }
            if judges("UPDATE", of: ["nodes", "*"]) { scope.insert(.nodes) }
        }
        return scope
    }
}
