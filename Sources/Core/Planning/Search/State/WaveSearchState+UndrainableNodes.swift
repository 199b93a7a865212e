import PlanModel

/// Caches the nodes that cannot be drained because one of their pods fits nowhere else.
///
/// In a full cluster this is true of most nodes, and they would otherwise be retried for each wave.
struct UndrainableNodeCache {
    /// For each node: a pod of that node that fits nowhere else, or -1.
    fileprivate var blockingPod: [Int]
    /// For each node: the length of `returnedNodes` at its last check. The next check looks only at newer entries.
    fileprivate var returnedCountAtLastCheck: [Int]
    /// The nodes that are back from maintenance, in order. They come back empty, so only these nodes can have gained
    /// free capacity.
    var returnedNodes: [Int] = []

    init(count: Int) {
        blockingPod = Array(repeating: -1, count: count)
        returnedCountAtLastCheck = blockingPod
    }
}

extension WaveSearchState {
    /// True if the node's blocking pod still fits on no other node. Only nodes that are back from maintenance can have
    /// new room. So only those are checked.
    mutating func isStillUndrainable(_ node: Int) -> Bool {
        let pod = stuck.blockingPod[node]
        if pod < 0 || !ignoredRules.isEmpty || mayWaitForNode(pod) { return false }
        for other in stuck.returnedNodes[stuck.returnedCountAtLastCheck[node]...] where mayFit(other, pod) {
            stuck.blockingPod[node] = -1
            return false
        }
        stuck.returnedCountAtLastCheck[node] = stuck.returnedNodes.count
        return true
    }

    /// Remembers that `node` cannot be drained, because no other node has room for `pod`. Does nothing for other
    /// causes.
    mutating func recordUndrainable(_ node: Int, blockedBy pod: Int) {
        guard ignoredRules.isEmpty, !mayWaitForNode(pod) else { return }
        for other in indexed.nodeFilters.nodes(for: pod) where other != node && mayFit(other, pod) { return }
        stuck.blockingPod[node] = pod
        stuck.returnedCountAtLastCheck[node] = stuck.returnedNodes.count
    }

    /// True if the pod fits on the node. Pods that this wave moves to the node are not counted.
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
