import ClusterModel

/// The Services to which an Ingress would send the requests of an image pull.
struct IngressRegistryRoutes {
    private(set) var id = PodID(namespace: "", name: "")
    /// The name of the Service for each host.
    private(set) var servicesByHost: [String: String] = [:]

    /// Every request to an image registry starts with this path.
    static let registryPath = "/v2/"

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        var head = ObjectMetadata()
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "spec": try cursor.object(at: "rules") { try $0.array { try readRule(&$0) } }
            default: try cursor.skip()
            }
        }
        id = head.id
    }

    private mutating func readRule(_ cursor: inout JSONCursor) throws {
        var host = ""
        var routes: [(path: String, service: String)] = []
        try cursor.object { cursor, key in
            switch key {
            case "host": host = try cursor.text()
            case "http": try cursor.object(at: "paths") { routes = try $0.list { try Self.route(&$0) } }
            default: try cursor.skip()
            }
        }
        let best = routes.filter { Self.registryPath.hasPrefix($0.path) }.max { $0.path.count < $1.path.count }
        if let best, !host.isEmpty { servicesByHost[host] = best.service }
    }

    private static func route(_ cursor: inout JSONCursor) throws -> (path: String, service: String) {
        var (path, service) = ("", "")
        try cursor.object { cursor, key in
            switch key {
            case "path": path = try cursor.text()
            case "backend": try cursor.object(at: "service") { service = try $0.map()["name"] ?? "" }
            default: try cursor.skip()
            }
        }
        return (path, service)
    }
}
