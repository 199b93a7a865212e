import ClusterModel

/// What has gone wrong with the machines of a simulated cluster.
struct SimulatedMachineFaults: Sendable {
    /// By node whose machine has failed: when the cluster gives up its pods.
    fileprivate(set) var dead: [Int: Instant] = [:]
    /// Nodes that the cluster has no more; they are dead as well.
    fileprivate var deleted: Set<Int> = []
    /// Nodes that are not Ready after their service.
    fileprivate(set) var broken: Set<Int> = []

    /// After so many seconds a cluster replaces the pods of a node that does not answer (`tolerationSeconds`).
    fileprivate static let tolerationSeconds = 300.0
}

extension SimulatedCluster {
    /// Nodes that are not Ready after their service.
    package var broken: Set<Int> { faults.broken }

    func isDead(_ node: Int) -> Bool { faults.dead[node] != nil }

    func isDeleted(_ node: Int) -> Bool { faults.deleted.contains(node) }

    /// The node is not Ready any more, and nobody mends it.
    mutating func markBroken(_ node: Int) {
        faults.broken.insert(node)
        publishNode(node)
    }

    package mutating func delete(_ node: Int) {
        if !isDead(node) { takeMachineDown(node) }
        abandon(node)
        faults.deleted.insert(node)
        changes.append(.nodeGone(input.cluster.nodes[node].name))
    }

    /// The machine fails, or goes down for its reboot.
    package mutating func takeMachineDown(_ node: Int) {
        placement.isSchedulable[node] = false
        let due = moment(after: SimulatedMachineFaults.tolerationSeconds)
        faults.dead[node] = due
        beginNodeBoundOutages(node)
        publishNode(node)
        for pod in placement.podsOnNode[node].sorted() { fail(pod) }
        clock.schedule(.abandoned(node: node), at: due)
    }

    /// The machine answers again, and so do the pods that it still has.
    package mutating func bringMachineUp(_ node: Int) {
        guard isDead(node), !isDeleted(node) else { return }
        faults.dead[node] = nil
        endNodeBoundOutages(node)
        placement.isSchedulable[node] = !nodes.isCordoned[node]
        publishNode(node)
        for pod in placement.podsOnNode[node].sorted() where !currentPods[pod].terminating { recover(pod) }
        schedulePendingPods()
    }

    /// The cluster has waited long enough for the machine.
    mutating func abandon(_ node: Int) {
        for pod in placement.podsOnNode[node].sorted() { removeFromDeadNode(pod) }
    }
}
