import ClusterModel

/// What all tasks of a service have in common.
struct SwarmServiceMapper {
    private let service: SwarmService
    private let place: PodID
    private let affinity: [NodeSelectorTerm]
    private let requests: Resources
    private let departure: TaskMoveStrategy
    private let caveats: [EvictionRisk]

    init(_ service: SwarmService, _ nodes: [Node], _ placement: SwarmPlacementRules) {
        self.service = service
        place = service.place
        affinity = placement.affinity(of: service)
        departure = TaskMoveStrategy(of: service)
        let reserved = service.template["Resources"]["Reservations"]
        var requests = Resources(
            cpu: reserved["NanoCPUs"].count / 1_000_000,
            memory: reserved["MemoryBytes"].count,
            pods: 1,
            extended: GenericResourceParser.read(reserved["GenericResources"])
        )
        if service.maxReplicas > 0 { requests.extended[service.replicasResource] = 1 }
        self.requests = requests
        caveats = ServiceMoveRisks(service, affinity, nodes).caveats
    }

    var workload: Workload {
        var workload = Workload(id: service.workload)
        if case .replicated(let count) = service.mode { workload.replicas = count }
        workload.startsFirst = departure == .startFirst
        return workload
    }

    /// How many tasks may be away at once, by a label on the service.
    static let budgetLabel = "evenkeel.max-unavailable"

    /// Of a service that starts first none is ever away, so its budget is kept by itself.
    var budget: DisruptionBudget? {
        guard case .replicated = service.mode, departure != .startFirst,
            let limit = service.labels[Self.budgetLabel].flatMap({ CountOrPercent($0) })
        else { return nil }
        return DisruptionBudget(
            id: place,
            selector: LabelSelector(matchLabels: [Self.nameLabel: service.name]),
            rule: .maxUnavailable(limit)
        )
    }

    /// As the engine labels the containers of a service.
    private static let nameLabel = "com.docker.swarm.service.name"

    /// The host's own volumes and folders that a task there uses; each host has one of the name.
    func volumes(on node: String) -> [Volume] {
        guard departure == .stay else { return [] }
        // A job is started anew wherever there is a place.
        let mounts = service.mounts.filter { service.isReplicated ? $0.staysBehind : $0.isLocalData }
        return mounts.map { mount in
            Volume(
                claim: ClaimID(namespace: place.namespace, name: "\(mount.source.drop { $0 == "/" }) on \(node)"),
                binding: .bound(volume: mount.source),
                nodeAffinity: [Self.only(node)],
                isLocal: true
            )
        }
    }

    private static func only(_ node: String) -> NodeSelectorTerm {
        NodeSelectorTerm(
            matchFields: [LabelSelector.Requirement(key: "metadata.name", operator: .in, values: [node])]
        )
    }

    /// A service that is to stay does so without any data, too; and a job that runs on each host has no use for another one.
    private func affinity(on node: String?) -> [NodeSelectorTerm] {
        guard let node, departure == .stay else { return affinity }
        if service.mode == .job { return service.runsOnEachHost ? [Self.only(node)] : affinity }
        guard service.isReplicated else { return affinity }
        return service.mounts.contains(where: \.staysBehind) ? affinity : [Self.only(node)]
    }

    func pod(_ task: SwarmTask, on node: String?, claims: [String]) -> Pod {
        // As `docker ps` names it, but shorter; two tasks may share a slot for a while.
        let number = task.slot > 0 ? "\(task.slot)" : node ?? "0"
        var pod = Pod(
            id: PodID(namespace: place.namespace, name: "\(place.name).\(number).\(task.id.prefix(8))"),
            uid: task.id,
            labels: [Self.nameLabel: service.name],
            node: node,
            phase: task.state >= .starting ? .running : .pending,
            ready: task.state == .running,
            terminating: task.isStopping,
            requests: requests,
            owner: OwnerReference(kind: service.kind, name: place.name, uid: service.id),
            workload: service.workload,
            nodeAffinity: affinity(on: node),
            hasEmptyDir: service.mounts.contains(where: \.isScratch),
            hostPorts: service.hostPorts,
            claims: claims
        )
        pod.caveats = caveats
        pod.startsFirst = departure == .startFirst
        let grace = service.template["ContainerSpec"]["StopGracePeriod"].count
        pod.gracePeriod = grace > 0 ? Int(grace / 1_000_000_000) : 10
        return pod
    }
}
