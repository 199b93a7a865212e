/// Caches the nodes that cannot be drained because one of their pods fits nowhere else.
///
/// In a full cluster this is true of most nodes, and they would otherwise be retried for each wave.
struct UndrainableNodeCache {
    /// For each node: the pod that blocks its drain, because the pod fits on no other node. -1 if no such pod is known.
    fileprivate var pod: [Int]
    /// For each node that cannot be drained: the value of `returned.count` at the node's last check. The list
    /// `returned` holds the nodes that are back from maintenance. The next check looks for free capacity only on nodes
    /// that were added to the list since then.
    fileprivate var since: [Int]
    /// The nodes that are back from maintenance, in order. They come back empty, so only these nodes can have gained
    /// free capacity.
    var returned: [Int] = []

    init(count: Int) {
        pod = Array(repeating: -1, count: count)
        since = pod
    }
}

extension WaveSearchState {
    /// Whether the node still cannot be drained. At the last check, one of its pods fitted on no other node. Since
    /// then, only nodes that came back from maintenance can have gained room. Returns true if the pod fits on none of
    /// those nodes.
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

    /// Caches that `pod` blocks the node, if the cause was a lack of capacity.
    mutating func recordStuck(_ node: Int, for pod: Int) {
        guard relaxed.isEmpty, !mayWaitForNode(pod) else { return }
        for other in indexed.nodeFilters.nodes(for: pod) where other != node && mayFit(other, pod) { return }
        stuck.pod[node] = pod
        stuck.since[node] = stuck.returned.count
    }

    /// Whether the pod would fit on the node without the pods that this wave has moved there.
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
