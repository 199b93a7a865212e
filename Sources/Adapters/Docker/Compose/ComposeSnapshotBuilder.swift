import ClusterModel

/// Converts the state of Compose hosts into a `Cluster` snapshot.
///
/// Hosts become nodes, and containers become pods that cannot move. A service becomes one workload across all hosts,
/// identified by its project and its name.
struct ComposeSnapshotBuilder {
    let hosts: [ComposeHostState]
    /// Additional notes and warnings for the user, which are added to the snapshot.
    var remarks: [SnapshotWarning] = []
    /// True if a load balancer sends traffic to the other hosts while one is down.
    var hasBalancer = true

    /// The label with which users set how many containers of a service may be unavailable at once.
    static let budgetLabel = "evenkeel.max-unavailable"
    static let nameLabel = "compose-service"

    func cluster() -> Cluster {
        let wanted = hosts.flatMap { host in host.desiredContainers.map { (host: host, container: $0) } }
        let present = Dictionary(grouping: wanted) { $0.container.workload }
        let risks = unreachableHostRisks(about: present.mapValues { Set($0.map(\.host.name)) })
        // An exited container counts as a missing replica only if its service still runs on another host. If the
        // service runs nowhere, the container might be a one-time job that has finished.
        let all = hosts.flatMap { host in host.exitedContainers.map { (host: host, container: $0) } }
        let ended = all.filter { present[$0.container.workload] != nil }
        let gone = Dictionary(grouping: all.filter { present[$0.container.workload] == nil }) { $0.container.workload }
        let services = Dictionary(grouping: wanted + ended.filter(\.container.hasFailed)) { $0.container.workload }
        var cluster = Cluster(
            nodes: hosts.map(Self.node),
            pods: hosts.flatMap { pods(on: $0, risks) },
            workloads: services.map { Workload(id: $0.key, replicas: $0.value.count) }.sorted { $0.id < $1.id },
            budgets: services.compactMap { budget($0.key, $0.value.map { ($0.host.name, $0.container) }) }
                .sorted { $0.id < $1.id },
            notes: notes(present.mapValues { $0.map(\.container) })
                .union(ended.map { Self.remark(on: $0.container, of: $0.host.name) })
                .union(gone.values.compactMap { Self.remark(onService: $0.map { ($0.host.name, $0.container) }) })
                .union(missingBalancerNotes(of: present.mapValues { $0.map(\.container) })).sorted { "\($0)" < "\($1)" }
        )
        cluster.datastore = "the hosts"
        cluster.wording = Self.wording
        return cluster
    }

    /// The wording of messages for Docker Compose.
    private static let wording: PlatformSpecificTerminology = {
        var terms = PlatformSpecificTerminology()
        terms.pod = "container"
        terms.budget = "limit"
        terms.cordoned = "taken out of service"
        terms.closed = "closed"
        terms.eviction = "stop"
        terms.evicted = "stopped"
        terms.movesPods = false
        terms.excludedNodesText = "where Compose does not run the service"
        terms.nodeAffinityFix = "run the service on a second host as well"
        terms.antiAffinityFix = ""
        terms.maxUnavailableFix = "set the label \(budgetLabel) to 1"
        terms.unhealthyPodFix = ""
        return terms
    }()

    private static func node(_ host: ComposeHostState) -> Node {
        let isOut = host.maintenance?.isReturning == false
        var node = Node(
            name: host.name,
            uid: host.info["ID"].text,
            labels: ["kubernetes.io/hostname": host.name, "kubernetes.io/os": host.info["OSType"].text],
            unschedulable: isOut,
            cordonOwner: isOut ? host.maintenance?.owner : nil,
            ready: host.isReachable,
            allocatable: ResourceAmounts(
                cpu: host.info["NCPU"].intValue * 1000,
                memory: host.info["MemTotal"].intValue,
                pods: maxContainers
            ),
            address: host.address
        )
        node.containerRuntime = "docker://\(host.info["ServerVersion"].text)"
        return node
    }

    private static let maxContainers: Int64 = 10_000

    /// If a host has never answered, its containers are unknown. It might run a service's only other container. So each
    /// service with just one known host gets an eviction risk.
    private func unreachableHostRisks(about hostsByService: [WorkloadID: Set<String>]) -> [WorkloadID: EvictionRisk] {
        guard let unreachable = hosts.first(where: { !$0.isReachable && $0.info == .null })?.name else { return [:] }
        let risk = EvictionRisk.forbidden(
            why: """
                \(unreachable) is unreachable and Evenkeel cannot confirm that the service has another running \
                container
                """,
            fix: "bring \(unreachable) back, or remove it from compose.hosts while it is down"
        )
        return hostsByService.filter { $0.value.count == 1 }.mapValues { _ in risk }
    }

    /// One pod for each running container. A stopped container has no pod, like an evicted pod.
    private func pods(on host: ComposeHostState, _ risks: [WorkloadID: EvictionRisk]) -> [Pod] {
        let only = LabelSelector.Requirement(key: "metadata.name", operator: .in, values: [host.name])
        return host.containers.filter(\.isRunning).map { container in
            var pod = Pod(
                id: PodID(
                    namespace: container.project,
                    name: "\(container.service)-\(container.number).\(host.name)"
                ),
                uid: container.id,
                labels: [Self.nameLabel: container.service],
                node: host.name,
                // A container is not Ready until its host is back in the load balancer.
                ready: container.isHealthy && host.isReachable && host.maintenance?.hasOnlyCleanupLeft != false,
                owner: OwnerReference(kind: WorkloadID.serviceKind, name: container.service),
                workload: container.workload,
                nodeAffinity: [NodeSelectorTerm(matchFields: [only])]
            )
            if let risk = risks[container.workload] { pod.evictionRisks = [risk] }
            return pod
        }
    }

