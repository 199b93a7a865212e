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
}
