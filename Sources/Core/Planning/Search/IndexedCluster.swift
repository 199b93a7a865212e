import ClusterModel
import PlanModel

/// The cluster in the form that the search needs: nodes, pods and resources are array indices.
final class IndexedCluster: Sendable {
    /// The cluster, with each pod as its controller would recreate it. The new pod's requests might differ from the
    /// current ones.
    let cluster: Cluster
    let nodeIndex: [String: Int]
    /// The resource names, in the order of the table columns.
    let resources: [String]
    /// The allocatable amounts, by node and resource.
    let capacity: ResourceAmountMatrix
    /// The requests of each replacement pod, by pod and resource.
    let requests: ResourceAmountMatrix
    /// The requests of each existing pod on its current node, by pod and resource.
    let currentRequests: ResourceAmountMatrix
    let initial: InitialPodPlacement
    let podsPendingForCapacity: [Int]
    /// True for each node that is Ready and not cordoned. Indexed by node.
    let isSchedulable: [Bool]
    let controlPlane: ControlPlane
    /// The zone number of each node.
    let zone: [Int]
    let nodeFilters: SchedulerNodeFilters
    let relations: InterPodRules
    /// For each pod: what happens after its eviction, such as moving to another node or not being recreated.
    let evictionResult: [PodEvictionOutcome]
    /// True if the user has accepted that some evicted pod stays Pending until its node is uncordoned.
    let hasAcceptedPendingPods: Bool
    /// For each pod: flags for uncommon properties that the plan warns about, such as a missing controller or an
    /// `emptyDir` volume.
    let flags: [PodTraitsNeedingDrainWarning]
    /// For each pod: a number that is the same for pods with equal requests and node requirements. The search reuses
    /// results among such pods. Empty in small clusters.
    let equivalenceClass: [Int32]
    /// The nodes that run a primary pod, such as that of a database.
    let primaryNodes: Set<Int>
    /// True if the drained nodes return to service. An evicted pod that fits nowhere else may then stay Pending until
    /// its node is back.
    let letsPodsWait: Bool
    let podsThatCannotWait: [PodID: ReasonPodCannotWait]
    /// For each resource: 1 divided by the average capacity of a node. This makes CPU, memory and other resources
    /// comparable.
    let resourceWeights: [Double]
    /// The size of each pod as one number. Each request is divided by the capacity of an average node, and the results
    /// are added up.
    let size: [Double]

    /// Converts the cluster into the indexed form that the search for waves uses.
    ///
    /// - Parameter letsPodsWait: True if the drained nodes return to service. An evicted pod may then stay Pending
    ///   until its own node is back.
    init(_ present: Cluster, waivers: ActiveWaivers, letsPodsWait: Bool) {
        let cluster = present.withReplacementPods.withInferredWorkloads
        self.cluster = cluster
        self.letsPodsWait = letsPodsWait
        let podsThatCannotWait = cluster.podsThatCannotWait
        self.podsThatCannotWait = podsThatCannotWait
        let fit = SchedulerResourceModel(present, renewed: cluster)
        nodeIndex = Dictionary(zip(cluster.nodes.map(\.name), 0...), uniquingKeysWith: { first, _ in first })
        var extended = Set(fit.allocatable.flatMap(\.extended.keys))
        for wanted in fit.requests where !wanted.extended.isEmpty { extended.formUnion(wanted.extended.keys) }
        let names = ["cpu", "memory", "ephemeral-storage", "pods"] + extended.sorted()
        resources = names
        capacity = ResourceAmountMatrix(fit.allocatable, names: names)
        requests = ResourceAmountMatrix(fit.requests, names: names)
        isSchedulable = cluster.nodes.map { $0.ready && !$0.unschedulable }
        controlPlane = cluster.controlPlane
        let zones = Set(cluster.nodes.map { $0.zone ?? "" }).sorted()
        let numbers = Dictionary(uniqueKeysWithValues: zip(zones, 0...))
        zone = cluster.nodes.map { numbers[$0.zone ?? ""] ?? 0 }
        nodeFilters = SchedulerNodeFilters(cluster, isOpen: isSchedulable)
        let relations = InterPodRulesBuilder.relations(of: cluster)
        self.relations = relations
        let scale = capacity.sums().map { $0 > 0 ? Double(cluster.nodes.count) / Double($0) : 0 }
        self.resourceWeights = scale
        size = requests.weighted(by: scale)
        flags = cluster.mapByTemplate { [workloads = cluster.workloads] in
            PodTraitsNeedingDrainWarning($0, among: workloads)
        }
        equivalenceClass =
            cluster.nodes.count > FreeCapacityIndex.linearScanLimit ? Self.equivalenceClass(requests, nodeFilters) : []
        let result = Self.evictionResults(
            of: cluster,
            waivers,
            podsThatCannotWait,
            nodeFilters,
            nodeIndex,
            letsPodsWait: letsPodsWait
        )
        self.evictionResult = result
        hasAcceptedPendingPods = result.contains(.mayWaitForNode)
        currentRequests = fit.currentRequests.map { ResourceAmountMatrix($0, names: names) } ?? requests
        initial = InitialPodPlacement(cluster, nodeIndex, currentRequests, relations)
        podsPendingForCapacity = initial.podsPendingForCapacity(
            in: cluster,
            filters: nodeFilters,
            requests: requests,
            capacity: capacity
        )
        // The holder of a Lease leaves last for the same reason as a primary: its role then moves only once.
        let holders = Set(cluster.roleHolders.values)
        primaryNodes = Self.primaryNodes(cluster, initial.initialNode)
            .union(cluster.nodes.indices.filter { holders.contains(cluster.nodes[$0].name) })
    }

