import ClusterModel

/// Filters and scores nodes for one pod, as the default scheduler does.
struct FakeSchedulerPlugins {
    private let pod: FakePodState
    private let pods: FakePodIndex
    private let requirements: SchedulingRequirements
    private let neighbours: InterPodFilters
    private let volumes: FakeSchedulerVolumeFilter
    private let devices: FakeDeviceAllocator

    init(
        of pod: FakePodState,
        pods: FakePodIndex,
        nodes: [String: FakeNodeState],
        volumes: FakeSchedulerVolumeFilter,
        devices: FakeDeviceAllocator
    ) {
        (self.pod, self.pods, self.volumes, self.devices) = (pod, pods, volumes, devices)
        requirements = SchedulingRequirements(of: pod.rules.pod)
        let others = pods.podsAffectingScheduling(of: pod).compactMap { other in
            other.node.flatMap { nodes[$0] }.map { (pod: other.model, node: $0.node) }
        }
        neighbours = InterPodFilters(of: pod.model, beside: others, among: nodes.values.map(\.node), namespaces: [:])
    }

    /// Returns the scheduler's message if the pod does not fit on the node, otherwise nil.
    func failureMessage(on node: Node) -> String? {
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
        return volumes.failureMessage(on: node, beside: pods) ?? devices.failureMessage(on: node.name)
            ?? neighbours.failure(on: node)?.rawValue
    }

    /// Scores the node by the capacity that would stay free, in thousandths. Pods of the same controller lower the
    /// score. The highest score wins.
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
