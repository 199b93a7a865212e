import ClusterModel

/// The fields of an ECS cluster that Evenkeel uses.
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

/// An attribute of a container instance, similar to a node label.
struct ECSAttribute: Codable, Hashable, Sendable {
    var name: String
    var value: String?
    var targetId: String?
}

/// A host that runs the ECS agent.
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
    /// The ID of the host's machine: `i-…` for an EC2 instance, or `mi-…` for a machine outside AWS.
    var ec2InstanceId: String?
    var status: String
    var agentConnected: Bool?
    var version: Int64?
    var attributes: [ECSAttribute]?
    var registeredResources: [RegisteredResource]?
    var capacityProviderName: String?
    var versionInfo: VersionInfo?

    /// The attribute that names the run which has cordoned the host.
    static let ownerAttribute = "evenkeel.cordoned-by"
    /// The name of the attribute that stores the host's SSH address. Users set the attribute if SSH cannot reach the
    /// host by its ID.
    static let addressAttribute = "evenkeel.address"
    /// Users can set this attribute to the number of `awsvpc` tasks that a host can run. It overrides Evenkeel's
    /// estimate.
    static let interfacesAttribute = "evenkeel.awsvpc-tasks"

    var name: String { ec2InstanceId ?? containerInstanceArn.split(separator: "/").last.map(String.init) ?? "" }
    var isDraining: Bool { status == "DRAINING" }
    /// True if the agent is connected and the host is registered. During or after a failed registration, a host takes
    /// no tasks.
    var isReady: Bool { agentConnected == true && ["ACTIVE", "DRAINING"].contains(status) }
    /// If a machine has registered with ECS more than once, Evenkeel uses the instance with the highest rank.
    var registrationRank: Int { (isReady ? 2 : 0) + (owner == nil ? 0 : 1) }
    /// True for a machine outside AWS (ECS Anywhere).
    var isExternal: Bool { hasAttribute("ecs.capability.external") }
    var owner: String? { attribute(Self.ownerAttribute) }

    func attribute(_ name: String) -> String? { attributes?.first { $0.name == name }?.value }
    /// An attribute without a value counts too.
    func hasAttribute(_ name: String) -> Bool { attributes?.contains { $0.name == name } ?? false }
    func amount(_ name: String) -> Int64 { registeredResources?.first { $0.name == name }?.integerValue ?? 0 }
    func count(_ name: String) -> Int64 {
        Int64(registeredResources?.first { $0.name == name }?.stringSetValue?.count ?? 0)
    }
}

/// An ECS capacity provider, which supplies hosts.
struct CapacityProvider: Decodable, Hashable, Sendable {
    struct ManagedInstancesProvider: Decodable, Hashable, Sendable {}
    struct ManagedScaling: Decodable, Hashable, Sendable { var status: String? }
    struct AutoScalingGroupProvider: Decodable, Hashable, Sendable { var managedScaling: ManagedScaling? }

    var name: String
    /// Not nil for a provider of the type "ECS Managed Instances". AWS itself maintains the hosts of such a provider.
    var managedInstancesProvider: ManagedInstancesProvider?
    var autoScalingGroupProvider: AutoScalingGroupProvider?

    /// True if managed scaling is enabled, which terminates hosts without tasks.
    var hasManagedScaling: Bool { autoScalingGroupProvider?.managedScaling?.status == "ENABLED" }
}

struct ECSTask: Decodable, Hashable, Sendable {
    var taskArn: String
    var taskDefinitionArn: String
    var containerInstanceArn: String?
    var lastStatus: String
    var desiredStatus: String
    var healthStatus: String?
    /// The task's group in ECS: `service:NAME` for the task of a service, or the task definition's family for a
    /// standalone task.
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
        /// The time when ECS created the event, in seconds since 1970.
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
    /// True if the primary deployment has failed. ECS then starts no new tasks, not even replacements during a drain.
    var hasFailedDeployment: Bool {
        deployments?.contains { $0.status == "PRIMARY" && $0.rolloutState == "FAILED" } ?? false
    }
    var isInDeployment: Bool {
        (deployments?.count ?? 0) > 1 || deployments?.contains { $0.rolloutState == "IN_PROGRESS" } ?? false
    }

