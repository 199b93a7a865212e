import ClusterModel

/// A baseline that drains nodes by name, in batches, and places replacement pods like the default scheduler.
///
/// The filters are requests, selectors, node affinity, taints, cordons and required anti-affinity within a workload.
/// The score is the mean free share of CPU and memory. Only as many feasible nodes are scored as in the scheduler. PDBs
/// delay evictions to later rounds; a PDB that allows none counts as allowing 1. Pending pods are retried in every
/// round.
struct NameOrderDrainBaseline {
    private(set) var batches = 0
    private(set) var rounds = 0
    private(set) var evictions = 0
    /// The number of nodes that still had pods when no more progress was possible.
    private(set) var undrainedNodes = 0
    var everPending: Int { waited.count }

    private let cluster: Cluster
    private var free: [ResourceAmounts]
    private var isCordoned: [Bool]
    private var podsOnNode: [[Int]]
    private var pending: [Int] = []
    private var waited: Set<Int> = []
    /// Indexed by pod: the index of its PDB, or -1.
    private var budget: [Int]
    private var allowed: [Int] = []
    /// The number of pods for each anti-affinity group and topology domain.
    private var antiAffinityCounts: [AntiAffinityDomain: Int] = [:]
    private var group: [Int]
    private var topology: [String] = []
    /// The index of the node at which the scheduler starts its next search.
    private var cursor = 0

    private struct AntiAffinityDomain: Hashable {
        var group: Int
        var domain: String
    }

    init(_ cluster: Cluster) {
        self.cluster = cluster
        free = cluster.nodes.map(\.allocatable)
        isCordoned = cluster.nodes.map { !$0.ready || $0.unschedulable }
        podsOnNode = Array(repeating: [], count: cluster.nodes.count)
        budget = Array(repeating: -1, count: cluster.pods.count)
        group = budget
        let numbers = Dictionary(zip(cluster.nodes.map(\.name), 0...), uniquingKeysWith: { first, _ in first })
        findBudgets()
        findGroups()
        for (index, pod) in cluster.pods.enumerated() where !pod.isFinished {
            if let node = pod.node.flatMap({ numbers[$0] }) { put(index, on: node) }
        }
    }

    private mutating func findBudgets() {
        let byNamespace = Dictionary(grouping: cluster.budgets.indices) { cluster.budgets[$0].id.namespace }
        allowed = cluster.budgets.map { max(1, $0.status?.disruptionsAllowed ?? 1) }
        for (index, pod) in cluster.pods.enumerated() {
            let candidates = byNamespace[pod.id.namespace] ?? []
            budget[index] = candidates.first { cluster.budgets[$0].selects(pod) } ?? -1
        }
    }

    private mutating func findGroups() {
        var numbers: [PodAffinityTerm: Int] = [:]
        for (index, pod) in cluster.pods.enumerated() {
            guard let term = pod.podAntiAffinity.first else { continue }
            if numbers[term] == nil {
                numbers[term] = topology.count
                topology.append(term.topologyKey)
            }
            group[index] = numbers[term] ?? -1
        }
    }

    private mutating func put(_ pod: Int, on node: Int) {
        podsOnNode[node].append(pod)
        free[node] -= cluster.pods[pod].requests
        if let seat = antiAffinityDomain(of: pod, on: node) { antiAffinityCounts[seat, default: 0] += 1 }
    }

    private mutating func take(_ pod: Int, from node: Int) {
        podsOnNode[node].removeAll { $0 == pod }
        free[node] += cluster.pods[pod].requests
        if let seat = antiAffinityDomain(of: pod, on: node) { antiAffinityCounts[seat, default: 0] -= 1 }
    }

    private func antiAffinityDomain(of pod: Int, on node: Int) -> AntiAffinityDomain? {
        guard group[pod] >= 0, let domain = cluster.nodes[node].labels[topology[group[pod]]] else { return nil }
        return AntiAffinityDomain(group: group[pod], domain: domain)
    }

    mutating func run(batch size: Int) {
        let nodes = Array(cluster.nodes.indices)
        for start in stride(from: 0, to: nodes.count, by: size) {
            drain(Array(nodes[start..<min(start + size, nodes.count)]))
        }
    }

    private mutating func drain(_ batch: [Int]) {
        batches += 1
        let before = batch.map { isCordoned[$0] }
        for node in batch { isCordoned[node] = true }
        repeat {
            rounds += 1
            let placed = retryPending()
            let moved = evictOnce(from: batch)
            if placed + moved == 0 { break }
        } while batch.contains { !movable(on: $0).isEmpty }
        undrainedNodes += batch.count { !movable(on: $0).isEmpty }
        for (node, wasCordoned) in zip(batch, before) { isCordoned[node] = wasCordoned }
    }

    private func movable(on node: Int) -> [Int] {
        podsOnNode[node].filter { index in
            let pod = cluster.pods[index]
            return !pod.isDaemon && !pod.isMirror && !pod.terminating
        }
    }

    private mutating func retryPending() -> Int {
        let waiting = pending
        pending = []
        for pod in waiting { place(pod) }
        return waiting.count - pending.count
    }

    /// Evicts as many pods as the PDBs allow in one round. Pending pods count against their PDBs.
    private mutating func evictOnce(from batch: [Int]) -> Int {
        var left = allowed
        for pod in pending where budget[pod] >= 0 { left[budget[pod]] -= 1 }
        var evicted: [Int] = []
        for node in batch {
            for pod in movable(on: node) {
                if budget[pod] >= 0 {
                    if left[budget[pod]] <= 0 { continue }
                    left[budget[pod]] -= 1
                }
                take(pod, from: node)
                evicted.append(pod)
            }
        }
        evictions += evicted.count
        for pod in evicted where cluster.pods[pod].owner != nil { place(pod) }
        return evicted.count
    }

    private mutating func place(_ pod: Int) {
        let count = cluster.nodes.count
        // The number of nodes that the scheduler scores: all up to 100 nodes, and a shrinking share in larger clusters.
        let wanted = count <= 100 ? count : max(100, count * max(5, 50 - count / 125) / 100)
        var best: (node: Int, share: Double)?
        var feasible = 0
        var looked = 0
        while looked < count, feasible < wanted {
            let node = (cursor + looked) % count
            looked += 1
            guard fits(pod, on: node) else { continue }
            feasible += 1
            let share = freeShare(node)
            if best == nil || share > best?.share ?? 0 { best = (node, share) }
        }
        cursor = (cursor + looked) % count
        if let best { return put(pod, on: best.node) }
        pending.append(pod)
        waited.insert(pod)
    }

    private func freeShare(_ node: Int) -> Double {
        let offer = cluster.nodes[node].allocatable
        return Double(free[node].cpu) / Double(max(1, offer.cpu)) + Double(free[node].memory)
            / Double(max(1, offer.memory))
    }

    private func fits(_ index: Int, on node: Int) -> Bool {
        let (pod, place) = (cluster.pods[index], cluster.nodes[node])
        if isCordoned[node] || !free[node].covers(pod.requests) { return false }
        if let seat = antiAffinityDomain(of: index, on: node), antiAffinityCounts[seat, default: 0] > 0 { return false }
        if pod.nodeSelector.contains(where: { place.labels[$0.key] != $0.value }) { return false }
        if !pod.nodeAffinity.isEmpty, !pod.nodeAffinity.contains(where: { $0.matches(place) }) { return false }
        return place.taints.allSatisfy { taint in
            taint.effect == .preferNoSchedule || pod.tolerations.contains { $0.tolerates(taint) }
        }
    }
}
