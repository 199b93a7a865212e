package import BackendAPI
package import Support
import Synchronization

/// The backend for an AWS ECS cluster with its own hosts, in AWS or outside (ECS Anywhere).
///
/// ECS itself moves the tasks off a DRAINING host. The first eviction sets all cordoned hosts to DRAINING together, so
/// that no task has to move twice.
package final class ECSCluster: Sendable {
    let api: ECSAPI
    let name: String
    let time: any WallClock
    package let lease: LeaseManager
    /// These hosts might still have the attribute `evenkeel.cordoned-by`.
    let hostsBeingUncordoned = Mutex<Set<String>>([])
    private let definitions = Mutex<[String: TaskDefinition]>([:])
    private let maxAwsvpcTasksSeen = Mutex<[String: Int64]>([:])

    /// Connects to an ECS cluster, and creates its backend.
    ///
    /// - Parameter name: the cluster's name or its ARN.
    /// - Throws: `ClusterAPIError` with a one-line message, also if the cluster has no container instances.
    package static func connect(to name: String, by api: ECSAPI, time: some WallClock) async throws -> ECSCluster {
        let cluster = ECSCluster(api, name, time)
        if try await cluster.arns("ListContainerInstances").isEmpty {
            _ = try await cluster.describe()
            throw ClusterAPIError.refused(
                "the ECS cluster \(name) has no container instances to maintain (Fargate hosts are maintained by AWS)"
            )
        }
        return cluster
    }

    private init(_ api: ECSAPI, _ name: String, _ time: some WallClock) {
        (self.api, self.name, self.time, lease) = (api, name, time, LeaseManager(time: time))
    }

    package func shutdown() async {}

    // MARK: Reading

    /// Builds a request for this cluster.
    func request(_ change: (inout ECSRequest) -> Void = { _ in }) -> ECSRequest {
        var request = ECSRequest(cluster: name)
        change(&request)
        return request
    }

    func describe() async throws -> ECSClusterDescription {
        struct Response: Decodable { var clusters: [ECSClusterDescription]? }
        let request = ECSRequest(clusters: [name], include: ["TAGS"])
        let response: Response = try await api.call("DescribeClusters", request)
        guard let cluster = response.clusters?.first, cluster.status != "INACTIVE" else {
            throw ClusterAPIError.refused("ECS cluster \(name) not found: check ecs.cluster and ecs.region")
        }
        return cluster
    }

    /// Returns the ARNs from all pages of a list operation.
    func arns(_ operation: String, _ change: (inout ECSRequest) -> Void = { _ in }) async throws -> [String] {
        struct ListPage: Decodable {
            var containerInstanceArns: [String]?
            var taskArns: [String]?
            var serviceArns: [String]?
            var nextToken: String?
        }
        var request = request(change)
        request.maxResults = 100
        var arns: [String] = []
        while true {
            let page: ListPage = try await api.call(operation, request)
            arns += page.containerInstanceArns ?? page.taskArns ?? page.serviceArns ?? []
            guard let next = page.nextToken, !next.isEmpty else { return arns }
            request.nextToken = next
        }
    }

    func instances() async throws -> [ContainerInstance] {
        // Keep only one container instance for each machine. If an ECS agent loses its data, it registers the machine
        // again. The old container instance then remains, without an agent.
        let hosts = Dictionary(
            try await registrations().map { ($0.name, $0) },
            uniquingKeysWith: { $0.registrationRank < $1.registrationRank ? $1 : $0 }
        )
        return hosts.values.sorted { $0.name < $1.name }
    }

    private func registrations() async throws -> [ContainerInstance] {
        struct Response: Decodable { var containerInstances: [ContainerInstance]? }
        return try await inBatches(try await arns("ListContainerInstances"), of: 100) { arns in
            let request = self.request { $0.containerInstances = arns }
            let response: Response = try await self.api.call("DescribeContainerInstances", request)
            return response.containerInstances ?? []
        }
        .filter { $0.status != "INACTIVE" }
    }

    func tasks(_ arns: [String]) async throws -> [ECSTask] {
        struct Response: Decodable { var tasks: [ECSTask]? }
        return try await inBatches(arns, of: 100) { arns in
            let response: Response = try await self.api.call("DescribeTasks", self.request { $0.tasks = arns })
            return response.tasks ?? []
        }
    }

    /// The tasks that have not stopped, including those that are stopping.
    func liveTasks(on instance: String? = nil) async throws -> [ECSTask] {
        func list(_ status: String) async throws -> [String] {
            try await arns("ListTasks") { ($0.containerInstance, $0.desiredStatus) = (instance, status) }
        }
        let found = Set(try await list("RUNNING") + list("STOPPED")).sorted()
        return try await tasks(found).filter { !$0.isStopped }
    }

    func services(_ names: [String]) async throws -> [ECSService] {
        struct Response: Decodable { var services: [ECSService]? }
        return try await inBatches(names, of: 10) { names in
            let response: Response = try await self.api.call("DescribeServices", self.request { $0.services = names })
            return response.services ?? []
        }
    }

    func state() async throws -> ECSClusterSnapshot {
        async let cluster = describe()
        async let instances = instances()
        async let tasks = liveTasks()
        let services = try await services(try await arns("ListServices"))
        let wanted = Set(try await tasks.map(\.taskDefinitionArn) + services.compactMap(\.taskDefinition))
        let providers = await providers(Set(try await instances.compactMap(\.capacityProviderName)))
        var state = ECSClusterSnapshot(
            cluster: try await cluster,
            instances: try await instances,
            tasks: try await tasks,
            services: services,
            definitions: try await definitions(wanted),
            managedProviders: Set(providers.filter { $0.managedInstancesProvider != nil }.map(\.name)),
            scalingProviders: Set(providers.filter(\.hasManagedScaling).map(\.name))
        )
        let inUse = state.maxAwsvpcTasksNow
        // Remember the highest number of `awsvpc` tasks ever seen, as an estimate of a host's limit. The current number
        // can be too low, because maintenance leaves a host empty.
        state.maxAwsvpcTasksSeen = maxAwsvpcTasksSeen.withLock { seen in
            seen.merge(inUse, uniquingKeysWith: max)
            return seen
        }
        return state
    }

    private func definitions(_ arns: Set<String>) async throws -> [String: TaskDefinition] {
        struct Response: Decodable { var taskDefinition: TaskDefinition }
        let known = definitions.withLock { $0 }
        for arn in arns.subtracting(known.keys).sorted() {
            let response: Response = try await api.call("DescribeTaskDefinition", ECSRequest(taskDefinition: arn))
            definitions.withLock { $0[arn] = response.taskDefinition }
        }
        return definitions.withLock { $0 }
    }

    /// Reads the details of capacity providers. Empty without the permission `DescribeCapacityProviders`.
    ///
    /// A response has at most ten providers. "ECS Managed Instances" providers are found by cluster name
    /// (docs.aws.amazon.com, API_DescribeCapacityProviders).
    private func providers(_ names: Set<String>) async -> [CapacityProvider] {
        struct Response: Decodable { var capacityProviders: [CapacityProvider]? }
        let cluster = name.split(separator: "/").last.map(String.init)
        let found = await tryOrLog {
            try await inBatches(names.sorted(), of: 10) { names in
                let request = ECSRequest(cluster: cluster, capacityProviders: names)
                let response: Response = try await self.api.call("DescribeCapacityProviders", request)
                return response.capacityProviders ?? []
            }
        }
        return found ?? []
    }

    /// Calls `body` for each batch of at most `size` names, and joins the results. AWS limits the names in one request.
    private func inBatches<Value>(
        _ names: [String],
        of size: Int,
        _ body: ([String]) async throws -> [Value]
    ) async throws -> [Value] {
        var values: [Value] = []
        for start in stride(from: 0, to: names.count, by: size) {
            values += try await body(Array(names[start..<min(start + size, names.count)]))
        }
        return values
    }
}
