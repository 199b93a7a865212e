import ClusterModel

/// Whether a pod may be placed on a node, as the default scheduler's filters judge it.
struct FakeSchedulerPlugins {
    private let pod: FakePodState
    private let pods: FakePodIndex
    private let requirements: PodNodeRequirements
    private let neighbours: InterPodFilters
    private let volumes: FakeVolumeFilter
    private let devices: FakeDeviceAllocator

    init(
        of pod: FakePodState,
        pods: FakePodIndex,
        nodes: [String: FakeNodeState],
        volumes: FakeVolumeFilter,
        devices: FakeDeviceAllocator
    ) {
        (self.pod, self.pods, self.volumes, self.devices) = (pod, pods, volumes, devices)
        requirements = PodNodeRequirements(of: pod.rules.pod)
        let others = pods.neighbours(of: pod).compactMap { other in
            other.node.flatMap { nodes[$0] }.map { (pod: other.model, node: $0.node) }
        }
        neighbours = InterPodFilters(of: pod.model, beside: others, among: nodes.values.map(\.node), namespaces: [:])
    }

    /// The reason against the node in the scheduler's words, or nil where the pod may go there.
    func obstacle(on node: Node) -> String? {
        let cordon = Taint(key: Taint.unschedulableKey, effect: .noSchedule)
        if node.unschedulable, !pod.rules.pod.tolerations.contains(where: { $0.tolerates(cordon) }) {
            return "node(s) were unschedulable"
        }
        switch requirements.mismatch(with: node) {
        case nil: break
        case .taint(let taint): return "node(s) had untolerated taint {\(taint.key): \(taint.value)}"
        case .topologyKey: return InterPodFilters.FilterFailure.spread.rawValue
        default: return "node(s) didn't match Pod's node affinity/selector"
        }
        let free = node.allocatable - pods.used(on: node.name)
        if let shortage = free.firstShortage(of: pod.rules.pod.requests) {
            return shortage.resource == "pods" ? "Too many pods" : "Insufficient \(shortage.resource)"
        }
        return volumes.obstacle(on: node, beside: pods) ?? devices.obstacle(on: node.name)
            ?? neighbours.failure(on: node)?.rawValue
    }

    /// How free the node would be with the pod on it, in thousandths; the scheduler takes the freest.
    func score(_ node: Node) -> Int64 {
        let used = pods.used(on: node.name) + pod.rules.pod.requests
        let cpu = share(of: node.allocatable.cpu, less: used.cpu)
        let memory = share(of: node.allocatable.memory, less: used.memory)
        let siblings = pod.owner.map { pods.count(on: node.name, ownedBy: $0.uid) } ?? 0
        return (cpu + memory) / 2 - Int64(siblings) * 150
    }

    private func share(of total: Int64, less used: Int64) -> Int64 {
        total <= 0 ? 0 : max(0, (total - used) / max(1, total / 1000))
    }
}
