import ClusterModel

/// Converts a swarm's state into a `Cluster` snapshot: hosts become nodes, services become workloads, and tasks become
/// pods.
struct SwarmSnapshotBuilder {
    private let state: SwarmState
    private let hosts: SwarmNodeNameLookup
    private let nodes: [Node]

    init(_ state: SwarmState) {
        self.state = state
        hosts = state.hosts
        let limited = state.services.filter { $0.maxReplicas > 0 }
        nodes = state.nodes.map { Self.node($0, state, limited) }
    }

    func cluster() -> Cluster {
        let placement = SwarmPlacementRules(nodes, state)
        let services = Dictionary(
            state.services.map { ($0.id, SwarmServiceMapper($0, nodes, placement, image: state.images[$0.image])) },
            uniquingKeysWith: { $1 }
        )
        var pods: [Pod] = []
        var volumes: [Volume] = []
        for task in state.tasks where task.isLive && !state.isLost(task) {
            guard let service = services[task.service] else { continue }
            let node = task.node.flatMap { hosts.name(of: $0) }
            let local = node.map { service.volumes(on: $0) } ?? []
            volumes += local
            pods.append(service.pod(task, on: node, claims: local.map(\.claim.name)))
        }
        var cluster = Cluster(
            nodes: nodes,
            pods: pods,
            workloads: services.values.map(\.workload),
            budgets: services.values.compactMap(\.budget),
            volumes: volumes,
            leaders: Set(state.nodes.filter(\.isLeader).compactMap { hosts.name(of: $0.id) }),
            notes: SwarmWarnings(state, placement).notes
        )
        // Treat the managers as the control plane: they store the swarm's state, and need a quorum.
        cluster.apiHosts = Set(state.nodes.filter(\.isManager).compactMap { hosts.name(of: $0.id) })
        cluster.datastore = "Swarm Raft"
        cluster.wording = .swarm
        return cluster
    }

    private static func node(_ host: SwarmNode, _ state: SwarmState, _ limited: [SwarmService]) -> Node {
        let resources = host.json["Description"]["Resources"]
        var allocatable = ResourceAmounts(
            cpu: resources["NanoCPUs"].intValue / 1_000_000,
            memory: resources["MemoryBytes"].intValue,
            pods: maxTasks,
            extended: GenericResourceParser.read(resources["GenericResources"])
        )
        for service in limited { allocatable.extended[service.taskLimitResource] = service.maxReplicas }
        var labels = PlacementConstraintKeys.labels(of: host)
        // Use the host label `zone` as the Kubernetes zone label, which names the host's failure domain.
        if let zone = host.labels["zone"] { labels["topology.kubernetes.io/zone"] = zone }
        var node = Node(
            name: state.hosts.name(of: host.id) ?? host.id,
            uid: host.id,
            resourceVersion: "\(host.version)",
            labels: labels,
            unschedulable: host.availability != .active && !host.isAboutToReopen,
            cordonOwner: host.availability == .active ? nil : host.labels[SwarmNode.ownerLabel],
            ready: host.isReady,
            allocatable: allocatable,
            address: host.address
        )
        node.containerRuntime = "docker://\(host.engineVersion)"
        if !node.ready, host.isManager, state.hasAutolock {
            node.notReadyMessage =
                """
                the manager is probably locked after a restart because autolock is on; run `docker swarm unlock` on \
                that host
                """
        }
        return node
    }

    /// Swarm has no limit on tasks per host. This value only needs to exceed what any host can run.
    private static let maxTasks: Int64 = 10_000
}

/// Parses Swarm's generic resources, such as GPUs. Swarm describes such a resource either by a count, or by one named
/// entry for each unit.
enum GenericResourceParser {
    static func read(_ list: JSONValue) -> [String: Int64] {
        list.elements.reduce(into: [:]) { amounts, entry in
            let (discrete, named) = (entry["DiscreteResourceSpec"], entry["NamedResourceSpec"])
            if discrete != .null { amounts[discrete["Kind"].text, default: 0] += discrete["Value"].intValue }
            if named != .null { amounts[named["Kind"].text, default: 0] += 1 }
        }
    }
}

extension SwarmService {
    /// The maximum number of the service's tasks on one host. 0 for no limit.
    var maxReplicas: Int64 { template["Placement"]["MaxReplicas"].intValue }
    /// An artificial extended resource that models Swarm's limit of tasks per host. Each host offers `maxReplicas`
    /// units, and each task requests one.
    var taskLimitResource: String { "tasks of \(name)" }
}
