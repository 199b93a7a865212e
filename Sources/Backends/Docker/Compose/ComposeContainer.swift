import ClusterModel

/// A container that Compose has made, as its engine lists it.
struct ComposeContainer: Hashable, Sendable {
    enum Health: Hashable, Sendable { case none, starting, healthy, unhealthy }

    var id: String
    var project: String
    var service: String
    var number: String
    var isRunning: Bool
    /// With which it ended; nil while it runs, and if it never has.
    var exitCode: Int?
    /// It ended because it took more memory than it may.
    var ranOutOfMemory = false
    var health: Health
    var image: String
    /// Services of the same project that must run, or be healthy, before this one.
    var dependencies: [String]
    /// Those of them that only have to run.
    var startedDependencies: Set<String>
    /// The container's own labels.
    var labels: [String: String]
    /// Others than this host reach a port of it.
    var isPublished: Bool

    /// Nil for what belongs to no service: other containers, and those of `compose run` and of hooks.
    init?(json: JSONValue) {
        let labels = json["Labels"].labels
        let prefix = "com.docker.compose."
        guard let project = labels[prefix + "project"], let service = labels[prefix + "service"],
            labels[prefix + "oneoff"]?.lowercased() != "true", labels[prefix + "hook"] == nil
        else { return nil }
        (self.project, self.service, self.labels) = (project, service, labels)
        id = json["Id"].text
        image = json["ImageID"].text
        isPublished = json["Ports"].elements.contains { port in
            port["PublicPort"].intValue > 0 && !port["IP"].text.hasPrefix("127.") && port["IP"].text != "::1"
        }
        number = labels[prefix + "container-number"] ?? "1"
        // One that its engine starts again and again is still wanted, and serves nobody.
        let isRestarting = json["State"].text == "restarting"
        isRunning = isRestarting || json["State"].text == "running"
        exitCode = json["State"].text == "exited" ? Self.exitCode(json["Status"].text) : nil
        health = isRestarting ? .unhealthy : Self.health(json["Status"].text)
        // `service:condition:restart`, comma-separated; what has to have ended is no service that runs.
        let entries: [[String]] = (labels[prefix + "depends_on"] ?? "").split(separator: ",")
            .map { $0.split(separator: ":").map(String.init) }
        dependencies = entries.filter { $0.dropFirst().first != "service_completed_successfully" }.compactMap(\.first)
        startedDependencies = Set(entries.filter { $0.dropFirst().first == "service_started" }.compactMap(\.first))
    }

    /// The name of a running container that belongs to no service; nil for all others.
    static func unmanagedName(json: JSONValue) -> String? {
        guard json["State"].text == "running", ComposeContainer(json: json) == nil,
            json["Labels"].labels["com.docker.compose.hook"] == nil
        else { return nil }
        return json["Names"].elements.first.map { String($0.text.drop { $0 == "/" }) }
    }

    /// As in `Exited (1) 2 hours ago`.
    private static func exitCode(_ status: String) -> Int? {
        status.split(separator: "(").dropFirst().first.flatMap { Int($0.prefix { $0 != ")" }) }
    }

    /// As in `Up 3 minutes (healthy)`.
    private static func health(_ status: String) -> Health {
        if status.contains("(healthy)") { return .healthy }
        if status.contains("(unhealthy)") { return .unhealthy }
        return status.contains("(health: starting)") ? .starting : .none
    }

    /// It ended without an error.
    var hasSucceeded: Bool { exitCode == 0 }

    /// With which a container ends that somebody stops: by its own will, or by SIGINT, SIGKILL or SIGTERM.
    private static let stopExitCodes: Set<Int> = [0, 130, 137, 143]

    /// It ended by itself, and with an error. An engine does not tell who has stopped a container.
    var hasFailed: Bool { exitCode.map { ranOutOfMemory || !Self.stopExitCodes.contains($0) } ?? false }

    /// A service without a health check counts as healthy as soon as it runs.
    var isHealthy: Bool { isRunning && (health == .none || health == .healthy) }

    var workload: WorkloadID { WorkloadID(kind: WorkloadID.serviceKind, namespace: project, name: service) }
}
