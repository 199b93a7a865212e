import ClusterModel

/// What a node reports about itself, with the keys of `PodNetworkAPI.nodeFacts(of:)`.
struct ParsedNodeFacts {
    private(set) var values: [String: String] = [:]

    init(json cursor: inout JSONCursor) throws {
        try cursor.object(at: "status") { try readStatus(&$0) }
    }

    private mutating func readStatus(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "allocatable": for (name, quantity) in try cursor.map() { addResource(name, quantity) }
            case "conditions": for fields in try cursor.list({ try $0.map() }) { addCondition(fields) }
            case "addresses": for fields in try cursor.list({ try $0.map() }) { addAddress(fields) }
            case "runtimeHandlers":
                for fields in try cursor.list({ try $0.map() }) {
                    if let name = fields["name"], !name.isEmpty { values["runtime-handler/\(name)"] = "" }
                }
            case "daemonEndpoints":
                try cursor.object(at: "kubeletEndpoint") { values["kubelet-port"] = try $0.map()["Port"] }
            default: try cursor.skip()
            }
        }
    }

    private mutating func addResource(_ name: String, _ quantity: String) {
        let amount = name == "cpu" ? QuantityParser.milli(quantity) : QuantityParser.units(quantity)
        if let amount { values["allocatable/\(name)"] = String(amount) }
    }

    /// A run waits for Ready anyway, and changes its own conditions itself.
    private mutating func addCondition(_ fields: [String: String]) {
        let isOwn = fields["reason", default: ""].hasPrefix(ParsedNodeConditions.reasonPrefix)
        if let kind = fields["type"], kind != "Ready", !isOwn { values["condition/\(kind)"] = fields["status"] }
    }

    private mutating func addAddress(_ fields: [String: String]) {
        guard let kind = fields["type"], kind == "InternalIP" || kind == "ExternalIP" else { return }
        if let address = fields["address"] { values["address/\(kind)/\(address)"] = "" }
    }
}