    /// Computes what happens to each pod after its eviction.
    ///
    /// Some pods may stay Pending until their node is back. Such a pod must still move in two cases:
    /// - Its node would not accept it again.
    /// - It has a `ReasonPodCannotWait` that no waiver removes.
    private static func evictionResults(
        of cluster: Cluster,
        _ waivers: ActiveWaivers,
        _ podsThatCannotWait: [PodID: ReasonPodCannotWait],
        _ filters: SchedulerNodeFilters,
        _ nodeIndex: [String: Int],
        letsPodsWait: Bool
    ) -> [PodEvictionOutcome] {
        cluster.pods.enumerated().map { index, pod in
            let result = waivers.evictionResult(of: pod, onNode: pod.node ?? "", returns: letsPodsWait)
            guard result == .mayWaitForNode, let home = pod.node.flatMap({ nodeIndex[$0] }) else { return result }
            let comesBack =
                podsThatCannotWait[pod.id]?.isWaivable != false
                && filters.admits(index, onReturnOf: cluster.nodes[home])
            return comesBack ? result : .moves
        }
    }

    private static func equivalenceClass(_ requests: ResourceAmountMatrix, _ filters: SchedulerNodeFilters) -> [Int32] {
        var numbers: [[Int64]: Int32] = [:]
        var last: (key: [Int64], number: Int32) = ([], 0)
        return filters.requirementSetOfPod.indices.map { pod in
            let row = requests.values[pod * requests.width..<(pod + 1) * requests.width]
            if last.key.last == Int64(filters.requirementSetOfPod[pod]), last.key.dropLast().elementsEqual(row) {
                return last.number
            }
            let key = Array(row) + [Int64(filters.requirementSetOfPod[pod])]
            let number = numbers[key] ?? Int32(numbers.count)
            numbers[key] = number
            last = (key, number)
            return number
        }
    }

    /// Finds the nodes that run a database primary. A workload is ignored if all its pods are marked as primary.
    private static func primaryNodes(_ cluster: Cluster, _ home: [Int?]) -> Set<Int> {
        let leaders = cluster.podIndices(whereTemplate: \.isPrimary).filter { home[$0] != nil }
        if leaders.isEmpty { return [] }
        let followed = Set(cluster.pods.lazy.filter { !$0.isPrimary && !$0.isFinished }.compactMap(\.workload))
        return Set(leaders.filter { cluster.pods[$0].workload.map(followed.contains) ?? false }.compactMap { home[$0] })
    }

    func pod(_ index: Int) -> Pod { cluster.pods[index] }
    func node(_ index: Int) -> Node { cluster.nodes[index] }

    func servesAPI(_ node: Int) -> Bool { controlPlane.servers[cluster.nodes[node].name] != nil }

    /// Whether the node runs an API server or an etcd member.
    func isControlPlane(_ node: Int) -> Bool { controlPlane.contains(cluster.nodes[node].name) }

    var initialNode: [Int?] { initial.initialNode }
    var evictablePods: [[Int]] { initial.evictablePods }
    var load: ResourceAmountMatrix { initial.load }
    var nodeBoundLoad: ResourceAmountMatrix { initial.nodeBoundLoad }
}

// MARK: Capacity that is reserved for Pending pods

extension IndexedCluster {
    /// How much of the resource the scheduler reserves on the node for Pending pods (`nominatedNodeName`). A
    /// reservation counts only if its pod has at least the priority of `pod`.
    func reservedAmount(of resource: Int, on node: Int, from pod: Int) -> Int64 {
        guard let nominatedPods = initial.nominatedPods[node] else { return 0 }
        let rank = cluster.pods[pod].priority
        return nominatedPods.reduce(0) { $0 + (cluster.pods[$1].priority < rank ? 0 : requests[$1, resource]) }
    }

