/// The addresses of the API servers, from the Endpoints or EndpointSlice of the Service `default/kubernetes`.
///
/// Empty for any other Service.
struct APIServerAddresses: Hashable {
    var name = ""
    private(set) var hosts: Set<String> = []

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        var head = ObjectMetadata()
        var addresses: Set<String> = []
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "subsets":
                try cursor.array { cursor in
                    try cursor.object { cursor, key in
                        guard key.is("addresses") else { return try cursor.skip() }
                        try cursor.array { if let address = try $0.map()["ip"] { addresses.insert(address) } }
                    }
                }
            case "endpoints":
                try cursor.array { cursor in
                    try cursor.object(at: "addresses") { try $0.array { addresses.insert(try $0.text()) } }
                }
            default: try cursor.skip()
            }
        }
        name = head.name
        let service = head.labels["kubernetes.io/service-name"] ?? head.name
        if head.namespaceOrDefault == "default", service == "kubernetes" { hosts = addresses }
    }
}
