import ClusterModel

/// The document is valid JSON, but contains no Kubernetes object.
enum NotKubernetesObjectError: Error {
    case unrecognized
    /// A `Table` response, which the API renders for display.
    case table
    /// A `Status` response: the API server refused the request for the objects.
    case errorStatus(String)
}

extension KubernetesObjectCollector {
    /// The top-level fields of a JSON document.
    private struct DocumentHeader {
        var type = KubernetesObjectType()
        var hasItems = false
        /// The position of `items`, if they come before the list's `kind` and must be parsed later.
        var deferredItems: JSONCursor?
        var server: JSONCursor?
        /// The event's `type`, if the document is a watch event.
        var eventType = ""
        var eventObject: JSONCursor?
        var message = ""
        /// True if the list has a `continue` token.
        var hasMorePages = false
    }

    /// Reads one document: a list of any kind, or a single object.
    ///
    /// kubectl writes a list's `items` before its `kind`. Items without their own `kind` then need a second pass.
    mutating func readDocument(_ cursor: inout JSONCursor, _ shared: JSONParseCache, depth: Int = 0) throws {
        if depth > Self.maxDepth { throw cursor.error("lists nested more than \(Self.maxDepth) levels deep") }
        guard try cursor.peek() == .object else { return try readArray(&cursor, shared, depth) }
        let start = cursor
        var header = DocumentHeader()
        try cursor.object { try readMember($1, &$0, of: &header, from: start, shared, depth) }
        let type = header.type
        if type.kind.isEmpty { return try readWithoutKind(header, from: start, shared, depth) }
        if type.kind == "Table" { throw NotKubernetesObjectError.table }
        if type.kind == "Status" { throw NotKubernetesObjectError.errorStatus(header.message) }
        if let item = type.itemType, item.isKnown { kinds.insert(item.kind) }
        if type.itemType?.kind == "Pod" {
            signsOfIncompleteness.podLists += 1
            if header.hasMorePages { signsOfIncompleteness.hasMorePods = true }
        }
        // An Evenkeel snapshot has the server version next to its items.
        if type.kind == "List", var server = header.server {
            self.reportedServerVersion = try APIServerVersion(json: &server)
        }
        if var items = header.deferredItems { return try readItems(&items, of: type.itemType, shared, depth) }
        if header.hasItems || type.isList { return }
        var again = start
        try read(type, &again, shared)
    }

    private mutating func readMember(
        _ key: JSONStringSlice,
        _ cursor: inout JSONCursor,
        of header: inout DocumentHeader,
        from start: JSONCursor,
        _ shared: JSONParseCache,
        _ depth: Int
    ) throws {
        switch key {
        case "kind": header.type.kind = try cursor.text()
        case "apiVersion": header.type.apiVersion = try cursor.text()
        case "metadata":
            guard try cursor.peek() == .object else { return try cursor.skip() }
            try cursor.object(at: "continue") { header.hasMorePages = try $0.stringSlice()?.text.isEmpty == false }
        case "items":
            header.hasItems = true
            if try header.type.itemType != nil || Self.itemsHaveKinds(cursor) {
                return try readItems(&cursor, of: header.type.itemType, shared, depth)
            }
            header.deferredItems = cursor
            try cursor.skip()
        // These keys identify the output of `kubectl version` or `/version`, which is not a Kubernetes object.
        case "serverVersion", "gitVersion":
            header.server = key.is("gitVersion") ? start : cursor
            try cursor.skip()
        case "type": header.eventType = try cursor.stringSlice()?.text ?? ""
        case "message": header.message = try cursor.stringSlice()?.text ?? ""
        case "object":
            header.eventObject = cursor
            try cursor.skip()
        case "namesReplacedAt": anonymizedAt = try cursor.stringSlice().flatMap { Instant(text: $0.text) }
        case "deprecatedAPIs", "notListed": try readFindings(&cursor, areAPIs: key.is("deprecatedAPIs"))
        case "missingImages": missingImages.merge(try readImagesByNode(&cursor)) { $1 }
        case "nodeImages": snapshotImages.merge(try readImagesByNode(&cursor)) { $1 }
        case "apiServers": snapshotServerVersions = try readVersions(&cursor)
        case "etcdMembers": etcdVersions = try readVersions(&cursor)
        case "upgradeEvidence": preUpgradeFacts.merge(try PreUpgradeClusterFacts(json: &cursor))
        default: try cursor.skip()
        }
    }

