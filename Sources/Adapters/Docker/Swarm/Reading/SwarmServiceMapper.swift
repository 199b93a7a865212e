import ClusterModel

/// Maps a Swarm service to a workload, and its tasks to pods.
struct SwarmServiceMapper {
    private let service: SwarmService
    private let qualifiedName: PodID
    private let affinity: [NodeSelectorTerm]
    private let requests: ResourceAmounts
    private let moveStrategy: TaskMoveStrategy
    private let risks: [EvictionRisk]
    private let anonymousFolder: EmptyDirFolder?

    init(_ service: SwarmService, _ nodes: [Node], _ placement: SwarmPlacementRules, image: SwarmImage?) {
        self.service = service
        qualifiedName = service.qualifiedName
        affinity = placement.affinity(of: service)
        moveStrategy = TaskMoveStrategy(of: service)
        let reserved = service.template["Resources"]["Reservations"]
        var requests = ResourceAmounts(
            cpu: reserved["NanoCPUs"].intValue / 1_000_000,
            memory: reserved["MemoryBytes"].intValue,
            pods: 1,
            extended: GenericResourceParser.read(reserved["GenericResources"])
        )
        if service.maxReplicas > 0 { requests.extended[service.taskLimitResource] = 1 }
        self.requests = requests
        risks = SwarmServiceEvictionRisks(service, affinity, nodes).risks
        let folders = (service.mounts + service.volumes(fromImage: image)).compactMap(\.anonymousFolder)
        anonymousFolder = folders.first { $0.content == .data } ?? folders.first
    }

    var workload: Workload {
        var workload = Workload(id: service.workload)
        if case .replicated(let count) = service.mode { workload.replicas = count }
        workload.startsFirst = moveStrategy == .startFirst
        return workload
    }

    /// The label with which users set how many tasks of a service may be unavailable at once.
    static let budgetLabel = "evenkeel.max-unavailable"

    /// The equivalent of a PDB, from the label `evenkeel.max-unavailable`. A `start-first` service needs none: each new
    /// task is healthy before the old one stops.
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

    /// The label that the engine puts on a service's containers.
    private static let nameLabel = "com.docker.swarm.service.name"

    /// The local volumes and bind-mounted folders that a task uses on a host. Each host gets separate `Volume` values,
    /// because volumes with the same name on two hosts hold different data.
    func volumes(on node: String) -> [Volume] {
        guard moveStrategy == .stay else { return [] }
        // Find the mounts that tie the task to this host. Bind mounts do not tie a Swarm job: its task restarts on any
        // suitable host.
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

    /// Returns the node affinity of a Swarm task. Normally this is the service's affinity.
    ///
    /// With the move strategy `stay`, the task is pinned to its host instead. Exception: a volume already ties the task
    /// to that host.
    private func affinity(on node: String?) -> [NodeSelectorTerm] {
        guard let node, moveStrategy == .stay else { return affinity }
        if service.mode == .job { return service.runsOnEachHost ? [Self.pinned(node)] : affinity }
        guard service.isReplicated else { return affinity }
        return service.mounts.contains(where: \.mayLeaveDataBehind) ? affinity : [Self.pinned(node)]
    }

    /// The directory of the host whose data a move leaves behind. With the label `evenkeel.move`, the user has decided that.
    private var boundDataFolder: String? {
        guard service.isReplicated, moveStrategy != .stay,
            service.labels[TaskMoveStrategy.label].flatMap(TaskMoveStrategy.init(rawValue:)) == nil
        else { return nil }
        return service.mounts.first { $0.isWritableBindMount && EmptyDirNames.isDataMount($0.targetParts) }?.source
    }

    func pod(_ task: SwarmTask, on node: String?, claims: [String]) -> Pod {
        // Name the pod as `docker ps` names the container, but shorter. The task ID is needed, because an old and a new
        // task can briefly have the same slot (replica number).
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
            hasEmptyDir: anonymousFolder != nil,
            hostPorts: service.hostPorts,
            claims: claims
        )
        pod.emptyDirFolder = anonymousFolder
        pod.hostFolder = boundDataFolder
        pod.evictionRisks = risks
        pod.startsFirst = moveStrategy == .startFirst
        let grace = service.template["ContainerSpec"]["StopGracePeriod"].intValue
        pod.gracePeriod = grace > 0 ? Int(grace / 1_000_000_000) : 10
        return pod
    }
}
