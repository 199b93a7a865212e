import ClusterModel

/// Maps an ECS service to a workload, and its tasks to pods.
struct ECSServiceMapper {
    private let service: ECSService
    private let namespace: String
    private let affinity: [NodeSelectorTerm]
    private let risks: [EvictionRisk]

    static let nameLabel = "ecs-service"

    init(_ service: ECSService, _ state: ECSClusterSnapshot) {
        self.service = service
        namespace = state.cluster.clusterName
        let definition = service.taskDefinition.flatMap { state.definitions[$0] }
        let placement = ECSPlacementRules(state.instances)
        let constraints = (service.placementConstraints ?? []) + (definition?.placementConstraints ?? [])
        let choice = placement.eligibleHosts(
            constraints,
            providers: service.capacityProviders,
            launchType: service.launchType,
            needs: definition?.requiresAttributes ?? []
        )
        affinity = choice.affinity
        risks = choice.unknown.map { .unknownField("placementConstraints: \($0)") } + Self.evictionRisks(service)
    }

    var workload: Workload {
        var workload = Workload(id: id)
        if !service.isDaemon { workload.replicas = service.desiredCount }
        workload.startsFirst = service.startsFirst
        return workload
    }

    private var id: WorkloadID {
        let kind = service.isDaemon ? WorkloadID.globalServiceKind : WorkloadID.serviceKind
        return WorkloadID(kind: kind, namespace: namespace, name: service.serviceName)
    }

    /// The equivalent of a PDB, built from the service's `minimumHealthyPercent`. ECS itself enforces this limit while
    /// it drains a host.
    var budget: DisruptionBudget? {
        let maxUnavailable = service.desiredCount - service.limits.least
        guard !service.isDaemon, !service.startsFirst, maxUnavailable > 0 else { return nil }
        return DisruptionBudget(
            id: BudgetID(namespace: namespace, name: service.serviceName),
            selector: LabelSelector(matchLabels: [Self.nameLabel: service.serviceName]),
            rule: .maxUnavailable(.count(maxUnavailable))
        )
    }

    /// The reasons why ECS cannot move this service's tasks, for example a failed deployment. The drain of a host with
    /// such a task would never finish.
    private static func evictionRisks(_ service: ECSService) -> [EvictionRisk] {
        if service.isDaemon { return [] }
        return [deploymentRisk(of: service) ?? deadlockRisk(of: service)].compactMap(\.self)
    }

    private static func deploymentRisk(of service: ECSService) -> EvictionRisk? {
        if service.hasFailedDeployment {
            return .immovable(
                why: """
                    the last deployment of \(service.serviceName) failed, so ECS is not starting new tasks for the \
                    service
                    """,
                fix: "deploy a working revision, then plan again"
            )
        }
        guard service.isInDeployment else { return nil }
        return .forbidden(
            why: "a deployment of \(service.serviceName) is in progress",
            fix: "wait for the deployment to finish, e.g. with `aws ecs wait services-stable`"
        )
    }

    private static func deadlockRisk(of service: ECSService) -> EvictionRisk? {
        let (minHealthy, maxTasks) = service.limits
        let count = service.desiredCount
        guard count > 0, !service.startsFirst, minHealthy >= count else { return nil }
        // Suggest percentages that allow one task more or one task less, after the rounding by ECS.
        let suggestedMaximum = ((count + 1) * 100 + count - 1) / count
        let suggestedMinimum = (count - 1) * 100 / count
        let consequence =
            count == 1 ? " if you accept downtime while the only task is replaced" : " or less"
        return .immovable(
            why:
                "the deployment settings of \(service.serviceName) (minimum running tasks \(minHealthy), maximum "
                + "\(maxTasks), desired \(count)) allow ECS neither to stop a task nor to start a replacement",
            fix:
                "set the service's maximumPercent to \(suggestedMaximum) or more, or its minimumHealthyPercent to \(suggestedMinimum)\(consequence)"
        )
    }

