/// What AWS knows of the cluster, as it answered.
struct ECSState: Hashable, Sendable {
    var cluster: ECSClusterDescription
    var instances: [ContainerInstance]
    /// All that have not stopped.
    var tasks: [ECSTask]
    var services: [ECSService]
    /// By their ARN.
    var definitions: [String: TaskDefinition]
    /// Capacity providers whose hosts AWS services itself.
    var managedProviders: Set<String> = []
    /// Capacity providers that end hosts without tasks.
    var scalingProviders: Set<String> = []
    /// By the kind of host: the most tasks with a network interface of their own that one of them was ever seen to run.
    var interfacesSeen: [String: Int64] = [:]

    func instance(named name: String) -> ContainerInstance? { instances.first { $0.name == name } }

    func name(of instance: String?) -> String? {
        instance.flatMap { arn in instances.first { $0.containerInstanceArn == arn }?.name }
    }
}
