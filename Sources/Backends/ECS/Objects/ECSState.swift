/// The hosts, tasks and services of an ECS cluster, as AWS reported them.
struct ECSState: Hashable, Sendable {
    var cluster: ECSClusterDescription
    var instances: [ContainerInstance]
    /// All tasks that have not stopped.
    var tasks: [ECSTask]
    var services: [ECSService]
    /// The task definitions, by ARN.
    var definitions: [String: TaskDefinition]
    /// The capacity providers whose hosts AWS maintains itself.
    var managedProviders: Set<String> = []
    /// The capacity providers that terminate hosts without tasks.
    var scalingProviders: Set<String> = []
    /// The highest number of `awsvpc` tasks ever seen on one host. Keyed by kind of host: its instance type, and
    /// whether it has a trunk interface.
    var interfacesSeen: [String: Int64] = [:]

    func instance(named name: String) -> ContainerInstance? { instances.first { $0.name == name } }

    func name(of instance: String?) -> String? {
        instance.flatMap { arn in instances.first { $0.containerInstanceArn == arn }?.name }
    }
}
