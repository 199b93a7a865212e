import ClusterModel

/// What all tasks of a service have in common.
struct SwarmServiceMapper {
    private let service: SwarmService
    private let qualifiedName: PodID
    private let affinity: [NodeSelectorTerm]
    private let requests: Resources
    private let moveStrategy: TaskMoveStrategy
    private let risks: [EvictionRisk]

    init(_ service: SwarmService, _ nodes: [Node], _ placement: SwarmPlacementRules) {
        self.service = service
        qualifiedName = service.qualifiedName
        affinity = placement.affinity(of: service)
        moveStrategy = TaskMoveStrategy(of: service)
        let reserved = service.template["Resources"]["Reservations"]
        var requests = Resources(
            cpu: reserved["NanoCPUs"].intValue / 1_000_000,
            memory: reserved["MemoryBytes"].intValue,
            pods: 1,
            extended: GenericResourceParser.read(reserved["GenericResources"])
        )
        if service.maxReplicas > 0 { requests.extended[service.replicasResource] = 1 }
        self.requests = requests
        risks = ServiceMoveRisks(service, affinity, nodes).risks
    }

    var workload: Workload {
        var workload = Workload(id: service.workload)
        if case .replicated(let count) = service.mode { workload.replicas = count }
        workload.startsFirst = moveStrategy == .startFirst
        return workload
    }

    /// How many tasks may be away at once, by a label on the service.
    static let budgetLabel = "evenkeel.max-unavailable"

    /// Of a service that starts first none is ever away, so its budget is kept by itself.
    var budget: DisruptionBudget? {
        guard case .replicated = service.mode, moveStrategy != .startFirst,
            let limit = service.labels[Self.budgetLabel].flatMap({ CountOrPercent($0) })
        else { return nil }
        return DisruptionBudget(
            id: qualifiedName,
            selector: LabelSelector(matchLabels: [Self.nameLabel: service.name]),
            rule: .maxUnavailable(limit)
        )
    }

    /// As the engine labels the containers of a service.
    private static let nameLabel = "com.docker.swarm.service.name"

    /// The host's own volumes and folders that a task there uses; each host has one of the name.
    func volumes(on node: String) -> [Volume] {
        guard moveStrategy == .stay else { return [] }
        // A job is started anew wherever there is a place.
        let mounts = service.mounts.filter { service.isReplicated ? $0.mayLeaveDataBehind : $0.isLocalData }
        return mounts.map { mount in
            Volume(
                claim: ClaimID(
                    namespace: qualifiedName.namespace,
                    name: "\(mount.source.drop { $0 == "/" }) on \(node)"
                ),
                binding: .bound(volume: mount.source),
                nodeAffinity: [Self.pinned(node)],
                isLocal: true
            )
        }
    }

    private static func pinned(_ node: String) -> NodeSelectorTerm {
        NodeSelectorTerm(
            matchFields: [LabelSelector.Requirement(key: "metadata.name", operator: .in, values: [node])]
        )
    }

    /// A service that is to stay does so without any data, too; and a job that runs on each host has no use for another one.
    private func affinity(on node: String?) -> [NodeSelectorTerm] {
        guard let node, moveStrategy == .stay else { return affinity }
        if service.mode == .job { return service.runsOnEachHost ? [Self.pinned(node)] : affinity }
        guard service.isReplicated else { return affinity }
        return service.mounts.contains(where: \.mayLeaveDataBehind) ? affinity : [Self.pinned(node)]
    }

    func pod(_ task: SwarmTask, on node: String?, claims: [String]) -> Pod {
        // As `docker ps` names it, but shorter; two tasks may share a slot for a while.
        let number = task.slot > 0 ? "\(task.slot)" : node ?? "0"
        var pod = Pod(
            id: PodID(namespace: qualifiedName.namespace, name: "\(qualifiedName.name).\(number).\(task.id.prefix(8))"),
            uid: task.id,
            labels: [Self.nameLabel: service.name],
            node: node,
            phase: task.state >= .starting ? .running : .pending,
            ready: task.state == .running,
            terminating: task.isStopping,
            requests: requests,
            owner: OwnerReference(kind: service.kind, name: qualifiedName.name, uid: service.id),
            workload: service.workload,
            nodeAffinity: affinity(on: node),
            hasEmptyDir: service.mounts.contains(where: \.isScratch),
            hostPorts: service.hostPorts,
            claims: claims
        )
        pod.evictionRisks = risks
        pod.startsFirst = moveStrategy == .startFirst
        let grace = service.template["ContainerSpec"]["StopGracePeriod"].intValue
        pod.gracePeriod = grace > 0 ? Int(grace / 1_000_000_000) : 10
        return pod
    }
}
