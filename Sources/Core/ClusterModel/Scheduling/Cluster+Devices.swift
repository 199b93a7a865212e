extension Cluster {
    /// The node's allocatable resources, plus its devices and its storage capacity for new volumes. If both the kubelet
    /// and a driver report a count for a device, the kubelet's count is used.
    package func totalAllocatable(of node: Node) -> ResourceAmounts {
        var allocatable = node.allocatable
        if let devices = devices.capacity[node.name] {
            allocatable.extended.merge(devices) { own, driven in own > 0 ? own : driven }
        }
        if let storage = storageCapacity[node.name] { allocatable.extended.merge(storage) { $1 } }
        return allocatable
    }

    /// The pod's requests, plus its claimed devices and the storage for its new volumes.
    package func totalRequests(of pod: Pod) -> ResourceAmounts {
        var requests = pod.requests
        if !devices.claims.isEmpty, let claimed = devices.claims[pod.id] {
            requests.extended.merge(claimed, uniquingKeysWith: max)
        }
        if !storageCapacity.isEmpty, !pod.claims.isEmpty {
            for volume in volumes(of: pod) { requests.extended.merge(volume.requiredCapacity, uniquingKeysWith: +) }
        }
        return requests
    }
}
