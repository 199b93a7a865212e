import ClusterModel

/// The objects of a snapshot as JSON, reduced to the fields that Evenkeel reads.
struct SnapshotObjectsJSON: Sendable {
    /// The objects, one per line, separated by commas.
    private(set) var json: [UInt8] = []

    private mutating func append(_ other: [UInt8]) {
        if other.isEmpty { return }
        if !json.isEmpty { json += [UInt8(ascii: ","), UInt8(ascii: "\n")] }
        json += other
    }

    mutating func merge(_ other: SnapshotObjectsJSON) { append(other.json) }

    /// Adds one Kubernetes object, reduced to the fields that Evenkeel reads.
    ///
    /// - Parameters:
    ///   - version: the API version of the object's manifest, if known.
    ///   - pod: the parsed pod, if the object is one. It supplies facts from omitted container fields.
    mutating func add(
        _ type: KubernetesObjectType,
        writtenAs version: String?,
        _ pod: Pod?,
        _ cursor: JSONCursor
    ) throws {
        let start = cursor
        var cursor = cursor
        var writer = FilteredJSONWriter()
        let old = version.flatMap { Self.mayBeRemoved($0) ? $0 : nil }
        if type.isKnown {
            guard try Self.isRelevant(type, cursor) else { return }
            let isIdle = try KubernetesObjectType.controllers.contains(type.kind) && Self.isScaledToZero(cursor)
            let other = old == type.apiVersion ? nil : old
            var members = FieldAllowlist.members(of: type.kind, isScaledToZero: isIdle)
            // The stop time is added below. A snapshot of a snapshot would otherwise have it twice.
            if pod != nil { members[PodStopTime.snapshotKey] = nil }
            let (duties, folder) = (pod?.components?.text, pod?.hostFolder)
            writer.keepsEmptyDirs = pod?.hasEmptyDir ?? true
            writer.emptyDirFolder = pod?.emptyDirFolder
            try writer.write(type, writtenAs: other, duties: duties, hostFolder: folder, members, &cursor)
            if let details = pod.flatMap({ SystemPodDetails($0, json: start) }) {
                writer.json.insert(contentsOf: details.snapshotMembers.utf8, at: writer.json.count - 1)
            }
            if let pod, !pod.isMirror, let stop = PodStopTime.seconds(of: pod, json: start) {
                let member = ",\(quoted(PodStopTime.snapshotKey)):\(Int(stop))"
                writer.json.insert(contentsOf: member.utf8, at: writer.json.count - 1)
            }
        } else {
            guard let old else { return }
            let type = KubernetesObjectType(kind: type.kind, apiVersion: old)
            try writer.write(type, writtenAs: nil, FieldAllowlist.nameOnly, &cursor)
        }
        append(writer.json)
    }

    /// True if a Kubernetes release might remove this API version. Kubernetes removes only the alpha and beta versions
    /// of its built-in APIs.
    private static func mayBeRemoved(_ version: String) -> Bool {
        guard version.contains("alpha") || version.contains("beta") else { return false }
        let group = version.prefix { $0 != "/" }
        return !group.contains(".") || group.hasSuffix(".k8s.io")
    }

    /// True if the snapshot should keep the object. For some kinds, a cluster has thousands of objects, and Evenkeel
    /// needs only a few of them.
    private static func isRelevant(_ type: KubernetesObjectType, _ cursor: JSONCursor) throws -> Bool {
        var ahead = cursor
        switch type.kind {
        case "Lease":
            let lease = try LeaderLease(json: &ahead, JSONParseCache())
            return lease.isElection || lease.isShort || lease.apiHost != nil
        case "ResourceQuota": return try PodResourceQuota(json: &ahead, JSONParseCache()).mayRefusePods
        case "Endpoints", "EndpointSlice": return try !APIServerAddresses(json: &ahead, JSONParseCache()).hosts.isEmpty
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

extension SnapshotObjectsJSON {
    /// Returns the same objects with anonymized names.
    ///
    /// - Parameter aliases: collects the names in a first pass, and replaces them in a second pass.
    func anonymized(_ aliases: NameAnonymizer) throws -> SnapshotObjectsJSON { try copied(aliases, keptImages: nil) }

    /// Returns the same objects with only these images, and those with `imagePullPolicy: Never`.
    func keepingImages(_ names: Set<String>) throws -> SnapshotObjectsJSON { try copied(nil, keptImages: names) }

    private func copied(_ aliases: NameAnonymizer?, keptImages: Set<String>?) throws -> SnapshotObjectsJSON {
        var renamed = SnapshotObjectsJSON()
        try json.withUnsafeBufferPointer { buffer in
            var cursor = JSONCursor(buffer)
            while !cursor.isAtEnd() {
                var writer = FilteredJSONWriter(aliases)
                writer.keptImages = keptImages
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
        _ aliases: NameAnonymizer?
    ) throws {
        var ahead = cursor
        let fields = try ahead.map()
        let type = KubernetesObjectType(kind: fields["kind"] ?? "", apiVersion: fields["apiVersion"] ?? "")
        if type.kind == "Pod" {
            var head = ObjectMetadata()
            var pod = cursor
            try pod.object(at: "metadata") { try head.read(&$0, annotations: .none) }
            if head.owner?.kind == "StatefulSet" { aliases?.keepOrdinal(ofPod: head.name) }
            pod = cursor
            try pod.object(at: "emptyDirFolder") { writer.emptyDirFolder = try EmptyDirFolder(json: &$0) }
        }
        let members = type.isKnown ? FieldAllowlist.members(of: type.kind) : FieldAllowlist.nameOnly
        let (version, duties) = (fields[FilteredJSONWriter.writtenAs], fields[FilteredJSONWriter.duties])
        let folder = fields[FilteredJSONWriter.hostFolder]
        try writer.write(type, writtenAs: version, duties: duties, hostFolder: folder, members, &cursor)
    }
}
