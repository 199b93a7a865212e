import ClusterModel

/// Finds the Services that select a pod. Each Service is indexed by one label of its selector.
struct ServiceIndex {
    private struct Key: Hashable {
        var namespace: String
        var label: String
        var value: String
    }

    private let selectors: [PodID: Labels]
    private var byLabel: [Key: [PodID]] = [:]

    init(_ selectors: [PodID: Labels]) {
        self.selectors = selectors
        for (service, selector) in selectors {
            guard let (label, value) = selector.min(by: { $0.key < $1.key }) else { continue }
            byLabel[Key(namespace: service.namespace, label: label, value: value), default: []].append(service)
        }
    }

    func selecting(_ pod: Pod) -> [PodID] {
        var found: [PodID] = []
        for (label, value) in pod.labels {
            found += byLabel[Key(namespace: pod.id.namespace, label: label, value: value)] ?? []
        }
        return found.filter { selectors[$0]?.allSatisfy { pod.labels[$0.key] == $0.value } ?? false }
    }
}

extension ServiceIndex {
    /// The DaemonSets that are behind a Service.
    func daemonSets(in cluster: Cluster) -> Set<WorkloadID> {
        if selectors.isEmpty { return [] }
        var found: Set<WorkloadID> = []
        for row in cluster.templateRanges {
            let pod = cluster.pods[row.lowerBound]
            guard pod.isDaemon, let workload = pod.workload, !found.contains(workload) else { continue }
            if !selecting(pod).isEmpty { found.insert(workload) }
        }
        return found
    }

    /// Maps a pod to the Service that selects only this pod.
    func servicesOfOnePod(in cluster: Cluster) -> [PodID: ServiceOfOnePod] {
        if selectors.isEmpty { return [:] }
        var selected: [PodID: (pod: Int, count: Int)] = [:]
        var sizes: [WorkloadID?: Int] = [:]
        for row in cluster.templateRanges {
            let live = row.filter { !cluster.pods[$0].isFinished && !cluster.pods[$0].terminating }
            guard let first = live.first else { continue }
            sizes[cluster.pods[first].workload, default: 0] += live.count
            for service in selecting(cluster.pods[first]) { selected[service, default: (first, 0)].count += live.count }
        }
        var candidates: [WorkloadID: [(pod: PodID, service: ServiceOfOnePod)]] = [:]
        for (id, pods) in selected where pods.count == 1 {
            let pod = cluster.pods[pods.pod]
            // An operator that manages the pod's PDB gives the role to another pod before it allows the eviction.
            guard let workload = pod.workload, pod.drainBehavior == .moves, !pod.isVirtualMachine,
                let size = sizes[workload], size > 1 || cluster.workloads[workload] == nil,
                let selector = selectors[id], cluster.budgets(of: pod).allSatisfy({ $0.managingOperator == nil })
            else { continue }
            let service = ServiceOfOnePod(id: id, selector: selector, workload: workload, workloadSize: size)
            candidates[workload, default: []].append((pod.id, service))
        }
        var found: [PodID: ServiceOfOnePod] = [:]
        for group in candidates.values {
            for (pod, service) in group {
                // If each member has such a Service, clients know all members and can use another one.
                let alike = Set(group.filter { $0.service.selector.keys == service.selector.keys }.map(\.pod))
                let isForEachMember = alike.count > 1 && alike.count == service.workloadSize
                if isForEachMember, !PrimaryDatabaseLabels.marksPrimary(in: service.selector) { continue }
                if found[pod].map({ service.id < $0.id }) ?? true { found[pod] = service }
            }
        }
        return found
    }
}