    /// Reads names of images for each node. An Evenkeel snapshot stores a few of them instead of full image lists.
    private func readImagesByNode(_ cursor: inout JSONCursor) throws -> [String: Set<String>] {
        var images: [String: Set<String>] = [:]
        guard try cursor.peek() == .object else {
            try cursor.skip()
            return images
        }
        try cursor.object { images[$1.text] = Set(try $0.strings()) }
        return images
    }

    /// Reads the version of a control plane component on each node. An Evenkeel snapshot stores the versions instead of
    /// the images of control plane pods.
    private func readVersions(_ cursor: inout JSONCursor) throws -> [String: Version] {
        guard try cursor.peek() == .object else {
            try cursor.skip()
            return [:]
        }
        return try cursor.map().compactMapValues { Version($0) }
    }

    /// Reads a list from an Evenkeel snapshot. If `areAPIs` is true, it holds the deprecated APIs in use. Otherwise it
    /// holds the resource kinds that Evenkeel could not list.
    private mutating func readFindings(_ cursor: inout JSONCursor, areAPIs: Bool) throws {
        guard try cursor.peek() == .array else { return try cursor.skip() }
        for fields in try cursor.list({ try $0.map() }) {
            if areAPIs, let name = fields["name"] {
                preUpgradeFacts.deprecatedAPIs.append(DeprecatedAPI(name: name, removedIn: fields["removedIn"] ?? ""))
            } else if let note = SnapshotWarning(notListed: fields) {
                notes.insert(note)
            }
        }
    }

    /// Reads a document without `kind`: the output of `kubectl version`, a watch event, or an object from a client
    /// library.
    private mutating func readWithoutKind(
        _ header: DocumentHeader,
        from start: JSONCursor,
        _ shared: JSONParseCache,
        _ depth: Int
    ) throws {
        if var server = header.server {
            self.reportedServerVersion = try APIServerVersion(json: &server)
        } else if var changed = header.eventObject {
            if header.eventType == "DELETED" {
                throw start.error("found `kubectl get --watch` output with DELETED events instead of a list")
            }
            try readDocument(&changed, shared, depth: depth + 1)
        } else if var items = header.deferredItems {
            guard try Self.holdsObjects(items) else { throw NotKubernetesObjectError.unrecognized }
            try readItems(&items, of: nil, shared, depth)
        } else if !header.hasItems {
            guard let type = try KubernetesObjectType(byFieldsOfObjectAt: start) else {
                throw NotKubernetesObjectError.unrecognized
            }
            var again = start
            try read(type, &again, shared)
        }
    }

    /// Reads a bare array, as `jq .items` prints it.
    private mutating func readArray(_ cursor: inout JSONCursor, _ shared: JSONParseCache, _ depth: Int) throws {
        guard try cursor.peek() == .array, try Self.holdsObjects(cursor) else {
            throw NotKubernetesObjectError.unrecognized
        }
        try readItems(&cursor, of: nil, shared, depth)
    }

    /// True if the array is empty, or its first item is a Kubernetes object.
    private static func holdsObjects(_ cursor: JSONCursor) throws -> Bool {
        var ahead = cursor
        guard try ahead.peek() == .array else { return false }
        try ahead.take("[")
        if ahead.takeIf("]") { return true }
        return try KubernetesObjectType(ofObjectAt: ahead) != nil
            || KubernetesObjectType(byFieldsOfObjectAt: ahead) != nil
    }

    /// True if the first item of the array has a `kind`.
    private static func itemsHaveKinds(_ cursor: JSONCursor) throws -> Bool {
        var ahead = cursor
        guard try ahead.peek() == .array else { return false }
        try ahead.take("[")
        return ahead.takeIf("]") ? false : try KubernetesObjectType(ofObjectAt: ahead) != nil
    }

    private static let maxDepth = 16

    private mutating func readItems(
        _ cursor: inout JSONCursor,
        of type: KubernetesObjectType?,
        _ shared: JSONParseCache,
        _ depth: Int
    ) throws {
        try cursor.array { cursor in
            let own =
                try type ?? KubernetesObjectType(ofObjectAt: cursor) ?? KubernetesObjectType(byFieldsOfObjectAt: cursor)
            guard let type = own else { return try cursor.skip() }
            if type.isList { return try readDocument(&cursor, shared, depth: depth + 1) }
            try read(type, &cursor, shared)
            shared.releasePages(cursor)
        }
    }
}
