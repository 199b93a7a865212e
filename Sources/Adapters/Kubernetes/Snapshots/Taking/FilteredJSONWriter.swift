import ClusterModel

/// Copies the JSON fields that an allowlist keeps, without white space.
struct FilteredJSONWriter {
    var json: [UInt8] = []
    /// Nil if the snapshot is not anonymized.
    private let anonymizer: NameAnonymizer?
    /// The key of the taint, toleration or selector requirement that is being copied.
    private var pairKey = ""
    /// The images to keep, besides those with `imagePullPolicy: Never`. Nil keeps all.
    var keptImages: Set<String>?
    /// True if the writer keeps the image of the container that is being copied, or one image of the pod.
    private var keepsImage = true
    /// True if the writer keeps the pod's `emptyDir` volumes in the snapshot. False for a pod that stores no data in
    /// them.
    var keepsEmptyDirs = true
    /// The folder with the pod's data among its `emptyDir` volumes.
    var emptyDirFolder: EmptyDirFolder?

    init(_ anonymizer: NameAnonymizer? = nil) { self.anonymizer = anonymizer }

    /// Copies a Kubernetes object, and writes its kind first.
    ///
    /// - Parameters:
    ///   - writtenAs: the API version in the user's manifest, if it differs.
    ///   - duties: the control plane components that a pod runs.
    ///   - hostFolder: the `hostPath` folder with a pod's data.
    mutating func write(
        _ type: KubernetesObjectType,
        writtenAs: String?,
        duties: String? = nil,
        hostFolder: String? = nil,
        _ members: [String: FieldAllowlist],
        _ cursor: inout JSONCursor
    ) throws {
        put("{\"kind\":\(quoted(type.kind))")
        if !type.apiVersion.isEmpty { put(",\"apiVersion\":\(quoted(type.apiVersion))") }
        if let writtenAs { put(",\"\(Self.writtenAs)\":\(quoted(writtenAs))") }
        if let duties { put(",\"\(Self.duties)\":\(quoted(duties))") }
        if let hostFolder { put(",\"\(Self.hostFolder)\":\(quoted(rename(hostFolder, .name)))") }
        if let folder = emptyDirFolder {
            let (path, content) = (quoted(rename(folder.path, .name)), quoted(folder.content.rawValue))
            put(",\"\(EmptyDirFolder.snapshotKey)\":{\"path\":\(path),\"content\":\(content)}")
        }
        try copyMembers(members, knowing: nil, &cursor, isFirst: false)
        put("}")
    }

    static let writtenAs = "writtenAs"
    static let duties = "duties"
    static let hostFolder = "hostFolder"

    private mutating func put(_ text: String) { json += Array(text.utf8) }

    private mutating func copy(_ allowlist: FieldAllowlist, _ cursor: inout JSONCursor) throws {
        switch allowlist {
        case .verbatim, .clusterUID: try copyUnchanged(&cursor)
        case .amounts:
            var ahead = cursor
            for name in try ahead.map().keys { anonymizer?.keepKey(ofResource: name) }
            try copyUnchanged(&cursor)
        case .ifImageIsKept(let allowlist), .emptyDir(let allowlist): try copy(allowlist, &cursor)
        case .presence:
            try cursor.skip()
            put("{}")
        case .labels, .attributes, .annotations: try copyMap(allowlist, &cursor)
        case .list(let element): try copyList(element, &cursor)
        case .conditions: try copyConditions(&cursor)
        case .object(let members): try copyObject(members, knowing: nil, &cursor)
        case .strict(let members, let known): try copyObject(members, knowing: known, &cursor)
        case .etcdServersFlag:
            let hosts = try Self.etcdHosts(cursor).map { rename($0, .name) }
            try cursor.skip()
            put("[\(quoted(APIServerPod.etcdServersFlag(naming: hosts)))]")
        case .name, .image, .key, .value, .leaseHolder, .expression: put(quoted(rename(try cursor.text(), allowlist)))
        }
    }

    private static func etcdHosts(_ cursor: JSONCursor) throws -> [String] {
        var ahead = cursor
        return APIServerPod.etcdHosts(in: try ahead.strings())
    }

    private func rename(_ text: String, _ allowlist: FieldAllowlist) -> String {
        var text = text
        if case .leaseHolder = allowlist { text = text.lastIndex(of: "_").map { String(text[...$0]) } ?? text }
        guard let anonymizer else { return text }
        return switch allowlist {
        case .image: anonymizer.image(text)
        case .key: anonymizer.key(text)
        case .value: anonymizer.value(text, of: pairKey)
        case .expression: anonymizer.expression(text)
        default: anonymizer.name(text)
        }
    }
}

// MARK: Objects and arrays

extension FilteredJSONWriter {
    private mutating func copyObject(
        _ members: [String: FieldAllowlist],
        knowing known: SkippableJSONFields?,
        _ cursor: inout JSONCursor
    ) throws {
        let outer = (pairKey, keepsImage)
        defer { (pairKey, keepsImage) = outer }
        if case .key? = members["key"] {
            var ahead = cursor
            let fields = try ahead.map()
            pairKey = fields["key"] ?? ""
            if ["Gt", "Lt"].contains(fields["operator"]) { anonymizer?.keepNumbers(of: pairKey) }
        }
        if let keptImages, case .ifImageIsKept? = members["image"] {
            var ahead = cursor
            let fields = try ahead.map()
            keepsImage = fields["imagePullPolicy"] == "Never" || keptImages.contains(fields["image"] ?? "")
        }
        if let keptImages, members["imagePullSecrets"] != nil {
            keepsImage = try !keptImages.isEmpty && !keptImages.isDisjoint(with: Self.images(inPodSpec: cursor))
        }
        put("{")
        try copyMembers(members, knowing: known, &cursor, isFirst: true)
        put("}")
    }