    func pod(_ task: ECSTask, on node: String?, _ definition: TaskDefinition?) -> Pod {
        var pod = Pod(task, namespace: namespace, name: service.serviceName, on: node, definition)
        pod.labels = [Self.nameLabel: service.serviceName]
        pod.owner = OwnerReference(kind: id.kind, name: service.serviceName)
        pod.workload = id
        pod.nodeAffinity = affinity
        pod.evictionRisks = risks
        pod.hostFolder = service.isDaemon ? nil : definition?.dataOnHost
        pod.startsFirst = service.startsFirst
        // For some services, ECS starts the new task before it stops the old task. The drain of the host must then wait
        // until the new task runs.
        pod.waitsForReplacement = service.startsFirst
        if service.placementConstraints?.contains(where: { $0.type == "distinctInstance" }) == true {
            pod.podAntiAffinity = [
                PodAffinityTerm(
                    selector: LabelSelector(matchLabels: pod.labels),
                    namespaces: [namespace],
                    topologyKey: ECSSnapshotBuilder.hostLabel
                )
            ]
        }
        return pod
    }
}

extension ECSService {
    /// The service's tasks may run only on the hosts of these providers. An empty set allows all hosts.
    fileprivate var capacityProviders: Set<String> {
        Set(
            (capacityProviderStrategy ?? []).filter { ($0.weight ?? 0) > 0 || ($0.base ?? 0) > 0 }.map(
                \.capacityProvider
            )
        )
    }
}

extension Pod {
    init(_ task: ECSTask, namespace: String, name: String, on node: String?, _ definition: TaskDefinition?) {
        let isRunning = task.lastStatus == "RUNNING"
        let isChecked = definition?.hasHealthCheck ?? false
        var extended: [String: Int64] = [:]
        if let gpus = definition?.gpus, gpus > 0 { extended["GPU"] = gpus }
        if definition?.hasOwnInterface == true { extended[ENILimitsPerHost.resource] = 1 }
        self.init(
            id: PodID(namespace: namespace, name: "\(name).\(task.id.prefix(8))"),
            uid: task.taskArn,
            node: node,
            phase: isRunning || task.isStopping ? .running : .pending,
            ready: isRunning && (task.healthStatus == "HEALTHY" || !isChecked && task.healthStatus != "UNHEALTHY"),
            terminating: task.isStopping,
            requests: ResourceAmounts(
                // Convert ECS CPU units to millicores, rounding up. 1,024 CPU units are one core.
                cpu: ((definition?.cpuUnits ?? 0) * 1000 + 1023) / 1024,
                memory: (definition?.memoryMiB ?? 0) << 20,
                pods: 1,
                extended: extended
            ),
            hostPorts: (definition?.staticHostPorts ?? []).map { HostPort(port: $0.port, protocol: $0.protocol) }
        )
        gracePeriod = definition?.stopTimeout ?? 30
    }
}

/// Finds the hosts on which a service's tasks may run.
struct ECSPlacementRules {
    private let instances: [ContainerInstance]

    init(_ instances: [ContainerInstance]) { self.instances = instances }

    /// Finds the hosts on which a service's tasks may run.
    ///
    /// - Parameter needs: the attributes that a host must have.
    /// - Returns: a node affinity (empty if all hosts are allowed), and the constraints that Evenkeel cannot evaluate.
    func eligibleHosts(
        _ constraints: [ECSService.PlacementConstraint],
        providers: Set<String>,
        launchType: String? = nil,
        needs: [ECSAttribute] = []
    ) -> (affinity: [NodeSelectorTerm], unknown: [String]) {
        var hosts = instances.filter { host in
            needs.allSatisfy { host.hasAttribute($0.name) && ($0.value == nil || $0.value == host.attribute($0.name)) }
        }
        // A service with launch type EXTERNAL runs only on machines outside AWS, and other services never do.
        if let launchType { hosts.removeAll { $0.isExternal != (launchType == "EXTERNAL") } }
        var unknown: [String] = []
        if !providers.isEmpty { hosts.removeAll { !providers.contains($0.capacityProviderName ?? "") } }
        for text in constraints.filter({ $0.type == "memberOf" }).compactMap(\.expression) {
            let expression = PlacementExpression(text)
            if instances.contains(where: { expression.matches(for: $0) == nil }) { unknown.append(text) }
            hosts.removeAll { expression.matches(for: $0) == false }
        }
        if hosts.count == instances.count { return ([], unknown) }
        let names = LabelSelector.Requirement(key: "metadata.name", operator: .in, values: hosts.map(\.name))
        return ([NodeSelectorTerm(matchFields: [names])], unknown)
    }
}
