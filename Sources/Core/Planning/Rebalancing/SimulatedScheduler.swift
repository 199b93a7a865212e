import ClusterModel
import PlanModel

/// Simulates how the default scheduler would place the pods of a cluster.
struct SimulatedScheduler {
    let indexed: IndexedCluster
    /// The node of each pod. -1 for unplaced pods and for pods that a drain does not evict.
    private(set) var nodeOfPod: [Int]
    /// Whether each node is currently schedulable. Indexed by node.
    private(set) var isSchedulable: [Bool]
    /// The free capacity, by node and resource.
    private var free: ResourceAmountMatrix
    private var relations: MatchingPodsPerTopologyDomain
    private let members: [WorkloadID: [Int]]

    /// In a large cluster, the scheduler stops searching after this many feasible nodes.
    private static let maxFeasibleNodes = 100

    init(_ cluster: Cluster) {
        let waivers = ActiveWaivers(policy: MaintenancePolicy(), moment: Instant(milliseconds: 0))
        indexed = IndexedCluster(cluster, waivers: waivers, letsPodsWait: false)
        isSchedulable = indexed.isSchedulable
        free = indexed.capacity
        relations = MatchingPodsPerTopologyDomain(indexed.relations, indexed.initial, nodes: isSchedulable.count)
        nodeOfPod = Array(repeating: -1, count: cluster.pods.count)
        var members: [WorkloadID: [Int]] = [:]
        for (node, pods) in indexed.evictablePods.enumerated() {
            free.subtract(indexed.load, node, from: node)
            for pod in pods {
                nodeOfPod[pod] = node
                if let workload = cluster.pods[pod].workload { members[workload, default: []].append(pod) }
            }
        }
        self.members = members
    }

    /// The requested fraction of the node's CPU or memory, whichever is higher.
    ///
    /// - Parameter pod: An extra pod to count on the node.
    func utilization(_ node: Int, with pod: Int? = nil) -> Double { max(share(0, node, pod), share(1, node, pod)) }

    private func share(_ column: Int, _ node: Int, _ pod: Int?) -> Double {
        let capacity = indexed.capacity[node, column]
        if capacity <= 0 { return 0 }
        return 1 - Double(free[node, column] - (pod.map { indexed.requests[$0, column] } ?? 0)) / Double(capacity)
    }

    mutating func uncordon(_ nodes: [Int]) { for node in nodes { isSchedulable[node] = indexed.isSchedulable[node] } }

    mutating func cordon(_ nodes: [Int]) { for node in nodes { isSchedulable[node] = false } }

    /// Removes the pod from its node in the simulation, and frees its capacity.
    mutating func remove(_ pod: Int) {
        let node = nodeOfPod[pod]
        free.add(requestTable(for: pod, on: node), pod, to: node)
        relations.countPod(pod, on: node, by: -1)
        nodeOfPod[pod] = -1
    }

    /// Puts an unplaced pod on a node.
    mutating func put(_ pod: Int, on node: Int) {
        free.subtract(requestTable(for: pod, on: node), pod, from: node)
        relations.countPod(pod, on: node, by: 1)
        nodeOfPod[pod] = node
    }

    /// Returns the table of resource requests to use for `pod` on `node`. A moved pod is recreated from its template,
    /// so its requests might differ.
    private func requestTable(for pod: Int, on node: Int) -> ResourceAmountMatrix {
        indexed.initialNode[pod] == node ? indexed.currentRequests : indexed.requests
    }

    /// The number of other pods of the same workload on the node, and in its zone.
    func peerCount(of pod: Int, on node: Int) -> (node: Int, zone: Int) {
        var count = (node: 0, zone: 0)
        for other in peers(of: pod) where nodeOfPod[other] >= 0 && other != pod {
            if nodeOfPod[other] == node { count.node += 1 }
            if indexed.zone[nodeOfPod[other]] == indexed.zone[node] { count.zone += 1 }
        }
        return count
    }

    private func peers(of pod: Int) -> [Int] { indexed.pod(pod).workload.flatMap { members[$0] } ?? [] }

    /// The node that the scheduler would choose: first the one with the fewest pods of the workload, then the emptiest.
    /// Nil if the pod fits nowhere.
    ///
    /// - Parameter avoided: The nodes that Evenkeel has tainted so that the scheduler prefers other nodes.
    func selectNode(for pod: Int, avoiding avoided: Set<Int> = []) -> Int? {
        let check = InterPodRuleCheck(pod, relations, mayBeFirst: true, defersSpread: false, relaxed: [])
        var matchCounts: [Int: Int] = [:]
        for other in peers(of: pod) where nodeOfPod[other] >= 0 { matchCounts[nodeOfPod[other], default: 0] += 1 }
        func rank(_ node: Int) -> (Int, Int, Double, Int) {
            (avoided.contains(node) ? 1 : 0, matchCounts[node, default: 0], utilization(node, with: pod), node)
        }
        let allowed = indexed.nodeFilters.nodes(for: pod)
        let fitting = allowed.indices.lazy.map { allowed[($0 + pod) % allowed.count] }.filter { node in
            isSchedulable[node] && free.covers(indexed.requests, pod, at: node)
                && indexed.respectsReservations(pod, on: node, in: free) && check.allows(node, relations)
        }
        return fitting.prefix(Self.maxFeasibleNodes).map(rank).min { $0 < $1 }?.3
    }
}
