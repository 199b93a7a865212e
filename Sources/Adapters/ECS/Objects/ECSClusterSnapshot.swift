/// The hosts, tasks and services of an ECS cluster, as AWS reported them.
struct ECSClusterSnapshot: Hashable, Sendable {
    var cluster: ECSClusterDescription
    var instances: [ContainerInstance]
    /// All tasks that have not stopped.
    var tasks: [ECSTask]
    var services: [ECSService]
    /// The task definitions, by ARN.
    var definitions: [String: TaskDefinition]
    /// The capacity providers of the type "ECS Managed Instances". AWS itself maintains their hosts.
    var managedProviders: Set<String> = []
    /// The capacity providers with managed scaling. They terminate a host when it has no tasks.
    var scalingProviders: Set<String> = []
    /// The highest number of `awsvpc` tasks ever seen on one host, by instance type and ENI trunking.
    var maxAwsvpcTasksSeen: [String: Int64] = [:]

    func name(of instance: String?) -> String? {
        instance.flatMap { arn in instances.first { $0.containerInstanceArn == arn }?.name }
    }
}