    /// Builds the equivalent of a PDB from the label `evenkeel.max-unavailable`. Without the label, one whole host may
    /// be down.
    private func budget(
        _ workload: WorkloadID,
        _ containers: [(host: String, container: ComposeContainer)]
    )
        -> DisruptionBudget?
    {
        let copies = Dictionary(grouping: containers, by: \.host).values.map(\.count).max() ?? 1
        let label = containers.lazy.compactMap { $0.container.labels[Self.budgetLabel] }.first
        let limit = label.flatMap { CountOrPercent($0) } ?? (copies > 1 ? .count(copies) : nil)
        return limit.map { limit in
            DisruptionBudget(
                id: BudgetID(namespace: workload.namespace, name: workload.name),
                selector: LabelSelector(matchLabels: [Self.nameLabel: workload.name]),
                rule: .maxUnavailable(limit)
            )
        }
    }

    /// Warnings about things on a host that Evenkeel does not manage.
    private static func remarks(on host: ComposeHostState) -> [SnapshotWarning] {
        var notes: [SnapshotWarning] = []
        if host.info["Swarm"]["LocalNodeState"].text == "active" {
            notes.append(
                .remark(
                    "\(host.name) is part of a Docker Swarm, but Evenkeel does not see Swarm services in Compose mode",
                    fix: "list the swarm's managers under `swarm` instead of `compose`",
                    isWarning: true
                )
            )
        }
        if let name = host.unmanagedContainers.first {
            notes.append(
                .remark(
                    "\(host.name) also runs containers that Compose does not manage, such as \(name); these "
                        + "containers restart after a reboot only if their restart policy allows it",
                    fix: "let any critical work in those containers finish before the maintenance",
                    isWarning: true
                )
            )
        }
        return notes
    }

    private static func remark(on container: ComposeContainer, of host: String) -> SnapshotWarning {
        let compose = "docker compose -p \(container.project)"
        return .remark(
            "the \(container.project)/\(container.service) container on \(host) has stopped, but the service's other containers are still running",
            fix:
                "on \(host), start the container with `\(compose) start \(container.service)`, or remove it with `\(compose) "
                + "rm \(container.service)`",
            isWarning: true
        )
    }

    /// Reports a service without a running container. If all containers exited with 0, it might be a finished job. The
    /// result is then a note, not a warning.
    private static func remark(onService containers: [(host: String, container: ComposeContainer)]) -> SnapshotWarning?
    {
        let worst = containers.first { $0.container.hasFailed } ?? containers.first { !$0.container.hasSucceeded }
        guard let (host, container) = worst ?? containers.first, let code = container.exitCode else { return nil }
        let compose = "docker compose -p \(container.project)"
        return .remark(
            "no \(container.project)/\(container.service) container is running: the one on \(host) exited with code \(code)",
            fix: "on \(host), check `\(compose) logs \(container.service)`; then start the container with `\(compose) "
                + "start \(container.service)`, or remove it with `\(compose) rm \(container.service)`",
            isWarning: worst != nil
        )
    }

    private func missingBalancerNotes(of services: [WorkloadID: [ComposeContainer]]) -> [SnapshotWarning] {
        let published = services.filter { $0.value.contains(where: \.hasPublishedPort) }.keys.sorted()
        guard !hasBalancer, let first = published.first else { return [] }
        let others =
            published.count == 1 ? " publishes" : " and \((published.count - 1).counted("other service")) publish"
        return [
            .remark(
                "\(first.namespace)/\(first.name)\(others) ports, but no load balancer is configured, so clients that "
                    + "connect through a host are disrupted when that host goes down",
                fix:
                    """
                    configure your load balancer under `balancer` in the config file; if you have none, schedule the \
                    maintenance off-peak
                    """,
                isWarning: true
            )
        ]
    }

    private func notes(_ services: [WorkloadID: [ComposeContainer]]) -> Set<SnapshotWarning> {
        var notes = Set(remarks + hosts.flatMap(Self.remarks))
        for (workload, containers) in services {
            let name = "\(workload.namespace)/\(workload.name)"
            if Set(containers.map(\.image)).count > 1 {
                notes.insert(
                    .remark(
                        "\(name) runs different images on different hosts",
                        fix: "if this is unintended, deploy the same image to all hosts before the maintenance",
                        isWarning: true
                    )
                )
            }
            if let value = containers.lazy.compactMap({ $0.labels[Self.budgetLabel] }).first,
                CountOrPercent(value) == nil
            {
                notes.insert(
                    .remark(
                        "the label \(Self.budgetLabel)=\(value) on \(name) is invalid and has no effect",
                        fix: "on \(name), set the label to a number or a percentage, for example 1 or 25%",
                        isWarning: true
                    )
                )
            }
            if containers.contains(where: { $0.health == .none }) {
                notes.insert(
                    .remark(
                        "\(name) has no health check, so it counts as healthy as soon as it starts",
                        fix: "add a `healthcheck`, so that a host gets traffic only when the service is ready",
                        isWarning: false
                    )
                )
            }
        }
        return notes
    }
}
