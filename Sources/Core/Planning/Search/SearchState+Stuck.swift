/// Nodes that cannot leave because one of their pods fits nowhere else, and what may change that.
///
/// In a full cluster most nodes are like that, and would be tried again for each wave.
struct UndrainableNodeCache {
    /// By node: the pod that fits nowhere, or -1.
    fileprivate var pod: [Int]
    /// By node: how many nodes had come back when this was found out.
    fileprivate var since: [Int]
    /// Nodes that have come back empty, in their order. No other node ever gets more room.
    var returned: [Int] = []

    init(count: Int) {
        pod = Array(repeating: -1, count: count)
        since = pod
    }
}

extension SearchState {
    /// Whether it is known of a node that it cannot leave, as nothing has changed for the pod that keeps it.
    mutating func isStuck(_ node: Int) -> Bool {
        let pod = stuck.pod[node]
        if pod < 0 || !relaxed.isEmpty || mayWaitForNode(pod) { return false }
        for other in stuck.returned[stuck.since[node]...] where mayFit(other, pod) {
            stuck.pod[node] = -1
            return false
        }
        stuck.since[node] = stuck.returned.count
        return true
    }

    /// Remembers that `pod` found no place, if that was for want of a node with enough room.
    mutating func recordStuck(_ node: Int, for pod: Int) {
        guard relaxed.isEmpty, !mayWaitForNode(pod) else { return }
        for other in indexed.nodeFilters.nodes(for: pod) where other != node && mayFit(other, pod) { return }
        stuck.pod[node] = pod
        stuck.since[node] = stuck.returned.count
    }

    /// Whether the node has room for the pod once all that has landed there in this wave goes elsewhere.
    private func mayFit(_ node: Int, _ pod: Int) -> Bool {
        guard phase[node] == .settled || phase[node] == .pending, indexed.nodeFilters.admits(pod, on: node) else {
            return false
        }
        if free.covers(indexed.requests, pod, at: node) { return true }
        if incomingPods[node].isEmpty { return false }
        for column in 0..<free.width where indexed.requests[pod, column] > 0 {
            var available = free[node, column]
            for other in incomingPods[node] { available += indexed.requests[other, column] }
            if indexed.requests[pod, column] > available { return false }
        }
        return true
    }
}
