package import BackendAPI
package import ClusterModel
package import Foundation

/// A snapshot that Evenkeel writes. The file is an ordinary Kubernetes `List`, which other programs can read too.
package struct KubernetesSnapshot: ExportableClusterSnapshot {
    private var objects: SnapshotObjectsJSON
    private let kinds: Set<String>
    private let notes: Set<SnapshotWarning>
    private let server: APIServerVersion?
    private let emulated: Version?
    /// For each node: the images that are missing on it, among those used with `imagePullPolicy: Never`.
    private var missingImages: [String: [String]]
    /// The images that `objects` may show. Nil once the others are removed from it.
    private var keptImages: Set<String>?
    /// For each node whose images are known: those of them that another node might not be able to pull.
    private var nodeImages: [String: [String]]
    /// The version of the API server on each node. Stored separately, because the snapshot omits the image tags of the
    /// API server pods.
    private var serverVersions: [String: Version]
    /// The etcd version on each node.
    private var etcdVersions: [String: Version]
    package var preUpgradeFacts: PreUpgradeClusterFacts
    package var anonymizedAt: Instant?
    package let cluster: Cluster

    init(_ collector: consuming KubernetesObjectCollector) {
        objects = collector.keptObjects ?? SnapshotObjectsJSON()
        kinds = collector.kinds
        notes = collector.notes
        server = collector.reportedServerVersion
        emulated = collector.emulatedVersion
        preUpgradeFacts = collector.preUpgradeFacts
        anonymizedAt = collector.anonymizedAt
        let cluster = collector.cluster()
        self.cluster = cluster
        serverVersions = cluster.effectiveServerVersions
        etcdVersions = cluster.etcdVersions
        missingImages = cluster.nodes.reduce(into: [:]) { missing, node in
            if !node.missingImages.isEmpty { missing[node.name] = node.missingImages.sorted() }
        }
        let doubtful = ImagePullRiskFinder(cluster).doubtfulImages
        keptImages = Self.imagesThatPlansRead(in: cluster).union(doubtful.map(\.name))
        nodeImages = cluster.nodes.reduce(into: [:]) { images, node in
            if doubtful.isEmpty || node.images == nil { return }
            images[node.name] = Set(doubtful.filter { node.has($0) == true }.map(\.name)).sorted()
        }
    }

    /// Image names reveal which software a customer runs. So a snapshot keeps only the images that can cause a finding.
    private static func imagesThatPlansRead(in cluster: Cluster) -> Set<String> {
        let templates = cluster.templateRanges.map { cluster.pods[$0.lowerBound] }
        let withSecret = cluster.imagesWithPullSecret
        let alsoWithout = Set(templates.flatMap { $0.imagesUsedWithoutPullSecret(among: withSecret) })
        let used = templates.flatMap(\.images).filter {
            alsoWithout.contains($0.fullName) || cluster.sharedServices.registry(ofImage: $0.name) != nil
        }
        var names = Set(used.map(\.name))
        for pod in cluster.pods {
            guard case .other(let replacement) = pod.replacementSpec else { continue }
            for case .otherImage(let now, let next) in replacement.evictionRisks { names.formUnion([now, next]) }
        }
        return names
    }

    /// The facts without the hosts that are no nodes. An anonymized copy has lost these already.
    private var storedFacts: PreUpgradeClusterFacts {
        if keptImages == nil { return preUpgradeFacts }
        var (whole, facts) = (cluster, preUpgradeFacts)
        whole.upgradeCheckData = facts
        facts.addressSettings = ["": Set(whole.settingsByNode.values.joined())]
        return facts
    }

    /// The objects without the images that no plan needs. Which these are is known only after all objects are read.
    private func objectsWithKeptImages() throws -> SnapshotObjectsJSON {
        try keptImages.map(objects.keepingImages) ?? objects
    }

    /// Returns a copy of the snapshot in which all user-chosen names are replaced by aliases.
    ///
    /// - Returns: the copy, and the aliases of all names and of the single words in these names.
    package func anonymized() throws -> (
        snapshot: any ExportableClusterSnapshot, names: [(name: String, alias: String)]
    ) {
        let (aliases, objects) = (NameAnonymizer(), try objectsWithKeptImages())
        _ = try objects.anonymized(aliases)
        for setting in storedFacts.addressSettings.values.joined() { _ = setting.renamed(aliases) }
        for deleter in storedFacts.claimDeleters { _ = deleter.renamed(aliases) }
        aliases.assignAliases()
        var snapshot = self
        snapshot.objects = try objects.anonymized(aliases)
        snapshot.keptImages = nil
        func renamed(_ images: [String: [String]]) -> [String: [String]] {
            images.reduce(into: [:]) { $0[aliases.name($1.key)] = $1.value.map(aliases.image) }
        }
        (snapshot.missingImages, snapshot.nodeImages) = (renamed(missingImages), renamed(nodeImages))
        snapshot.serverVersions = serverVersions.reduce(into: [:]) { $0[aliases.name($1.key)] = $1.value }
        snapshot.etcdVersions = etcdVersions.reduce(into: [:]) { $0[aliases.name($1.key)] = $1.value }
        snapshot.preUpgradeFacts = storedFacts.renamed(aliases)
        return (snapshot, aliases.allAliases.sorted { $0.key < $1.key }.map { (name: $0.key, alias: $0.value) })
    }

    /// Returns a gzip-compressed `List` of all objects.
    package func file(serverVersion version: Version?) throws -> Data {
        let objects = try objectsWithKeptImages()
        var json = Array(header(version).utf8)
        let lists = kinds.sorted().map { "{\"kind\":\"\($0)List\",\"items\":[]}" }
        json += Array((lists.joined(separator: ",\n") + (objects.json.isEmpty ? "" : ",\n")).utf8)
        json += objects.json
        json += Array("\n]}\n".utf8)
        return Data(try Gzip.compress(json, level: 6))
    }
}

