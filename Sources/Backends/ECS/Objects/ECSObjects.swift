/// What the API tells of a cluster and what it runs, as far as it is used here.
struct ECSClusterDescription: Decodable, Hashable, Sendable {
    var clusterArn: String
    var clusterName: String
    var status: String?
    var tags: [ECSTag]?
}

struct ECSTag: Codable, Hashable, Sendable {
    var key: String
    var value: String?
}

/// A label on a host, ours or another's.
struct ECSAttribute: Codable, Hashable, Sendable {
    var name: String
    var value: String?
    var targetId: String?
}

/// A host with ECS's agent.
struct ContainerInstance: Decodable, Hashable, Sendable {
    struct RegisteredResource: Decodable, Hashable, Sendable {
        var name: String
        var integerValue: Int64?
        var stringSetValue: [String]?
    }

    struct VersionInfo: Decodable, Hashable, Sendable {
        var agentVersion: String?
        var dockerVersion: String?
    }

    var containerInstanceArn: String
    /// `i-…`, or `mi-…` for a machine outside AWS.
    var ec2InstanceId: String?
    var status: String
    var agentConnected: Bool?
    var version: Int64?
    var attributes: [ECSAttribute]?
    var registeredResources: [RegisteredResource]?
    var capacityProviderName: String?
    var versionInfo: VersionInfo?

    /// The run that keeps the host from service.
    static let ownerAttribute = "evenkeel.cordoned-by"
    /// Where its sshd listens, for who cannot reach it by its id.
    static let addressAttribute = "evenkeel.address"
    /// How many tasks with a network interface of their own it takes, where a person knows better.
    static let interfacesAttribute = "evenkeel.awsvpc-tasks"

    var name: String { ec2InstanceId ?? containerInstanceArn.split(separator: "/").last.map(String.init) ?? "" }
    var isDraining: Bool { status == "DRAINING" }
    /// One that is still being registered, or has failed to be, may have an agent and takes no tasks.
    var isReady: Bool { agentConnected == true && ["ACTIVE", "DRAINING"].contains(status) }
    /// The greater one is the machine's own, of several registrations.
    var registrationRank: Int { (isReady ? 2 : 0) + (owner == nil ? 0 : 1) }
    /// A machine outside AWS.
    var isExternal: Bool { has("ecs.capability.external") }
    var owner: String? { attribute(Self.ownerAttribute) }

    func attribute(_ name: String) -> String? { attributes?.first { $0.name == name }?.value }
    /// An attribute without a value is there all the same.
    func has(_ name: String) -> Bool { attributes?.contains { $0.name == name } ?? false }
    func amount(_ name: String) -> Int64 { registeredResources?.first { $0.name == name }?.integerValue ?? 0 }
    func count(_ name: String) -> Int64 {
        Int64(registeredResources?.first { $0.name == name }?.stringSetValue?.count ?? 0)
    }
}

/// Where hosts come from.
struct CapacityProvider: Decodable, Hashable, Sendable {
    struct ManagedInstancesProvider: Decodable, Hashable, Sendable {}
    struct ManagedScaling: Decodable, Hashable, Sendable { var status: String? }
    struct AutoScalingGroupProvider: Decodable, Hashable, Sendable { var managedScaling: ManagedScaling? }

    var name: String
    /// AWS maintains the hosts itself.
    var managedInstancesProvider: ManagedInstancesProvider?
    var autoScalingGroupProvider: AutoScalingGroupProvider?

    /// It ends hosts that run no tasks.
    var hasManagedScaling: Bool { autoScalingGroupProvider?.managedScaling?.status == "ENABLED" }
}

struct ECSTask: Decodable, Hashable, Sendable {
    var taskArn: String
    var taskDefinitionArn: String
    var containerInstanceArn: String?
    var lastStatus: String
    var desiredStatus: String
    var healthStatus: String?
    /// `service:NAME`, or the family of a task that was started by itself.
    var group: String?
    var startedBy: String?
    var launchType: String?

    var id: String { taskArn.split(separator: "/").last.map(String.init) ?? taskArn }
    var service: String? {
        group.flatMap { $0.hasPrefix("service:") ? String($0.dropFirst("service:".count)) : nil }
    }
    var isStopped: Bool { lastStatus == "STOPPED" || lastStatus == "DELETED" }
    var isStopping: Bool { desiredStatus == "STOPPED" }
    var isOnFargate: Bool { launchType == "FARGATE" }
}

struct ECSService: Decodable, Hashable, Sendable {
    struct Deployment: Decodable, Hashable, Sendable {
        var status: String?
        var rolloutState: String?
    }

    struct DeploymentConfiguration: Decodable, Hashable, Sendable {
        var minimumHealthyPercent: Int?
        var maximumPercent: Int?
    }

    struct PlacementConstraint: Decodable, Hashable, Sendable {
        var type: String
        var expression: String?
    }

    struct CapacityProviderStrategyItem: Decodable, Hashable, Sendable {
        var capacityProvider: String
        var weight: Int?
        var base: Int?
    }

    struct Event: Decodable, Hashable, Sendable {
        /// Seconds since 1970.
        var createdAt: Double?
        var message: String
    }

