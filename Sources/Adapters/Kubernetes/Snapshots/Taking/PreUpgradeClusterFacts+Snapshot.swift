import ClusterModel

/// Writes the data for upgrade checks into a snapshot. The data comes from command lines, images and ConfigMaps, which
/// a snapshot omits.
extension PreUpgradeClusterFacts {
    var json: String {
        let arguments = arguments.map { argument in
            object([
                ("component", argument.component), ("name", argument.name), ("value", argument.value),
                ("node", argument.node), ("source", argument.source),
            ])
        }
        let addOns = addOns.map {
            object([("name", $0.name), ("release", $0.release?.description), ("shippedBy", $0.shippedBy)])
        }
        let reasons = object(DataToFetch.allCases.map { ($0.rawValue, failedQueries[$0]) })
        let unread = failedQueries.isEmpty ? "" : ",\"unread\":\(reasons)"
        let signs = installerSigns.map(\.rawValue).sorted().map(quoted)
        let installers = signs.isEmpty ? "" : ",\"installerSigns\":\(list(signs))"
        let uses = objectsByRemovedFeature.filter { $0.key.contains(" ") }.sorted { $0.key < $1.key }
            .map { "\(quoted($0.key)):\(list($0.value.sorted().map(quoted)))" }
        let addresses = addressSettings.values.joined().map {
            object([("host", $0.host), ("name", $0.name), ("isAlwaysNeeded", "\($0.isAlwaysNeeded)")])
        }
        let deleters = claimDeleters.isEmpty ? "" : ",\"claimDeleters\":\(list(claimDeleters.map(json(of:))))"
        return """
            {"arguments":\(list(arguments)),"addOns":\(list(addOns)),"uses":{\(uses.joined(separator: ","))},\
            "addresses":\(list(addresses.sorted())),"hasConfigMaps":\(hasConfigMaps),\
            "packaged":\(list(packagedPrograms.sorted().map(quoted))),\
            "seenNodes":\(list(inspectedNodes.sorted().map(quoted))),"isOfKubeadm":\(isKubeadm)\
            \(installers)\(unread)\(deleters)}
            """
    }

    private func json(of deleter: ClaimDeleter) -> String {
        let labels = object(deleter.labels.sorted { $0.key < $1.key }.map { ($0.key, $0.value) })
        return """
            {"workload":\(quoted(deleter.workload)),"flag":\(quoted(deleter.flag)),\
            "namespace":\(quoted(deleter.namespace)),"labels":\(labels)}
            """
    }

    private func list(_ elements: [String]) -> String { "[\(elements.joined(separator: ","))]" }

    private func object(_ members: [(String, String?)]) -> String {
        let fields = members.compactMap { key, value in value.map { "\(quoted(key)):\(quoted($0))" } }
        return "{\(fields.joined(separator: ","))}"
    }

    init(json cursor: inout JSONCursor) throws {
        self.init()
        try cursor.object { cursor, key in
            switch key {
            case "arguments":
                arguments = try cursor.list { try $0.map() }.map { fields in
                    KubernetesComponentSetting(
                        component: fields["component"] ?? "",
                        name: fields["name"] ?? "",
                        value: fields["value"] ?? "",
                        node: fields["node"],
                        source: fields["source"]
                    )
                }
            case "addOns":
                addOns = try cursor.list { try $0.map() }.map { fields in
                    let release = fields["release"].flatMap { Version($0) }
                    return RunningAddOn(name: fields["name"] ?? "", release: release, shippedBy: fields["shippedBy"])
                }
            case "unread":
                let reasons = try cursor.map()
                for part in DataToFetch.allCases { failedQueries[part] = reasons[part.rawValue] }
            case "uses": try cursor.object { objectsByRemovedFeature[$1.text] = Set(try $0.strings()) }
            case "addresses":
                for fields in try cursor.list({ try $0.map() }) {
                    let (host, name) = (fields["host"] ?? "", fields["name"] ?? "")
                    let setting = AddressSetting(
                        host: host,
                        name: name,
                        isAlwaysNeeded: fields["isAlwaysNeeded"] == "true"
                    )
                    addressSettings["", default: []].insert(setting)
                }
            case "claimDeleters": claimDeleters = try cursor.list { try ClaimDeleter(json: &$0) }
            case "hasConfigMaps": hasConfigMaps = try cursor.boolean()
            case "packaged": packagedPrograms = Set(try cursor.strings())
            case "seenNodes": inspectedNodes = Set(try cursor.strings())
            case "isOfKubeadm": isKubeadm = try cursor.boolean()
            case "installerSigns": installerSigns = Set(try cursor.strings().compactMap(DetectedClusterInstaller.init))
            default: try cursor.skip()
            }
        }
    }

    func renamed(_ aliases: NameAnonymizer) -> PreUpgradeClusterFacts {
        /// Anonymizes the description of an object, such as `pod shop/db-0`. Only the last word contains names.
        func rename(_ object: String) -> String {
            let words = object.split(separator: " ").map(String.init)
            let names = (words.last ?? "").split(separator: "/").map { aliases.name(String($0)) }
            return (words.dropLast() + [names.joined(separator: "/")]).joined(separator: " ")
        }
        var other = self
        for index in arguments.indices { other.arguments[index].node = arguments[index].node.map(aliases.name) }
        other.objectsByRemovedFeature = objectsByRemovedFeature.mapValues { Set($0.map(rename)) }
        other.addressSettings = addressSettings.mapValues { Set($0.map { $0.renamed(aliases) }) }
        other.claimDeleters = claimDeleters.map { $0.renamed(aliases) }
        other.inspectedNodes = Set(inspectedNodes.map(aliases.name))
        // Replace the error messages with a fixed text, because they contain the real names of the server and the user.
        other.failedQueries = failedQueries.mapValues { _ in
            "the API request for this check failed when the snapshot was taken"
        }
        return other
    }
}

extension AddressSetting {
    /// The first word of the name is the kind of its object, and stays.
    func renamed(_ aliases: NameAnonymizer) -> AddressSetting {
        let kind = name.prefix { $0 != " " }
        let rest = aliases.name(String(name.dropFirst(kind.count)))
        return AddressSetting(host: aliases.name(host), name: kind + rest, isAlwaysNeeded: isAlwaysNeeded)
    }
}

extension ClaimDeleter {
    fileprivate init(json cursor: inout JSONCursor) throws {
        var ahead = cursor
        let fields = try ahead.map()
        var labels: Labels = [:]
        try cursor.object(at: "labels") { labels = try $0.map() }
        self.init(
            workload: fields["workload"] ?? "",
            flag: fields["flag"] ?? "",
            namespace: fields["namespace"] ?? "",
            labels: labels
        )
    }

    func renamed(_ aliases: NameAnonymizer) -> ClaimDeleter {
        ClaimDeleter(
            workload: workload.split(separator: "/").map { aliases.name(String($0)) }.joined(separator: "/"),
            flag: flag,
            namespace: aliases.name(namespace),
            labels: labels.reduce(into: [:]) { $0[aliases.key($1.key)] = aliases.value($1.value, of: $1.key) }
        )
    }
}