// MARK: Data that is not a Kubernetes object

extension KubernetesSnapshot {
    /// Returns the JSON fields that the snapshot's `List` has before `items`, such as the server version.
    /// `KubernetesObjectCollector` parses these fields when the snapshot is read.
    private func header(_ version: Version?) -> String {
        var members = ["\"kind\":\"List\"", "\"apiVersion\":\"v1\""]
        if let release = version ?? server?.release {
            var fields = ["\"gitVersion\":\(quoted("\(release)"))"]
            if version == nil, let emulated {
                fields += ["\"emulationMajor\":\"\(emulated.major)\"", "\"emulationMinor\":\"\(emulated.minor)\""]
            }
            members.append("\"serverVersion\":{\(fields.joined(separator: ","))}")
        }
        if let anonymizedAt { members.append("\"namesReplacedAt\":\"\(anonymizedAt)\"") }
        let used = preUpgradeFacts.deprecatedAPIs.map {
            "{\"name\":\(quoted($0.name)),\"removedIn\":\(quoted($0.removedIn))}"
        }
        members.append("\"deprecatedAPIs\":[\(used.joined(separator: ","))]")
        members.append("\"upgradeEvidence\":\(storedFacts.json)")
        members.append("\"notListed\":[\(notListed.joined(separator: ","))]")
        for (key, imagesByNode) in [("missingImages", missingImages), ("nodeImages", nodeImages)]
        where !imagesByNode.isEmpty {
            let images = imagesByNode.sorted { $0.key < $1.key }.map { node, images in
                "\(quoted(node)):[\(images.map(quoted).joined(separator: ","))]"
            }
            members.append("\(quoted(key)):{\(images.joined(separator: ","))}")
        }
        for (key, versions) in [("apiServers", serverVersions), ("etcdMembers", self.etcdVersions)]
        where !versions.isEmpty {
            let stated = versions.sorted { $0.key < $1.key }.map { "\(quoted($0.key)):\(quoted("\($0.value)"))" }
            members.append("\(quoted(key)):{\(stated.joined(separator: ","))}")
        }
        return "{" + members.joined(separator: ",") + ",\"items\":[\n"
    }

    private var notListed: [String] {
        notes.compactMap { note in
            switch note {
            case .notPermitted(let kind): "{\"kind\":\(quoted(kind)),\"reason\":\"Forbidden\"}"
            case .notServed(let kind): "{\"kind\":\(quoted(kind)),\"reason\":\"NotFound\"}"
            case .unknownNode, .ownerCycle, .duplicate, .foreignFile, .remark: nil
            }
        }.sorted()
    }
}

extension SnapshotWarning {
    /// Parses a snapshot's note about a missing kind, for example "listing PDBs was forbidden".
    init?(notListed fields: [String: String]) {
        guard let kind = fields["kind"] else { return nil }
        switch fields["reason"] {
        case "Forbidden": self = .notPermitted(kind: kind)
        case "NotFound": self = .notServed(kind: kind)
        default: return nil
        }
    }
}
