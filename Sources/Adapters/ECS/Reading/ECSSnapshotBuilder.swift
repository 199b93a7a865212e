import ClusterModel

/// Converts the state of an ECS cluster into a `Cluster` snapshot: container instances become nodes, services become
/// workloads, and tasks become pods.
struct ECSSnapshotBuilder {
    let state: ECSClusterSnapshot

    static let hostLabel = "kubernetes.io/hostname"
    private static let zoneLabel = "topology.kubernetes.io/zone"
    private static let maxTasks: Int64 = 10_000

    func cluster() -> Cluster {
        let services = Dictionary(
            state.services.filter { !isOnFargate($0) }.map { ($0.serviceName, ECSServiceMapper($0, state)) },
            uniquingKeysWith: { $1 }
        )
        let hosts = Set(state.instances.map(\.containerInstanceArn))
        // Skip tasks on deregistered hosts, because their state is unknown.
        let tasks = state.tasks.filter { !$0.isOnFargate && $0.containerInstanceArn.map(hosts.contains) != false }
        var cluster = Cluster(
            nodes: state.instances.map(node),
            pods: tasks.map { pod($0, services) },
            workloads: services.values.map(\.workload),
            budgets: services.values.compactMap(\.budget),
            notes: notes(services)
        )
        cluster.datastore = "AWS"
        cluster.wording = Self.wording
        return cluster
    }

    /// The wording of messages for ECS.
    private static let wording: PlatformSpecificTerminology = {
        var terms = PlatformSpecificTerminology()
        terms.pod = "task"
        terms.budget = "limit"
        terms.cordoned = "set to DRAINING"
        terms.closed = "closed"
        terms.eviction = "move"
        terms.evicted = "moved"
        terms.requests = "the resources in its task definition"
        terms.daemonPodText = "daemon service; it runs on every host and is stopped last"
        terms.excludedNodesText = "excluded by the task's placement constraints"
        terms.nodeAffinityFix = "change the task's placement constraints, or add a matching instance"
        terms.antiAffinityFix = ", or remove distinctInstance from its placement constraints"
        terms.maxUnavailableFix = "raise minimumHealthyPercent"
        terms.unhealthyPodFix = ""
        terms.barePodText = "is a standalone task, so it is not restarted once it stops"
        terms.barePodFix = "wait for the task to finish, or run it as a service"
        return terms
    }()

    private func pod(_ task: ECSTask, _ services: [String: ECSServiceMapper]) -> Pod {
        let definition = state.definitions[task.taskDefinitionArn]
        let node = state.name(of: task.containerInstanceArn)
        if let service = task.service.flatMap({ services[$0] }) { return service.pod(task, on: node, definition) }
        // This is a standalone task: it belongs to no service, and ECS does not replace it. Name the pod after the
        // family of its task definition.
        let name = definition?.family ?? task.group?.split(separator: ":").last.map(String.init) ?? "task"
        return Pod(task, namespace: state.cluster.clusterName, name: name, on: node, definition)
    }

    private func node(_ host: ContainerInstance) -> Node {
        var labels = (host.attributes ?? []).reduce(into: Labels()) { labels, attribute in
            if !attribute.name.hasPrefix("evenkeel.") { labels["attribute:\(attribute.name)"] = attribute.value ?? "" }
        }
        labels[Self.hostLabel] = host.name
        labels[Self.zoneLabel] = host.attribute("ecs.availability-zone")
        var extended: [String: Int64] = [:]
        if host.count("GPU") > 0 { extended["GPU"] = host.count("GPU") }
        if !state.maxAwsvpcTasksSeen.isEmpty { extended[ENILimitsPerHost.resource] = interfaces.limit(of: host) }
        var node = Node(
            name: host.name,
            uid: host.containerInstanceArn,
            resourceVersion: host.version.map(String.init) ?? "",
            labels: labels,
            unschedulable: host.isDraining || host.owner != nil,
            cordonOwner: host.owner,
            ready: host.isReady,
            allocatable: ResourceAmounts(
                cpu: host.amount("CPU") * 1000 / 1024,
                memory: host.amount("MEMORY") << 20,
                pods: Self.maxTasks,
                extended: extended
            ),
            address: host.attribute(ContainerInstance.addressAttribute)
        )
        node.counterResourceNames = [ENILimitsPerHost.resource]
        node.containerRuntime =
            host.versionInfo?.dockerVersion.map { $0.replacing("DockerVersion: ", with: "docker://") } ?? ""
        if let provider = host.capacityProviderName, state.managedProviders.contains(provider) {
            node.externalMaintenance = NodeMaintenanceByOthers(
                by: "AWS",
                marker: "AWS manages the instances of the capacity provider \(provider)"
            )
        }
        return node
    }

    private var interfaces: ENILimitsPerHost { ENILimitsPerHost(maxTasksSeen: state.maxAwsvpcTasksSeen) }

    private func isOnFargate(_ service: ECSService) -> Bool {
        if service.launchType == "FARGATE" { return true }
        let providers = (service.capacityProviderStrategy ?? []).map(\.capacityProvider)
        return !providers.isEmpty && providers.allSatisfy { $0.hasPrefix("FARGATE") }
    }

    // MARK: Warnings

    private func notes(_ services: [String: ECSServiceMapper]) -> [SnapshotWarning] {
        var notes = unknownTaskLimitWarnings + managedScalingWarnings
        let elsewhere = state.services.filter(isOnFargate).map(\.serviceName).sorted()
        if let first = elsewhere.first {
            notes.append(
                .remark(
                    "found \(elsewhere.count.counted("service")) on Fargate (for example, \(first)); Fargate hosts are maintained by AWS",
                    fix: "no action is needed for Fargate services",
                    isWarning: false
                )
            )
        }
        return notes + state.services.filter { services[$0.serviceName] != nil }.compactMap(remark)
    }

    private func remark(on service: ECSService) -> SnapshotWarning? {
        guard !service.isDaemon, service.desiredCount > 1, service.limits.least == 0 else { return nil }
        return .remark(
            "\(service.serviceName) allows all of its tasks to stop at once (minimumHealthyPercent is 0)",
            fix: "set minimumHealthyPercent to 50 or more, so that ECS keeps some tasks running during a drain",
            isWarning: true
        )
    }

    /// For some instance types, Evenkeel can only estimate the limit of `awsvpc` tasks from the running tasks.
    private var unknownTaskLimitWarnings: [SnapshotWarning] {
        if state.maxAwsvpcTasksSeen.isEmpty { return [] }
        let unknown = state.instances.filter(interfaces.hasUnknownLimit)
        return Dictionary(
            unknown.map { (ENILimitsPerHost.kind(of: $0), $0) },
            uniquingKeysWith: { first, _ in first }
        )
        .map { kind, host in
            .remark(
                "the awsvpc task limit for \(kind) instances is unknown, so the plan assumes "
                    + "\(interfaces.limit(of: host)), the most tasks seen on any one of them",
                fix:
                    """
                    set the attribute \(ContainerInstance.interfacesAttribute) on these instances to the actual limit
                    """,
                isWarning: true
            )
        }
    }

    /// Managed scaling might terminate a drained host as unused.
    private var managedScalingWarnings: [SnapshotWarning] {
        Set(state.instances.compactMap(\.capacityProviderName)).intersection(state.scalingProviders).map { provider in
            .remark(
                "the capacity provider \(provider) uses managed scaling, so its Auto Scaling group may terminate a drained host that stays empty for 15 min",
                fix: "suspend the Auto Scaling group's AlarmNotification process during the run",
                isWarning: true
            )
        }
    }
}
