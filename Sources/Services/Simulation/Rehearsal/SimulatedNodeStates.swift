import ClusterModel

/// What the nodes of a simulated cluster say of themselves.
struct SimulatedNodeStates: Sendable {
    fileprivate(set) var isCordoned: [Bool]
    /// By node: who has cordoned it, where that is known.
    fileprivate(set) var owners: [Int: String] = [:]
    fileprivate var versions: [Int: Version] = [:]

    init(_ nodes: [Node]) { isCordoned = nodes.map(\.unschedulable) }
}

extension SimulatedCluster {
    /// - Parameter owner: nil for somebody who leaves no name.
    package mutating func cordon(_ node: Int, owner: String?) {
        nodes.isCordoned[node] = true
        places.isOpen[node] = false
        nodes.owners[node] = owner
        show(node)
    }

    package mutating func uncordon(_ node: Int) {
        nodes.isCordoned[node] = false
        places.isOpen[node] = !isDead(node)
        nodes.owners[node] = nil
        noteReturn()
        show(node)
        placePending()
    }

    /// The machine reports itself at this version from now on.
    mutating func upgrade(_ node: Int, to version: Version) {
        nodes.versions[node] = version
        changes += serverChange(on: node).map { [$0] } ?? []
        show(node)
    }

    /// The API server of a machine is raised together with its kubelet.
    func serverChange(on node: Int) -> ClusterChange? {
        let name = ground.cluster.nodes[node].name
        guard let version = nodes.versions[node], ground.cluster.serverBehaviours[name] != nil else { return nil }
        return .serverBehaviour(node: name, version)
    }

    mutating func show(_ node: Int) {
        if !isDeleted(node) { changes.append(.node(look(at: node))) }
    }

    func look(at node: Int) -> Node {
        var seen = ground.cluster.nodes[node]
        seen.cordonOwner = nodes.owners[node]
        seen.unschedulable = nodes.isCordoned[node]
        seen.ready = seen.ready && !isDead(node) && !faults.broken.contains(node)
        if let version = nodes.versions[node] { seen.kubeletVersion = version.following(seen.kubeletVersion) }
        return seen
    }
}
