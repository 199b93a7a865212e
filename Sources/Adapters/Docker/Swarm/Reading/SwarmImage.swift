/// What an image adds to the spec of a service.
struct SwarmImage: Hashable, Sendable {
    var hasHealthCheck = false
    /// The paths of its `VOLUME` instructions. Each becomes an anonymous volume, unless the service mounts that path.
    var volumes: [String] = []

    /// The data directories that the Docker Official Images of databases declare as volumes.
    private static let officialVolumes = [
        "cassandra": "/var/lib/cassandra", "clickhouse": "/var/lib/clickhouse", "couchdb": "/opt/couchdb/data",
        "mariadb": "/var/lib/mysql", "mongo": "/data/db", "mysql": "/var/lib/mysql", "neo4j": "/data",
        "postgres": "/var/lib/postgresql/data", "rabbitmq": "/var/lib/rabbitmq", "registry": "/var/lib/registry",
    ]

    /// Nil unless the reference names such an image, in any registry.
    static func officialVolume(of reference: String) -> String? {
        let name = reference.prefix { $0 != "@" }.split(separator: "/").last?.prefix { $0 != ":" }
        return name.flatMap { officialVolumes[String($0)] }
    }
}

extension SwarmImage {
    /// - Parameter json: the response of `GET /images/{name}/json`.
    init(json: JSONValue) {
        hasHealthCheck = SwarmService.isHealthCheckEnabled(json["Config"]["Healthcheck"]) ?? false
        volumes = json["Config"]["Volumes"].members.keys.sorted()
    }
}

extension SwarmService {
    /// The anonymous volumes that the image gives each task.
    ///
    /// - Parameter inspected: nil if the manager does not have the image.
    func volumes(fromImage inspected: SwarmImage?) -> [SwarmMount] {
        let targets = mounts.map(\.targetParts)
        let paths =
            inspected?.volumes.filter { path in !targets.contains { $0 == path.split(separator: "/") } }
            // The exact path differs between releases, so a mount above or below it counts too.
            ?? [SwarmImage.officialVolume(of: image)].compactMap(\.self).filter { path in
                let parts = path.split(separator: "/")
                return !targets.contains { $0.starts(with: parts) || parts.starts(with: $0) }
            }
        return paths.map { SwarmMount(json: .object(["Type": .string("volume"), "Target": .string($0)])) }
    }
}
