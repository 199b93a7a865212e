extension Cluster {
    /// What a node has for pods, devices and room for new volumes included. What its kubelet offers itself goes before what a
    /// driver does.
    package func totalAllocatable(of node: Node) -> Resources {
        var allocatable = node.allocatable
        if let devices = devices.capacity[node.name] {
            allocatable.extended.merge(devices) { own, driven in own > 0 ? own : driven }
        }
        if let storage = storageCapacity[node.name] { allocatable.extended.merge(storage) { $1 } }
        return allocatable
    }

    /// What a pod asks for, likewise.
    package func totalRequests(of pod: Pod) -> Resources {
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
