import ClusterModel
import Foundation

/// The node of each pod in a simulated cluster, and the free capacity of each node.
struct SimulatedPodPlacement: Sendable {
    /// The node of each pod. Indexed by pod.
    fileprivate(set) var nodeOfPod: [Int]
    /// True if the pod has a node and has not been evicted. Indexed by pod.
    fileprivate var isBound: [Bool]
    /// The pods on each node. Indexed by node.
    fileprivate(set) var podsOnNode: [Set<Int>]
    /// True if the node is not cordoned and its machine is up. Indexed by node.
    var isSchedulable: [Bool]
    /// The free capacity of each node. Indexed by node.
    fileprivate var freeCapacity: [[Double]]
    /// The part of each node's scheduling score that is the same for all pods. It starts at 100. Pod requests and
    /// Evenkeel's `PreferNoSchedule` taint lower it.
    fileprivate var baseScore: [Double]
    fileprivate var steeredNodes: Set<Int> = []
    /// The number of each workload's pods on each node, without evicted pods. Indexed by workload, then by node.
    fileprivate var podCounts: [[Int]]
    fileprivate var inZone: [[Int]]

    fileprivate static let steeringPenalty = 300.0

    /// Creates the initial state, in which no pod uses any capacity yet.
    init(_ input: SimulationInput) {
        let nodes = input.cluster.nodes.count
        nodeOfPod = input.initialNode
        isBound = Array(repeating: false, count: input.pods.count)
        podsOnNode = Array(repeating: [], count: nodes)
        isSchedulable = input.cluster.nodes.map { !$0.unschedulable }
        freeCapacity = input.capacity
        baseScore = Array(repeating: 100, count: nodes)
        podCounts = Array(repeating: Array(repeating: 0, count: nodes), count: input.replicas.count)
        inZone = Array(repeating: Array(repeating: 0, count: input.zoneCount), count: input.replicas.count)
    }
}

extension SimulatedCluster {
    package var podsOnNode: [Set<Int>] { placement.podsOnNode }

    /// Sets or removes Evenkeel's taint that makes the scheduler prefer other nodes.
    mutating func setPreferNoScheduleTaint(_ node: Int, _ isMarked: Bool) {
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
        placement.podCounts[workload][node] += 1
        placement.inZone[workload][input.zones[node]] += 1
        for column in placement.freeCapacity[node].indices {
            placement.freeCapacity[node][column] -= input.requests[pod][column]
        }
        placement.baseScore[node] -= requestedPercent(of: pod, on: node)
    }

    /// Records that the pod was evicted. The pod's resource requests stay reserved on its node until the pod is gone.
    mutating func markLeaving(_ pod: Int) {
        let (workload, node) = (input.workload[pod], placement.nodeOfPod[pod])
        placement.isBound[pod] = false
        placement.podCounts[workload][node] -= 1
        placement.inZone[workload][input.zones[node]] -= 1
    }

    /// Frees the capacity of a pod that is gone.
    mutating func releaseCapacity(_ pod: Int) {
        let node = placement.nodeOfPod[pod]
        placement.podsOnNode[node].remove(pod)
        for column in placement.freeCapacity[node].indices {
            placement.freeCapacity[node][column] += input.requests[pod][column]
        }
        placement.baseScore[node] += requestedPercent(of: pod, on: node)
    }

    /// Returns the node that the default scheduler would choose for the pod. Nil if it fits nowhere.
    func bestNode(for pod: Int) -> Int? {
        let workload = input.workload[pod]
        let (mask, requests, rules) = (
            input.allowedNodeMasks[input.maskIndex[pod]], input.requests[pod], interPodFilters(for: pod)
        )
        let fitting = placement.isSchedulable.indices.filter { node in
            placement.isSchedulable[node] && mask[node]
                && requests.indices.allSatisfy { placement.freeCapacity[node][$0] >= requests[$0] }
                && rules?.failure(on: input.cluster.nodes[node]) == nil
        }
        let (byNode, byZone) = (
            Self.topologyWeight(placement.isSchedulable.count), Self.topologyWeight(input.zoneCount)
        )
        func crowd(_ node: Int) -> Double {
            Double(placement.podCounts[workload][node]) * byNode
                + Double(placement.inZone[workload][input.zones[node]]) * byZone
        }
        let maxCrowding = max(1, fitting.lazy.map(crowd).max() ?? 1)
        func score(_ node: Int) -> Double {
            placement.baseScore[node] - requestedPercent(of: pod, on: node) - crowd(node) * 200 / maxCrowding
                + times.tieBreaker(of: pod, visit: moveCounts[pod], on: node)
        }
        return fitting.map { (score($0), $0) }.max { $0.0 < $1.0 }?.1
    }

    /// Returns the scheduler's filters for rules such as anti-affinity. Nil if no such rule involves the pod.
    private func interPodFilters(for pod: Int) -> InterPodFilters? {
        guard input.neighbours.hasRelatedPods(pod) || input.pods[pod].hasInterPodRules else { return nil }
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

    /// Returns the percentage of the node's CPU and memory that the pod requests.
    private func requestedPercent(of pod: Int, on node: Int) -> Double {
        let (requests, capacity) = (input.requests[pod], input.capacity[node])
        return 50 * (requests[0] / max(capacity[0], 1e-9) + requests[1] / max(capacity[1], 1e-9))
    }

    /// Returns the scoring weight of a topology key that has this many domains (such as zones). The formula is that of
    /// the kube-scheduler's `PodTopologySpread` plugin.
    private static func topologyWeight(_ domains: Int) -> Double { log(Double(domains + 2)) }
}
