import ClusterModel

/// Objects as a snapshot holds them: what the readers look at, and nothing else.
struct SnapshotObjects: Sendable {
    /// One object a line, with a comma behind each but the last.
    private(set) var json: [UInt8] = []

    private mutating func append(_ other: [UInt8]) {
        if other.isEmpty { return }
        if !json.isEmpty { json += [UInt8(ascii: ","), UInt8(ascii: "\n")] }
        json += other
    }

    mutating func merge(_ other: SnapshotObjects) { append(other.json) }

    /// - Parameters:
    ///   - version: in which its author writes the object; nil where it is not known.
    ///   - pod: what was read, if it is one: some of it only its containers tell.
    mutating func add(_ type: ObjectType, writtenAs version: String?, _ pod: Pod?, _ cursor: JSONCursor) throws {
        var cursor = cursor
        var writer = FilteredJSONWriter()
        let old = version.flatMap { Self.mayBeRemoved($0) ? $0 : nil }
        if type.isKnown {
            guard try Self.isRelevant(type, cursor) else { return }
            let isIdle = try ObjectType.controllers.contains(type.kind) && Self.isScaledToZero(cursor)
            let other = old == type.apiVersion ? nil : old
            let members = FieldAllowlist.members(of: type.kind, isIdle: isIdle)
            let (duties, folder) = (pod?.components?.text, pod?.hostFolder)
            writer.keepsEmptyDirs = pod?.hasEmptyDir ?? true
            try writer.write(type, writtenAs: other, duties: duties, hostFolder: folder, members, &cursor)
        } else {
            guard let old else { return }
            let type = ObjectType(kind: type.kind, apiVersion: old)
            try writer.write(type, writtenAs: nil, FieldAllowlist.nameOnly, &cursor)
        }
        append(writer.json)
    }

    /// Kubernetes removes only versions of its own APIs that were never declared stable.
    private static func mayBeRemoved(_ version: String) -> Bool {
        guard version.contains("alpha") || version.contains("beta") else { return false }
        let group = version.prefix { $0 != "/" }
        return !group.contains(".") || group.hasSuffix(".k8s.io")
    }

    /// Of some kinds a cluster has thousands, and few of them tell anything.
    private static func isRelevant(_ type: ObjectType, _ cursor: JSONCursor) throws -> Bool {
        var ahead = cursor
        switch type.kind {
        case "Lease":
            let lease = try LeaderLease(json: &ahead, ParseCache())
            return lease.isElection || lease.apiHost != nil
        case "ResourceQuota": return try PodQuota(json: &ahead, ParseCache()).mayRefusePods
        case "Endpoints", "EndpointSlice": return try !APIServerAddresses(json: &ahead, ParseCache()).hosts.isEmpty
        case "ControllerRevision":
            var head = ObjectMetadata()
            try ahead.object(at: "metadata") { try head.read(&$0, annotations: .none) }
            return head.owner?.kind == "StatefulSet"
        default: return true
        }
    }

    private static func isScaledToZero(_ cursor: JSONCursor) throws -> Bool {
        var ahead = cursor
        var replicas: String?
        try ahead.object(at: "spec") { replicas = try $0.map()["replicas"] }
        return replicas == "0"
    }
}

extension SnapshotObjects {
    /// The same objects with other names.
    ///
    /// - Parameter aliases: has seen these objects before, unless it is to learn their names now.
    func renamed(_ aliases: NameAnonymizer) throws -> SnapshotObjects {
        var renamed = SnapshotObjects()
        try json.withUnsafeBufferPointer { buffer in
            var cursor = JSONCursor(buffer)
            while !cursor.isAtEnd() {
                var writer = FilteredJSONWriter(aliases)
                try Self.copy(&cursor, &writer, aliases)
                renamed.append(writer.json)
                _ = cursor.takeIf(",")
            }
        }
        return renamed
    }

    private static func copy(
        _ cursor: inout JSONCursor,
        _ writer: inout FilteredJSONWriter,
        _ aliases: NameAnonymizer
    ) throws {
        var ahead = cursor
        let fields = try ahead.map()
        let type = ObjectType(kind: fields["kind"] ?? "", apiVersion: fields["apiVersion"] ?? "")
        if type.kind == "Pod" {
            var head = ObjectMetadata()
            var pod = cursor
            try pod.object(at: "metadata") { try head.read(&$0, annotations: .none) }
            if head.owner?.kind == "StatefulSet" { aliases.keepNumber(ofPod: head.name) }
        }
        let members = type.isKnown ? FieldAllowlist.members(of: type.kind) : FieldAllowlist.nameOnly
        let (version, duties) = (fields[FilteredJSONWriter.writtenAs], fields[FilteredJSONWriter.duties])
        let folder = fields[FilteredJSONWriter.hostFolder]
        try writer.write(type, writtenAs: version, duties: duties, hostFolder: folder, members, &cursor)
    }
}
