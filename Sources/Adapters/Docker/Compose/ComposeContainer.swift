import ClusterModel

/// A container that Docker Compose has created, as the engine lists it.
struct ComposeContainer: Hashable, Sendable {
    enum Health: Hashable, Sendable { case none, starting, healthy, unhealthy }

    var id: String
    var project: String
    var service: String
    var number: String
    var isRunning: Bool
    /// The container's exit code. Nil while the container runs, or if it has never run.
    var exitCode: Int?
    /// True if the container was OOM-killed.
    var ranOutOfMemory = false
    var health: Health
    var image: String
    /// The services of the same project that must be running or healthy before this one starts.
    var dependencies: [String]
    /// The dependencies that must only be running, not healthy (`condition: service_started`).
    var startedDependencies: Set<String>
    var labels: [String: String]
    /// True if a port is published on an address other than loopback.
    var hasPublishedPort: Bool

    /// Parses a container from the Docker engine's container list. Nil for a container that belongs to no Compose
    /// service. Such a container was created without Compose, by `compose run`, or by a hook.
    init?(json: JSONValue) {
        let labels = json["Labels"].labels
        let prefix = "com.docker.compose."
        guard let project = labels[prefix + "project"], let service = labels[prefix + "service"],
            labels[prefix + "oneoff"]?.lowercased() != "true", labels[prefix + "hook"] == nil
        else { return nil }
        (self.project, self.service, self.labels) = (project, service, labels)
        id = json["Id"].text
        image = json["ImageID"].text
        hasPublishedPort = json["Ports"].elements.contains { port in
            port["PublicPort"].intValue > 0 && !port["IP"].text.hasPrefix("127.") && port["IP"].text != "::1"
        }
        number = labels[prefix + "container-number"] ?? "1"
        // A container in a restart loop counts as running but unhealthy.
        let isRestarting = json["State"].text == "restarting"
        isRunning = isRestarting || json["State"].text == "running"
        exitCode = json["State"].text == "exited" ? Self.exitCode(json["Status"].text) : nil
        health = isRestarting ? .unhealthy : Self.health(json["Status"].text)
        // The label's entries have the form `service:condition:restart`. Skip `service_completed_successfully`, because
        // it names a one-time job.
        let entries: [[String]] = (labels[prefix + "depends_on"] ?? "").split(separator: ",")
            .map { $0.split(separator: ":").map(String.init) }
        dependencies = entries.filter { $0.dropFirst().first != "service_completed_successfully" }.compactMap(\.first)
        startedDependencies = Set(entries.filter { $0.dropFirst().first == "service_started" }.compactMap(\.first))
    }

    /// The name of a running container that belongs to no Compose service. Nil for any other container.
    static func unmanagedName(json: JSONValue) -> String? {
        guard json["State"].text == "running", ComposeContainer(json: json) == nil,
            json["Labels"].labels["com.docker.compose.hook"] == nil
        else { return nil }
        return json["Names"].elements.first.map { String($0.text.drop { $0 == "/" }) }
    }

    /// Extracts the exit code from a container status such as `Exited (1) 2 hours ago`.
    private static func exitCode(_ status: String) -> Int? {
        status.split(separator: "(").dropFirst().first.flatMap { Int($0.prefix { $0 != ")" }) }
    }

    /// Extracts the health state from a container status such as `Up 3 minutes (healthy)`.
    private static func health(_ status: String) -> Health {
        if status.contains("(healthy)") { return .healthy }
        if status.contains("(unhealthy)") { return .unhealthy }
        return status.contains("(health: starting)") ? .starting : .none
    }

    var hasSucceeded: Bool { exitCode == 0 }

    /// The exit codes of a container that was stopped on purpose: a clean exit, SIGINT, SIGKILL or SIGTERM.
    private static let stopExitCodes: Set<Int> = [0, 130, 137, 143]

    /// True if the container crashed, and was not stopped on purpose. Evenkeel infers this from the exit code, because
    /// the Docker engine does not report who stopped a container.
    var hasFailed: Bool { exitCode.map { ranOutOfMemory || !Self.stopExitCodes.contains($0) } ?? false }

    /// A container without a health check counts as healthy as soon as it runs.
    var isHealthy: Bool { isRunning && (health == .none || health == .healthy) }

    var workload: WorkloadID { WorkloadID(kind: WorkloadID.serviceKind, namespace: project, name: service) }
}
