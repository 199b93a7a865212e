import ClusterModel

/// Objects as a snapshot holds them: what the readers look at, and nothing else.
struct KeptObjects: Sendable {
    /// One object a line, with a comma behind each but the last.
    private(set) var json: [UInt8] = []

    private mutating func append(_ other: [UInt8]) {
        if other.isEmpty { return }
        if !json.isEmpty { json += [UInt8(ascii: ","), UInt8(ascii: "\n")] }
        json += other
    }

    mutating func merge(_ other: KeptObjects) { append(other.json) }

    /// - Parameters:
    ///   - version: in which its author writes the object; nil where it is not known.
    ///   - pod: what was read, if it is one: some of it only its containers tell.
    mutating func add(_ type: ObjectType, writtenAs version: String?, _ pod: Pod?, _ cursor: JSONCursor) throws {
        var cursor = cursor
        var writer = ShapeWriter()
        let old = version.flatMap { Self.mayBeRemoved($0) ? $0 : nil }
        if type.isKnown {
            guard try Self.matters(type, cursor) else { return }
            let isIdle = try ObjectType.controllers.contains(type.kind) && Self.isIdle(cursor)
            let other = old == type.apiVersion ? nil : old
            let members = Shape.members(of: type.kind, isIdle: isIdle)
            let (duties, folder) = (pod?.duties?.text, pod?.hostFolder)
            writer.keepsEmptyDirs = pod?.hasEmptyDir ?? true
            try writer.write(type, writtenAs: other, duties: duties, hostFolder: folder, members, &cursor)
        } else {
            guard let old else { return }
            let type = ObjectType(kind: type.kind, apiVersion: old)
            try writer.write(type, writtenAs: nil, Shape.example, &cursor)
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
    private static func matters(_ type: ObjectType, _ cursor: JSONCursor) throws -> Bool {
        var ahead = cursor
        switch type.kind {
        case "Lease":
            let lease = try LeaderLease(json: &ahead, SharedParts())
            return lease.isElection || lease.apiHost != nil
        case "ResourceQuota": return try PodQuota(json: &ahead, SharedParts()).mayRefusePods
        case "Endpoints", "EndpointSlice": return try !APIHosts(json: &ahead, SharedParts()).hosts.isEmpty
        case "ControllerRevision":
            var head = ObjectHead()
            try ahead.object(at: "metadata") { try head.read(&$0, annotations: .none) }
            return head.owner?.kind == "StatefulSet"
        default: return true
        }
    }

    private static func isIdle(_ cursor: JSONCursor) throws -> Bool {
        var ahead = cursor
        var replicas: String?
        try ahead.object(at: "spec") { replicas = try $0.map()["replicas"] }
        return replicas == "0"
    }
}

extension KeptObjects {
    /// The same objects with other names.
    ///
    /// - Parameter aliases: has seen these objects before, unless it is to learn their names now.
    func renamed(_ aliases: NameAliases) throws -> KeptObjects {
        var renamed = KeptObjects()
        try json.withUnsafeBufferPointer { buffer in
            var cursor = JSONCursor(buffer)
            while !cursor.isAtEnd() {
                var writer = ShapeWriter(aliases)
                try Self.copy(&cursor, &writer, aliases)
                renamed.append(writer.json)
                _ = cursor.takeIf(",")
            }
        }
        return renamed
    }

    private static func copy(_ cursor: inout JSONCursor, _ writer: inout ShapeWriter, _ aliases: NameAliases) throws {
        var ahead = cursor
        let fields = try ahead.map()
        let type = ObjectType(kind: fields["kind"] ?? "", apiVersion: fields["apiVersion"] ?? "")
        if type.kind == "Pod" {
            var head = ObjectHead()
            var pod = cursor
            try pod.object(at: "metadata") { try head.read(&$0, annotations: .none) }
            if head.owner?.kind == "StatefulSet" { aliases.keepNumber(ofPod: head.name) }
        }
        let members = type.isKnown ? Shape.members(of: type.kind) : Shape.example
        let (version, duties) = (fields[ShapeWriter.writtenAs], fields[ShapeWriter.duties])
        let folder = fields[ShapeWriter.hostFolder]
        try writer.write(type, writtenAs: version, duties: duties, hostFolder: folder, members, &cursor)
    }
}
