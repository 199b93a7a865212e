import ClusterModel

/// The pods of a cluster on their nodes, moved about as the default scheduler would place them.
struct SimulatedScheduler {
    let indexed: IndexedCluster
    /// By pod: the node it stands on, or -1. Pods that no drain evicts are nowhere.
    private(set) var at: [Int]
    /// By node: the scheduler may place pods there for now.
    private(set) var isOpen: [Bool]
    /// By node and resource.
    private var free: ResourceTable
    private var relations: InterPodRuleCounts
    private let members: [WorkloadID: [Int]]

    /// In a big cluster the scheduler looks no further than that for nodes with room.
    private static let mostNodesSeen = 100

    init(_ cluster: Cluster) {
        let waivers = ActiveWaivers(policy: MaintenancePolicy(), moment: Instant(milliseconds: 0))
        indexed = IndexedCluster(cluster, waivers: waivers, letsPodsWait: false)
        isOpen = indexed.isOpen
        free = indexed.capacity
        relations = InterPodRuleCounts(indexed.relations, indexed.standing, nodes: isOpen.count)
        at = Array(repeating: -1, count: cluster.pods.count)
        var members: [WorkloadID: [Int]] = [:]
        for (node, pods) in indexed.evictablePods.enumerated() {
            free.subtract(indexed.load, node, from: node)
            for pod in pods {
                at[pod] = node
                if let workload = cluster.pods[pod].workload { members[workload, default: []].append(pod) }
            }
        }
        self.members = members
    }

    /// The part of the node's CPU or memory that is requested, whichever is more.
    ///
    /// - Parameter pod: counts as if it stood there, too.
    func fullness(_ node: Int, with pod: Int? = nil) -> Double { max(share(0, node, pod), share(1, node, pod)) }

    private func share(_ column: Int, _ node: Int, _ pod: Int?) -> Double {
        let capacity = indexed.capacity[node, column]
        if capacity <= 0 { return 0 }
        return 1 - Double(free[node, column] - (pod.map { indexed.requests[$0, column] } ?? 0)) / Double(capacity)
    }

    mutating func open(_ nodes: [Int]) { for node in nodes { isOpen[node] = indexed.isOpen[node] } }

    mutating func close(_ nodes: [Int]) { for node in nodes { isOpen[node] = false } }

    /// Takes the pod from its node.
    mutating func lift(_ pod: Int) {
        let node = at[pod]
        free.add(amounts(of: pod, on: node), pod, to: node)
        relations.stand(pod, on: node, by: -1)
        at[pod] = -1
    }

    /// Puts a pod that stands nowhere on a node.
    mutating func put(_ pod: Int, on node: Int) {
        free.subtract(amounts(of: pod, on: node), pod, from: node)
        relations.stand(pod, on: node, by: 1)
        at[pod] = node
    }

    /// On another node, the pod's successor comes from the controller's template, which may request other amounts.
    private func amounts(of pod: Int, on node: Int) -> ResourceTable {
        indexed.home[pod] == node ? indexed.held : indexed.requests
    }

    /// How many other pods of its workload stand on the node, and in its zone.
    func company(of pod: Int, on node: Int) -> (node: Int, zone: Int) {
        var count = (node: 0, zone: 0)
        for other in peers(of: pod) where at[other] >= 0 && other != pod {
            if at[other] == node { count.node += 1 }
            if indexed.zone[at[other]] == indexed.zone[node] { count.zone += 1 }
        }
        return count
    }

    private func peers(of pod: Int) -> [Int] { indexed.pod(pod).workload.flatMap { members[$0] } ?? [] }

    /// Where the scheduler would put a pod that stands nowhere: away from its like, then where most room is left. Nil where
    /// it fits nowhere.
    ///
    /// - Parameter avoided: nodes that the scheduler is asked to avoid.
    func place(for pod: Int, avoiding avoided: Set<Int> = []) -> Int? {
        let check = InterPodRuleCheck(pod, relations, mayBeFirst: true, loose: false, relaxed: [])
        var matchCounts: [Int: Int] = [:]
        for other in peers(of: pod) where at[other] >= 0 { matchCounts[at[other], default: 0] += 1 }
        func rank(_ node: Int) -> (Int, Int, Double, Int) {
            (avoided.contains(node) ? 1 : 0, matchCounts[node, default: 0], fullness(node, with: pod), node)
        }
        let allowed = indexed.places.nodes(for: pod)
        let fitting = allowed.indices.lazy.map { allowed[($0 + pod) % allowed.count] }.filter { node in
            isOpen[node] && free.covers(indexed.requests, pod, at: node)
                && indexed.leavesReserve(pod, on: node, in: free) && check.allows(node, relations)
        }
        return fitting.prefix(Self.mostNodesSeen).map(rank).min { $0 < $1 }?.3
    }
}
