import ClusterModel

/// The cordon state and version of each node in a simulated cluster.
struct SimulatedNodeStates: Sendable {
    fileprivate(set) var isCordoned: [Bool]
    /// Who has cordoned each node, if known. Keyed by node index.
    fileprivate(set) var cordonOwners: [Int: String] = [:]
    fileprivate var versions: [Int: Version] = [:]

    init(_ nodes: [Node]) { isCordoned = nodes.map(\.unschedulable) }
}

extension SimulatedCluster {
    /// Cordons the node. `owner` is the run that sets the cordon, or nil as with `kubectl cordon`.
    package mutating func cordon(_ node: Int, owner: String?) {
        nodes.isCordoned[node] = true
        placement.isSchedulable[node] = false
        nodes.cordonOwners[node] = owner
        publishNode(node)
    }

    package mutating func uncordon(_ node: Int) {
        nodes.isCordoned[node] = false
        placement.isSchedulable[node] = !isDead(node)
        nodes.cordonOwners[node] = nil
        recordNodeReturn()
        publishNode(node)
        schedulePendingPods()
    }

    /// Makes the node report this version from now on.
    mutating func upgrade(_ node: Int, to version: Version) {
        nodes.versions[node] = version
        changes += apiServerVersionChange(on: node).map { [$0] } ?? []
        publishNode(node)
    }

    /// Returns the version change of the node's API server, which is upgraded together with the kubelet. Nil if there
    /// is none.
    func apiServerVersionChange(on node: Int) -> ClusterChange? {
        let name = input.cluster.nodes[node].name
        guard let version = nodes.versions[node], input.cluster.effectiveServerVersions[name] != nil else { return nil }
        return .effectiveServerVersion(node: name, version)
    }

    mutating func publishNode(_ node: Int) {
        if !isDeleted(node) { changes.append(.node(nodeObject(at: node))) }
    }

    func nodeObject(at node: Int) -> Node {
        var object = input.cluster.nodes[node]
        object.cordonOwner = nodes.cordonOwners[node]
        object.unschedulable = nodes.isCordoned[node]
        object.ready = object.ready && !isDead(node) && !faults.broken.contains(node)
        if let version = nodes.versions[node] {
            object.kubeletVersion = version.keepingDistribution(object.kubeletVersion)
        }
        return object
    }
}
