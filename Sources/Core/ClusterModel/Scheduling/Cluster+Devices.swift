extension Cluster {
    /// What a node has for pods, devices and room for new volumes included. What its kubelet offers itself goes before what a
    /// driver does.
    package func offer(of node: Node) -> Resources {
        var offer = node.allocatable
        if let devices = devices.offers[node.name] {
            offer.extended.merge(devices) { own, driven in own > 0 ? own : driven }
        }
        if let room = storageRoom[node.name] { offer.extended.merge(room) { $1 } }
        return offer
    }

    /// What a pod asks for, likewise.
    package func demand(of pod: Pod) -> Resources {
        var demand = pod.requests
        if !devices.claims.isEmpty, let claimed = devices.claims[pod.id] {
            demand.extended.merge(claimed, uniquingKeysWith: max)
        }
        if !storageRoom.isEmpty, !pod.claims.isEmpty {
            for volume in volumes(of: pod) { demand.extended.merge(volume.newRoom, uniquingKeysWith: +) }
        }
        return demand
    }
}