    var serviceName: String
    var desiredCount: Int
    var launchType: String?
    var schedulingStrategy: String?
    var taskDefinition: String?
    var deployments: [Deployment]?
    var deploymentConfiguration: DeploymentConfiguration?
    var placementConstraints: [PlacementConstraint]?
    var capacityProviderStrategy: [CapacityProviderStrategyItem]?
    var events: [Event]?

    var isDaemon: Bool { schedulingStrategy == "DAEMON" }
    /// ECS starts no new tasks of it, not even for those that have to leave a host.
    var hasFailedDeployment: Bool {
        deployments?.contains { $0.status == "PRIMARY" && $0.rolloutState == "FAILED" } ?? false
    }
    var isInDeployment: Bool {
        (deployments?.count ?? 0) > 1 || deployments?.contains { $0.rolloutState == "IN_PROGRESS" } ?? false
    }

    /// How many of its tasks must stay healthy while others are replaced (rounded up), and how many there may be then
    /// (rounded down).
    var limits: (least: Int, most: Int) {
        let least = (desiredCount * (deploymentConfiguration?.minimumHealthyPercent ?? 100) + 99) / 100
        return (least, desiredCount * (deploymentConfiguration?.maximumPercent ?? 200) / 100)
    }

    /// A new task runs before an old one is told to stop.
    var startsFirst: Bool { limits.least >= desiredCount && limits.most > desiredCount }
}

/// What a task is made of; a revision never changes.
struct TaskDefinition: Decodable, Hashable, Sendable {
    struct Container: Decodable, Hashable, Sendable {
        struct PortMapping: Decodable, Hashable, Sendable {
            var containerPort: Int?
            var hostPort: Int?
            var `protocol`: String?
        }

        struct HealthCheck: Decodable, Hashable, Sendable { var command: [String]? }

        struct ResourceRequirement: Decodable, Hashable, Sendable {
            var type: String
            var value: String
        }

        var cpu: Int64?
        var memory: Int64?
        var memoryReservation: Int64?
        var essential: Bool?
        var portMappings: [PortMapping]?
        var healthCheck: HealthCheck?
        var stopTimeout: Int?
        var resourceRequirements: [ResourceRequirement]?
    }

    struct Volume: Decodable, Hashable, Sendable {
        struct HostVolumeProperties: Decodable, Hashable, Sendable { var sourcePath: String? }
        struct DockerVolumeConfiguration: Decodable, Hashable, Sendable {
            var scope: String?
            var driver: String?
        }

        var name: String?
        var host: HostVolumeProperties?
        var dockerVolumeConfiguration: DockerVolumeConfiguration?

        /// On another host the task begins with what lies there.
        var isOnHost: Bool {
            if let docker = dockerVolumeConfiguration {
                return docker.scope == "shared" && (docker.driver ?? "local") == "local"
            }
            guard let path = host?.sourcePath else { return false }
            // Sockets and settings are the same on each.
            return !["/var/run/", "/run/", "/proc", "/sys", "/etc/"].contains(where: path.hasPrefix)
        }
    }

    var taskDefinitionArn: String
    var family: String?
    var cpu: String?
    var memory: String?
    var networkMode: String?
    var containerDefinitions: [Container]?
    var placementConstraints: [ECSService.PlacementConstraint]?
    /// What a host must have.
    var requiresAttributes: [ECSAttribute]?
    var volumes: [Volume]?

    /// Each task has a network interface of its own, and takes one of its host.
    var hasOwnInterface: Bool { networkMode == "awsvpc" }

    private var containers: [Container] { containerDefinitions ?? [] }

    /// Of 1,024 for each core.
    var cpuUnits: Int64 { cpu.flatMap { Int64($0) } ?? containers.reduce(0) { $0 + ($1.cpu ?? 0) } }
    /// MiB, as the placement counts them.
    var mebibytes: Int64 {
        memory.flatMap { Int64($0) } ?? containers.reduce(0) { $0 + ($1.memoryReservation ?? $1.memory ?? 0) }
    }
    var gpus: Int64 {
        let needs = containers.flatMap { $0.resourceRequirements ?? [] }.filter { $0.type == "GPU" }
        return needs.compactMap { Int64($0.value) }.reduce(0, +)
    }
    var hasHealthCheck: Bool { containers.contains { $0.healthCheck != nil && $0.essential != false } }
    /// Seconds; the agent's own limit where it says none.
    var stopTimeout: Int { containers.compactMap(\.stopTimeout).max() ?? 30 }

    /// Ports of the host that each task takes; those that the host chooses are free for all.
    var fixedPorts: [(port: Int, protocol: String)] {
        if networkMode == "awsvpc" || networkMode == "none" { return [] }
        return containers.flatMap { $0.portMappings ?? [] }.compactMap { mapping in
            let port = networkMode == "host" ? mapping.hostPort ?? mapping.containerPort : mapping.hostPort
            return port.flatMap { $0 > 0 ? ($0, (mapping.protocol ?? "tcp").uppercased()) : nil }
        }
    }
}

/// What was asked for and could not be had, in an answer that else went well.
struct ECSFailure: Decodable, Hashable, Sendable {
    var arn: String?
    var reason: String?
    var detail: String?

    var isMissing: Bool { reason == "MISSING" }
    var text: String {
        let name = arn?.split(separator: "/").last.map(String.init)
        return [name, reason, detail].compactMap(\.self).joined(separator: ": ")
    }
}