    /// The allowed number of tasks during a replacement: `minimumHealthyPercent` rounded up, and `maximumPercent`
    /// rounded down.
    var limits: (least: Int, most: Int) {
        let minTasks = (desiredCount * (deploymentConfiguration?.minimumHealthyPercent ?? 100) + 99) / 100
        return (minTasks, desiredCount * (deploymentConfiguration?.maximumPercent ?? 200) / 100)
    }

    /// True if ECS starts a new task before it stops an old one.
    var startsFirst: Bool { limits.least >= desiredCount && limits.most > desiredCount }
}

/// An ECS task definition. A revision is immutable.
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

        struct MountPoint: Decodable, Hashable, Sendable {
            var sourceVolume: String?
            var containerPath: String?
            var readOnly: Bool?

            var holdsData: Bool {
                readOnly != true && EmptyDirNames.isDataMount((containerPath ?? "").split(separator: "/"))
            }
        }

        var cpu: Int64?
        var memory: Int64?
        var memoryReservation: Int64?
        var essential: Bool?
        var portMappings: [PortMapping]?
        var healthCheck: HealthCheck?
        var stopTimeout: Int?
        var resourceRequirements: [ResourceRequirement]?
        var mountPoints: [MountPoint]?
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

        /// True if the volume's data is on the host, so a task on another host starts without it.
        var isOnHost: Bool {
            if let docker = dockerVolumeConfiguration {
                return docker.scope == "shared" && (docker.driver ?? "local") == "local"
            }
            guard let path = host?.sourcePath else { return false }
            // These system paths hold sockets and settings that exist on every host, so they do not tie a task to its
            // host.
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
    /// The attributes that a host must have to run tasks of this task definition.
    var requiresAttributes: [ECSAttribute]?
    var volumes: [Volume]?

    /// The path or name of a volume on the host in which a container keeps data.
    var dataOnHost: String? {
        let names = (containerDefinitions ?? []).flatMap { $0.mountPoints ?? [] }.filter(\.holdsData).map(
            \.sourceVolume
        )
        return volumes?.first { $0.isOnHost && names.contains($0.name) }.flatMap { $0.host?.sourcePath ?? $0.name }
    }

    /// True if each task uses one of its host's network interfaces (`awsvpc`).
    var hasOwnInterface: Bool { networkMode == "awsvpc" }

    private var containers: [Container] { containerDefinitions ?? [] }

    /// The CPU request. 1,024 units are one core.
    var cpuUnits: Int64 { cpu.flatMap { Int64($0) } ?? containers.reduce(0) { $0 + ($1.cpu ?? 0) } }
    /// The memory in MiB that ECS reserves on a host when it places the task.
    var memoryMiB: Int64 {
        memory.flatMap { Int64($0) } ?? containers.reduce(0) { $0 + ($1.memoryReservation ?? $1.memory ?? 0) }
    }
    var gpus: Int64 {
        let needs = containers.flatMap { $0.resourceRequirements ?? [] }.filter { $0.type == "GPU" }
        return needs.compactMap { Int64($0.value) }.reduce(0, +)
    }
    var hasHealthCheck: Bool { containers.contains { $0.healthCheck != nil && $0.essential != false } }
    /// The stop timeout in seconds. The agent's default applies if no container sets one.
    var stopTimeout: Int { containers.compactMap(\.stopTimeout).max() ?? 30 }

    /// Dynamic ports are omitted, because they cannot conflict.
    var staticHostPorts: [(port: Int, protocol: String)] {
        if networkMode == "awsvpc" || networkMode == "none" { return [] }
        return containers.flatMap { $0.portMappings ?? [] }.compactMap { mapping in
            let port = networkMode == "host" ? mapping.hostPort ?? mapping.containerPort : mapping.hostPort
            return port.flatMap { $0 > 0 ? ($0, (mapping.protocol ?? "tcp").uppercased()) : nil }
        }
    }
}

/// An item that failed in an otherwise successful ECS response.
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
