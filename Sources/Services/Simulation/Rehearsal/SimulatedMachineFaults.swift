import ClusterModel

/// The node failures of a simulated cluster.
struct SimulatedMachineFaults: Sendable {
    /// The nodes whose machine is down, by node index. Each value is the time when the cluster removes the node's pods.
    fileprivate(set) var dead: [Int: Instant] = [:]
    /// The indices of the deleted nodes. Their machines also count as down.
    fileprivate var deleted: Set<Int> = []
    /// The nodes that are not Ready after their maintenance.
    fileprivate(set) var broken: Set<Int> = []

    /// The number of seconds after which the cluster replaces the pods of an unreachable node (`tolerationSeconds`).
    fileprivate static let tolerationSeconds = 300.0
}

extension SimulatedCluster {
    /// The nodes that are not Ready after their maintenance.
    package var broken: Set<Int> { faults.broken }

    func isDead(_ node: Int) -> Bool { faults.dead[node] != nil }

    func isDeleted(_ node: Int) -> Bool { faults.deleted.contains(node) }

    /// Makes the node permanently not Ready.
    mutating func markBroken(_ node: Int) {
        faults.broken.insert(node)
        publishNode(node)
    }

    package mutating func delete(_ node: Int) {
        if !isDead(node) { takeMachineDown(node) }
        removePodsOfFailedNode(node)
        faults.deleted.insert(node)
        changes.append(.nodeGone(input.cluster.nodes[node].name))
    }

    /// Simulates that the node's machine goes down, because of a failure or a reboot.
    package mutating func takeMachineDown(_ node: Int) {
        placement.isSchedulable[node] = false
        let due = moment(after: SimulatedMachineFaults.tolerationSeconds)
        faults.dead[node] = due
        beginNodeBoundOutages(node)
        publishNode(node)
        for pod in placement.podsOnNode[node].sorted() { fail(pod) }
        clock.schedule(.abandoned(node: node), at: due)
    }

    /// Simulates that the node's machine is up again. The pods that are still on the node come back with it.
    package mutating func bringMachineUp(_ node: Int) {
        guard isDead(node), !isDeleted(node) else { return }
        faults.dead[node] = nil
        endNodeBoundOutages(node)
        placement.isSchedulable[node] = !nodes.isCordoned[node]
        publishNode(node)
        for pod in placement.podsOnNode[node].sorted() where !currentPods[pod].terminating { recover(pod) }
        schedulePendingPods()
    }

    /// Called when the pods' `tolerationSeconds` for an unreachable node have passed.
    mutating func removePodsOfFailedNode(_ node: Int) {
        for pod in placement.podsOnNode[node].sorted() { removeFromDeadNode(pod) }
    }
}
