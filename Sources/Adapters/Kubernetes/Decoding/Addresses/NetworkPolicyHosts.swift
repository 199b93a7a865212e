import ClusterModel

/// The `ipBlock` entries of a NetworkPolicy that allow exactly one address.
struct NetworkPolicyHosts {
    private(set) var id = PodID(namespace: "", name: "")
    private(set) var hosts: [String] = []

    init(json cursor: JSONCursor) throws {
        var (cursor, head) = (cursor, ObjectMetadata())
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, annotations: .none)
            case "spec":
                try cursor.object { cursor, key in
                    guard key.is("ingress") || key.is("egress") else { return try cursor.skip() }
                    let peers = key.is("egress") ? "to" : "from"
                    try cursor.array { try readRule(&$0, peers: peers) }
                }
            default: try cursor.skip()
            }
        }
        id = head.id
    }

    private mutating func readRule(_ cursor: inout JSONCursor, peers: String) throws {
        try cursor.object { cursor, key in
            guard key.text == peers else { return try cursor.skip() }
            try cursor.array { cursor in
                try cursor.object(at: "ipBlock") { cursor in
                    let parts = try cursor.map()["cidr", default: ""].split(separator: "/")
                    if parts.count == 2, parts[1] == (parts[0].contains(":") ? "128" : "32") {
                        hosts.append(String(parts[0]))
                    }
                }
            }
        }
    }
}