    private static func images(inPodSpec cursor: JSONCursor) throws -> [String] {
        var (ahead, images) = (cursor, [String]())
        try ahead.object { cursor, key in
            guard key.is("containers") || key.is("initContainers") else { return try cursor.skip() }
            images += try cursor.list { try $0.map()["image"] ?? "" }
        }
        return images
    }

    /// Copies an object's members. A null is omitted like a missing member.
    private mutating func copyMembers(
        _ members: [String: FieldAllowlist],
        knowing known: SkippableJSONFields?,
        _ cursor: inout JSONCursor,
        isFirst: Bool
    ) throws {
        var isFirst = isFirst
        try cursor.object { cursor, key in
            let name = key.text
            let allowlist = members[name]
            if try cursor.peek() == .null { return try cursor.skip() }
            if case .etcdServersFlag? = allowlist, try Self.etcdHosts(cursor).isEmpty { return try cursor.skip() }
            if case .ifImageIsKept? = allowlist, !keepsImage { return try cursor.skip() }
            if case .emptyDir? = allowlist, !keepsEmptyDirs { return try cursor.skip() }
            if case .clusterUID? = allowlist, anonymizer != nil { return try cursor.skip() }
            if allowlist == nil {
                guard let known else { return try cursor.skip() }
                guard try cursor.skip(key, knowing: known) != nil else { return }
            }
            put("\(isFirst ? "" : ",")\(quoted(name)):")
            isFirst = false
            if let allowlist { try copy(allowlist, &cursor) } else { put("true") }
        }
    }

    private mutating func copyList(_ element: FieldAllowlist, _ cursor: inout JSONCursor) throws {
        put("[")
        var isFirst = true
        try cursor.array { cursor in
            if !isFirst { put(",") }
            isFirst = false
            try copy(element, &cursor)
        }
        put("]")
    }

    /// Copies labels, annotations or device attributes.
    private mutating func copyMap(_ allowlist: FieldAllowlist, _ cursor: inout JSONCursor) throws {
        put("{")
        var isFirst = true
        try cursor.object { cursor, key in
            let name = key.text
            if case .annotations = allowlist, !AnnotationAllowlist.contains(name) { return try cursor.skip() }
            put("\(isFirst ? "" : ",")\(quoted(alias(name, in: allowlist))):")
            isFirst = false
            switch allowlist {
            case .attributes(let value): try copy(value, &cursor)
            case .annotations: put(quoted(aliasedAnnotation(name, try cursor.text())))
            default:
                let text = try cursor.text()
                put(quoted(anonymizer?.value(text, of: name) ?? text))
            }
        }
        put("}")
    }

    private func alias(_ name: String, in allowlist: FieldAllowlist) -> String {
        guard let anonymizer else { return name }
        return switch allowlist {
        case .labels: anonymizer.key(name)
        case .attributes: anonymizer.attribute(name)
        default: name
        }
    }

    private func aliasedAnnotation(_ name: String, _ text: String) -> String {
        let text = AnnotationAllowlist.value(text, of: name)
        return anonymizer?.annotation(text, of: name) ?? text
    }

    private mutating func copyConditions(_ cursor: inout JSONCursor) throws {
        put("[")
        var isFirst = true
        try cursor.array { cursor in
            var ahead = cursor
            let fields = try ahead.map()
            let type = fields["type"] ?? ""
            let isPartOfStart = fields["status"] == "True" && Self.startConditions.contains(type)
            guard isPartOfStart || Self.conditions.contains(type) || NodeMaintenanceByOthers.reads(condition: type)
            else {
                return try cursor.skip()
            }
            if !isFirst { put(",") }
            isFirst = false
            try copyObject(Self.condition, knowing: nil, &cursor)
        }
        put("]")
    }

    /// The times of these conditions show how long a pod took to start.
    private static let startConditions: Set<String> = [
        "PodScheduled", "PodReadyToStartContainers", "Initialized", "ContainersReady",
    ]
    private static let conditions: Set<String> = JobFailureRules.terminalConditions.union([
        "Ready", "PodResizePending", "DisruptionAllowed", "ReplicaFailure", EtcdMemberProblem.condition,
        VirtualMachineInstance.migratableCondition,
    ])
    private static let condition: [String: FieldAllowlist] = [
        "type": .verbatim, "status": .verbatim, "reason": .verbatim, "lastTransitionTime": .verbatim,
        "lastHeartbeatTime": .verbatim,
    ]

    private mutating func copyUnchanged(_ cursor: inout JSONCursor) throws {
        cursor.skipSpace()
        let start = cursor.offset
        try cursor.skip()
        var isInText = false
        var isEscaped = false
        for byte in cursor.bytes[start..<cursor.offset] where isInText || byte > 0x20 {
            json.append(byte)
            if byte == UInt8(ascii: "\""), !isEscaped { isInText.toggle() }
            isEscaped = byte == UInt8(ascii: "\\") && !isEscaped
        }
    }
}
