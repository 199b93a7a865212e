import ClusterModel
import Foundation

/// Where the pods of a simulated cluster stand, and what room they leave.
struct SimulatedPodPlacement: Sendable {
    /// By pod: its node.
    fileprivate(set) var nodeOfPod: [Int]
    /// By pod: it has a node, and nobody has asked it to leave.
    fileprivate var isBound: [Bool]
    /// By node: its pods.
    fileprivate(set) var podsOnNode: [Set<Int>]
    /// By node: it takes pods, as it is neither cordoned nor dead.
    var isSchedulable: [Bool]
    /// By node.
    fileprivate var free: [[Double]]
    /// What the scheduler sees in a node: free room in points, less what a mark costs.
    fileprivate var baseScore: [Double]
    fileprivate var steeredNodes: Set<Int> = []
    /// By workload and node, and by workload and zone: pods that nobody has asked to leave.
    fileprivate var count: [[Int]]
    fileprivate var inZone: [[Int]]

    fileprivate static let steeringPenalty = 300.0

    /// No pod takes any room yet.
    init(_ input: SimulationInput) {
        let nodes = input.cluster.nodes.count
        nodeOfPod = input.initialNode
        isBound = Array(repeating: false, count: input.pods.count)
        podsOnNode = Array(repeating: [], count: nodes)
        isSchedulable = input.cluster.nodes.map { !$0.unschedulable }
        free = input.capacity
        baseScore = Array(repeating: 100, count: nodes)
        count = Array(repeating: Array(repeating: 0, count: nodes), count: input.replicas.count)
        inZone = Array(repeating: Array(repeating: 0, count: input.zoneCount), count: input.replicas.count)
    }
}

extension SimulatedCluster {
    package var podsOnNode: [Set<Int>] { placement.podsOnNode }

    /// Whether the scheduler is to prefer other nodes.
    mutating func setSteeringTaint(_ node: Int, _ isMarked: Bool) {
        let isNew = isMarked ? placement.steeredNodes.insert(node).inserted : placement.steeredNodes.remove(node) != nil
        if isNew {
            placement.baseScore[node] +=
                isMarked ? -SimulatedPodPlacement.steeringPenalty : SimulatedPodPlacement.steeringPenalty
        }
    }

    mutating func bind(_ pod: Int, on node: Int) {
        let workload = input.workload[pod]
        placement.nodeOfPod[pod] = node
        placement.isBound[pod] = true
        placement.podsOnNode[node].insert(pod)
        placement.count[workload][node] += 1
        placement.inZone[workload][input.zones[node]] += 1
        for column in placement.free[node].indices { placement.free[node][column] -= input.requests[pod][column] }
        placement.baseScore[node] -= points(of: pod, on: node)
    }

    /// The pod is asked to leave, and keeps its room until it is gone.
    mutating func markLeaving(_ pod: Int) {
        let (workload, node) = (input.workload[pod], placement.nodeOfPod[pod])
        placement.isBound[pod] = false
        placement.count[workload][node] -= 1
        placement.inZone[workload][input.zones[node]] -= 1
    }

    /// The pod is gone.
    mutating func releaseCapacity(_ pod: Int) {
        let node = placement.nodeOfPod[pod]
        placement.podsOnNode[node].remove(pod)
        for column in placement.free[node].indices { placement.free[node][column] += input.requests[pod][column] }
        placement.baseScore[node] += points(of: pod, on: node)
    }

    /// Where the default scheduler would put the pod.
    func bestNode(for pod: Int) -> Int? {
        let workload = input.workload[pod]
        let (mask, requests, rules) = (input.masks[input.rules[pod]], input.requests[pod], neighbourRules(of: pod))
        let fitting = placement.isSchedulable.indices.filter { node in
            placement.isSchedulable[node] && mask[node]
                && requests.indices.allSatisfy { placement.free[node][$0] >= requests[$0] }
                && rules?.failure(on: input.cluster.nodes[node]) == nil
        }
        let (byNode, byZone) = (
            Self.topologyWeight(placement.isSchedulable.count), Self.topologyWeight(input.zoneCount)
        )
        func crowd(_ node: Int) -> Double {
            Double(placement.count[workload][node]) * byNode
                + Double(placement.inZone[workload][input.zones[node]]) * byZone
        }
        let maxCrowding = max(1, fitting.lazy.map(crowd).max() ?? 1)
        func score(_ node: Int) -> Double {
            placement.baseScore[node] - points(of: pod, on: node) - crowd(node) * 200 / maxCrowding
                + times.tieBreaker(of: pod, visit: moveCounts[pod], on: node)
        }
        return fitting.map { (score($0), $0) }.max { $0.0 < $1.0 }?.1
    }

    /// Nil for a pod that has nothing to do with others.
    private func neighbourRules(of pod: Int) -> InterPodFilters? {
        guard input.neighbours.hasAny(pod) || input.pods[pod].hasInterPodRules else { return nil }
        let all = input.cluster.nodes
        let neighbours: [InterPodFilters.ScheduledPod] = input.neighbours.relatedPods(pod).compactMap { member in
            switch member {
            case .moving(let other):
                placement.isBound[other] ? (currentPods[other], all[placement.nodeOfPod[other]]) : nil
            case .staying(let other, let node): isDeleted(node) ? nil : (other, all[node])
            }
        }
        let nodes = all.indices.lazy.filter { !isDeleted($0) }.map { all[$0] }
        return InterPodFilters(
            of: currentPods[pod],
            beside: neighbours,
            among: nodes,
            namespaces: input.cluster.namespaces
        )
    }

    /// How much of a node's CPU and memory the pod takes, of 100 points in all.
    private func points(of pod: Int, on node: Int) -> Double {
        let (requests, capacity) = (input.requests[pod], input.capacity[node])
        return 50 * (requests[0] / max(capacity[0], 1e-9) + requests[1] / max(capacity[1], 1e-9))
    }

    /// The weight of a topology with so many domains, as `PodTopologySpread` has it.
    private static func topologyWeight(_ domains: Int) -> Double { log(Double(domains + 2)) }
}