    /// Whether the pod fits on the node without using reserved capacity. The scheduler reserves capacity for each
    /// Pending pod whose `nominatedNodeName` is this node.
    func respectsReservations(_ pod: Int, on node: Int, in free: ResourceAmountMatrix) -> Bool {
        if initial.nominatedPods.isEmpty || initial.nominatedPods[node] == nil { return true }
        return resources.indices.allSatisfy { column in
            let wanted = requests[pod, column]
            return wanted <= 0 || wanted + reservedAmount(of: column, on: node, from: pod) <= free[node, column]
        }
    }
}

/// The placement of all pods before the first wave.
struct InitialPodPlacement: Sendable {
    /// The node of each pod. Nil for unscheduled and finished pods.
    private(set) var initialNode: [Int?]
    /// The pods that a drain evicts and that need another node. Indexed by node.
    private(set) var evictablePods: [[Int]]
    /// The requests of all unfinished pods, by node and resource.
    private(set) var load: ResourceAmountMatrix
    /// The requests of the pods that stay on a node after a drain, such as DaemonSet pods. Indexed by node and
    /// resource.
    private(set) var nodeBoundLoad: ResourceAmountMatrix
    /// For each node: the pods that stay during a drain, such as DaemonSet pods. A pod is listed only if it matters for
    /// an inter-pod rule, such as affinity.
    private(set) var nodeBoundPods: [[Int]]
    /// The terminating pods that take part in inter-pod rules. Indexed by node.
    private(set) var terminatingPods: [[Int]]
    /// For each node: the Pending pods whose `nominatedNodeName` is that node. Usually empty.
    private(set) var nominatedPods: [Int: [Int]] = [:]
    /// The number of matching pods for each inter-pod rule and topology domain. See `InterPodRules` for the layout.
    private(set) var counts: PagedCounts
    /// For each inter-pod rule: the number of matching pods in the whole cluster. For pod affinity, unscheduled pods
    /// count too.
    private(set) var totals: [Int32]

    /// Records the current node of each pod, and adds up the requests on each node.
    ///
    /// - Parameter requests: The current requests of the pods.
    fileprivate init(
        _ cluster: Cluster,
        _ nodeIndex: [String: Int],
        _ requests: ResourceAmountMatrix,
        _ relations: InterPodRules
    ) {
        let nodes = cluster.nodes.count
        load = ResourceAmountMatrix(rows: nodes, width: requests.width)
        nodeBoundLoad = load
        initialNode = Array(repeating: nil, count: cluster.pods.count)
        evictablePods = Array(repeating: [], count: nodes)
        nodeBoundPods = evictablePods
        terminatingPods = evictablePods
        counts = PagedCounts(count: relations.countArrayLength)
        totals = Array(repeating: 0, count: relations.counters.count)
        let needsAnotherNode = cluster.mapByTemplate(\.drainBehavior.needsAnotherNode)
        for (index, pod) in cluster.pods.enumerated() where !pod.isFinished {
            let node = pod.node.flatMap { nodeIndex[$0] }
            countForRules(index, on: node, relations, isTerminating: pod.terminating)
            if let node {
                addScheduledPod(index, pod, node, requests, relations, needsAnotherNode: needsAnotherNode[index])
            } else if let node = pod.reservedNode.flatMap({ nodeIndex[$0] }) {
                nominatedPods[node, default: []].append(index)
            }
        }
    }

    private mutating func addScheduledPod(
        _ index: Int,
        _ pod: Pod,
        _ node: Int,
        _ requests: ResourceAmountMatrix,
        _ relations: InterPodRules,
        needsAnotherNode: Bool
    ) {
        initialNode[index] = node
        load.add(requests, index, to: node)
        let isOrdinary = relations.ruleSetOfPod[index] == 0
        if !needsAnotherNode {
            if !pod.terminating { nodeBoundLoad.add(requests, index, to: node) }
            if !isOrdinary { pod.terminating ? terminatingPods[node].append(index) : nodeBoundPods[node].append(index) }
        } else if pod.terminating {
            if !isOrdinary { terminatingPods[node].append(index) }
        } else {
            evictablePods[node].append(index)
        }
    }

    /// Adds a pod to the counts for inter-pod rules, such as affinity.
    ///
    /// The scheduler ignores an affinity for a group's first pod, if no matching pod exists. Even a terminating pod
    /// prevents this exception, so it counts in `totals`. But it never satisfies an affinity.
    private mutating func countForRules(_ pod: Int, on node: Int?, _ relations: InterPodRules, isTerminating: Bool) {
        if relations.ruleSetOfPod[pod] == 0 { return }
        let kind = relations.ruleSets[Int(relations.ruleSetOfPod[pod])]
        for counter in kind.satisfiedAffinityCounters { totals[counter] += 1 }
        guard let node else { return }
        for counter in kind.incrementedCounters { totals[counter] += 1 }
        for counter in isTerminating
            ? kind.incrementedCounters : kind.incrementedCounters + kind.satisfiedAffinityCounters
        {
            let index = relations.countIndex(counter, node)
            if index >= 0 { counts.add(1, at: index) }
        }
    }
}
