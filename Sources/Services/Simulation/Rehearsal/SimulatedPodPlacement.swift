import ClusterModel
import Foundation

/// Where the pods of a simulated cluster stand, and what room they leave.
struct SimulatedPodPlacement: Sendable {
    /// By pod: its node.
    fileprivate(set) var at: [Int]
    /// By pod: it has a node, and nobody has asked it to leave.
    fileprivate var isSettled: [Bool]
    /// By node: its pods.
    fileprivate(set) var residents: [Set<Int>]
    /// By node: it takes pods, as it is neither cordoned nor dead.
    var isOpen: [Bool]
    /// By node.
    fileprivate var free: [[Double]]
    /// What the scheduler sees in a node: free room in points, less what a mark costs.
    fileprivate var appeal: [Double]
    fileprivate var marked: Set<Int> = []
    /// By workload and node, and by workload and zone: pods that nobody has asked to leave.
    fileprivate var count: [[Int]]
    fileprivate var inZone: [[Int]]

    fileprivate static let mark = 300.0

    /// No pod takes any room yet.
    init(_ ground: SimulationInput) {
        let nodes = ground.cluster.nodes.count
        at = ground.home
        isSettled = Array(repeating: false, count: ground.pods.count)
        residents = Array(repeating: [], count: nodes)
        isOpen = ground.cluster.nodes.map { !$0.unschedulable }
        free = ground.room
        appeal = Array(repeating: 100, count: nodes)
        count = Array(repeating: Array(repeating: 0, count: nodes), count: ground.replicas.count)
        inZone = Array(repeating: Array(repeating: 0, count: ground.zoneCount), count: ground.replicas.count)
    }
}

extension SimulatedCluster {
    package var residents: [Set<Int>] { places.residents }

    /// Whether the scheduler is to prefer other nodes.
    mutating func mark(_ node: Int, _ isMarked: Bool) {
        let isNew = isMarked ? places.marked.insert(node).inserted : places.marked.remove(node) != nil
        if isNew { places.appeal[node] += isMarked ? -SimulatedPodPlacement.mark : SimulatedPodPlacement.mark }
    }

    mutating func settle(_ pod: Int, on node: Int) {
        let workload = ground.workload[pod]
        places.at[pod] = node
        places.isSettled[pod] = true
        places.residents[node].insert(pod)
        places.count[workload][node] += 1
        places.inZone[workload][ground.zones[node]] += 1
        for column in places.free[node].indices { places.free[node][column] -= ground.needs[pod][column] }
        places.appeal[node] -= points(of: pod, on: node)
    }

    /// The pod is asked to leave, and keeps its room until it is gone.
    mutating func leave(_ pod: Int) {
        let (workload, node) = (ground.workload[pod], places.at[pod])
        places.isSettled[pod] = false
        places.count[workload][node] -= 1
        places.inZone[workload][ground.zones[node]] -= 1
    }

    /// The pod is gone.
    mutating func vacate(_ pod: Int) {
        let node = places.at[pod]
        places.residents[node].remove(pod)
        for column in places.free[node].indices { places.free[node][column] += ground.needs[pod][column] }
        places.appeal[node] += points(of: pod, on: node)
    }

    /// Where the default scheduler would put the pod.
    func bestPlace(for pod: Int) -> Int? {
        let workload = ground.workload[pod]
        let (mask, needs, rules) = (ground.masks[ground.rules[pod]], ground.needs[pod], neighbourRules(of: pod))
        let fitting = places.isOpen.indices.filter { node in
            places.isOpen[node] && mask[node] && needs.indices.allSatisfy { places.free[node][$0] >= needs[$0] }
                && rules?.obstacle(on: ground.cluster.nodes[node]) == nil
        }
        let (byNode, byZone) = (Self.spread(places.isOpen.count), Self.spread(ground.zoneCount))
        func crowd(_ node: Int) -> Double {
            Double(places.count[workload][node]) * byNode
                + Double(places.inZone[workload][ground.zones[node]]) * byZone
        }
        let most = max(1, fitting.lazy.map(crowd).max() ?? 1)
        func score(_ node: Int) -> Double {
            places.appeal[node] - points(of: pod, on: node) - crowd(node) * 200 / most
                + times.tie(of: pod, visit: visits[pod], on: node)
        }
        return fitting.map { (score($0), $0) }.max { $0.0 < $1.0 }?.1
    }

    /// Nil for a pod that has nothing to do with others.
    private func neighbourRules(of pod: Int) -> InterPodFilters? {
        guard ground.neighbours.hasAny(pod) || ground.pods[pod].hasNeighbourRules else { return nil }
        let all = ground.cluster.nodes
        let neighbours: [InterPodFilters.ScheduledPod] = ground.neighbours.of(pod).compactMap { member in
            switch member {
            case .moving(let other): places.isSettled[other] ? (present[other], all[places.at[other]]) : nil
            case .staying(let other, let node): isDeleted(node) ? nil : (other, all[node])
            }
        }
        let nodes = all.indices.lazy.filter { !isDeleted($0) }.map { all[$0] }
        return InterPodFilters(
            of: present[pod],
            beside: neighbours,
            among: nodes,
            namespaces: ground.cluster.namespaces
        )
    }

    /// How much of a node's CPU and memory the pod takes, of 100 points in all.
    private func points(of pod: Int, on node: Int) -> Double {
        let (needs, room) = (ground.needs[pod], ground.room[node])
        return 50 * (needs[0] / max(room[0], 1e-9) + needs[1] / max(room[1], 1e-9))
    }

    /// The weight of a topology with so many domains, as `PodTopologySpread` has it.
    private static func spread(_ domains: Int) -> Double { log(Double(domains + 2)) }
}
