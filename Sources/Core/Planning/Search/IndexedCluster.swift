import ClusterModel

/// The cluster by number: what nodes offer, what pods ask, where pods may stand.
final class IndexedCluster: Sendable {
    /// Its pods are as their controllers make them anew: those have to fit elsewhere.
    let cluster: Cluster
    let nodeIndex: [String: Int]
    /// Names of the resources, the place of each in a row of amounts.
    let resources: [String]
    /// By node and resource.
    let capacity: ResourceTable
    /// By pod and resource: what it asks of a new node.
    let requests: ResourceTable
    /// The same of the node on which it stands at first.
    let currentRequests: ResourceTable
    let initial: InitialPlacement
    let podsPendingForCapacity: [Int]
    /// By node: the scheduler may place pods there.
    let isSchedulable: [Bool]
    let controlPlane: ControlPlane
    /// By node: the number of its zone.
    let zone: [Int]
    let zoneCount: Int
    let nodeFilters: NodeFilters
    let relations: InterPodRules
    /// By pod: what becomes of it when it is evicted.
    let evictionResult: [EvictionResult]
    /// A waiver lets some pods wait for their nodes.
    let hasWaivedWaits: Bool
    /// By pod.
    let flags: [PodDrainWarningFlags]
    /// By pod: a number that it shares with pods that ask for the same and may run on the same nodes. Empty where there are
    /// few nodes.
    let equivalenceClass: [Int32]
    /// Nodes with a pod that leads others, as a database's primary does.
    let primaryNodes: Set<Int>
    /// The nodes of the campaign come back, and pods may wait for them.
    let letsPodsWait: Bool
    /// Pods that must not wait for their node: it could not be put back into service without them.
    let soleNodeWebhookPods: Set<PodID>
    /// By resource: one over what a node has of it on average.
    let scale: [Double]
    /// By pod: its share of an average node, all resources together.
    let size: [Double]

    /// - Parameter letsPodsWait: whether the nodes of the campaign come back.
    init(_ present: Cluster, waivers: ActiveWaivers, letsPodsWait: Bool) {
        let cluster = present.withReplacementPods.countingUnreadWorkloads
        self.cluster = cluster
        self.letsPodsWait = letsPodsWait
        let soleNodeWebhookPods = cluster.soleNodeWebhookPods
        self.soleNodeWebhookPods = soleNodeWebhookPods
        let fit = ResourceFit(present, renewed: cluster)
        nodeIndex = Dictionary(zip(cluster.nodes.map(\.name), 0...), uniquingKeysWith: { first, _ in first })
        var extended = Set(fit.allocatable.flatMap(\.extended.keys))
        for wanted in fit.requests where !wanted.extended.isEmpty { extended.formUnion(wanted.extended.keys) }
        let names = ["cpu", "memory", "ephemeral-storage", "pods"] + extended.sorted()
        resources = names
        capacity = ResourceTable(fit.allocatable, names: names)
        requests = ResourceTable(fit.requests, names: names)
        isSchedulable = cluster.nodes.map { $0.ready && !$0.unschedulable }
        controlPlane = cluster.controlPlane
        let zones = Set(cluster.nodes.map { $0.zone ?? "" }).sorted()
        let numbers = Dictionary(uniqueKeysWithValues: zip(zones, 0...))
        zone = cluster.nodes.map { numbers[$0.zone ?? ""] ?? 0 }
        zoneCount = zones.count
        nodeFilters = NodeFilters(cluster, isOpen: isSchedulable)
        let relations = InterPodRulesBuilder.relations(of: cluster)
        self.relations = relations
        let scale = capacity.sums().map { $0 > 0 ? Double(cluster.nodes.count) / Double($0) : 0 }
        self.scale = scale
        size = requests.weighted(by: scale)
        flags = cluster.mapByTemplate { [workloads = cluster.workloads] in PodDrainWarningFlags($0, among: workloads) }
        equivalenceClass =
            cluster.nodes.count > FreeCapacityIndex.linearScanLimit ? Self.equivalenceClass(requests, nodeFilters) : []
        let result = Self.evictionResults(
            of: cluster,
            waivers,
            soleNodeWebhookPods,
            nodeFilters,
            nodeIndex,
            letsPodsWait: letsPodsWait
        )
        self.evictionResult = result
        hasWaivedWaits = result.contains(.mayWaitForNode)
        currentRequests = fit.currentRequests.map { ResourceTable($0, names: names) } ?? requests
        initial = InitialPlacement(cluster, nodeIndex, currentRequests, relations)
        podsPendingForCapacity = initial.podsPendingForCapacity(
            in: cluster,
            filters: nodeFilters,
            requests: requests,
            capacity: capacity
        )
        primaryNodes = Self.primaryNodes(cluster, initial.initialNode)
    }

    /// A waiver lets no pod wait for a node that does not take it back, or that could not be uncordoned without it.
    private static func evictionResults(
        of cluster: Cluster,
        _ waivers: ActiveWaivers,
        _ soleNodeWebhookPods: Set<PodID>,
        _ filters: NodeFilters,
        _ nodeIndex: [String: Int],
        letsPodsWait: Bool
    ) -> [EvictionResult] {
        cluster.pods.enumerated().map { index, pod in
            let result = waivers.evictionResult(of: pod, onNode: pod.node ?? "", returns: letsPodsWait)
            guard result == .mayWaitForNode, let home = pod.node.flatMap({ nodeIndex[$0] }) else { return result }
            let comesBack =
                !soleNodeWebhookPods.contains(pod.id) && filters.admits(index, onReturnOf: cluster.nodes[home])
            return comesBack ? result : .moves
        }
    }

    private static func equivalenceClass(_ requests: ResourceTable, _ filters: NodeFilters) -> [Int32] {
        var numbers: [[Int64]: Int32] = [:]
        var last: (key: [Int64], number: Int32) = ([], 0)
        return filters.rules.indices.map { pod in
            let row = requests.values[pod * requests.width..<(pod + 1) * requests.width]
            if last.key.last == Int64(filters.rules[pod]), last.key.dropLast().elementsEqual(row) { return last.number }
            let key = Array(row) + [Int64(filters.rules[pod])]
            let number = numbers[key] ?? Int32(numbers.count)
            numbers[key] = number
            last = (key, number)
            return number
        }
    }

    /// Where all pods of a workload say that they lead, none of them does.
    private static func primaryNodes(_ cluster: Cluster, _ home: [Int?]) -> Set<Int> {
        let leaders = cluster.podIndices(whereTemplate: \.isPrimary).filter { home[$0] != nil }
        if leaders.isEmpty { return [] }
        let followed = Set(cluster.pods.lazy.filter { !$0.isPrimary && !$0.isFinished }.compactMap(\.workload))
        return Set(leaders.filter { cluster.pods[$0].workload.map(followed.contains) ?? false }.compactMap { home[$0] })
    }

    func pod(_ index: Int) -> Pod { cluster.pods[index] }
    func node(_ index: Int) -> Node { cluster.nodes[index] }

    func servesAPI(_ node: Int) -> Bool { controlPlane.servers[cluster.nodes[node].name] != nil }

    /// Serves the API or has a member of etcd.
    func isControlPlane(_ node: Int) -> Bool { controlPlane.contains(cluster.nodes[node].name) }

    var initialNode: [Int?] { initial.initialNode }
    var evictablePods: [[Int]] { initial.evictablePods }
    var load: ResourceTable { initial.load }
    var nodeBoundLoad: ResourceTable { initial.nodeBoundLoad }
}

// MARK: Room that is kept for pods without a place

extension IndexedCluster {
    /// How much of a resource the scheduler keeps on the node from the pod: for those that are to start there and rank no lower.
    func reservedAmount(of resource: Int, on node: Int, from pod: Int) -> Int64 {
        guard let nominatedPods = initial.nominatedPods[node] else { return 0 }
        let rank = cluster.pods[pod].priority
        return nominatedPods.reduce(0) { $0 + (cluster.pods[$1].priority < rank ? 0 : requests[$1, resource]) }
    }

    /// Whether the pod leaves that room alone, on a node that has enough for the pod itself.
    func respectsReservations(_ pod: Int, on node: Int, in free: ResourceTable) -> Bool {
        if initial.nominatedPods[node] == nil { return true }
        return resources.indices.allSatisfy { column in
            let wanted = requests[pod, column]
            return wanted <= 0 || wanted + reservedAmount(of: column, on: node, from: pod) <= free[node, column]
        }
    }
}

/// Where the pods of a cluster stand before anything is moved.
struct InitialPlacement: Sendable {
    /// By pod: the node it stands on.
    private(set) var initialNode: [Int?]
    /// By node: the pods that a drain evicts, and that other nodes have to take.
    private(set) var evictablePods: [[Int]]
    /// By node and resource: what all unfinished pods there request.
    private(set) var load: ResourceTable
    /// By node and resource: what stays there when the node is drained.
    private(set) var nodeBoundLoad: ResourceTable
    /// By node: pods that a drain leaves alone and that have rules about others; daemons and mirrors.
    private(set) var nodeBoundPods: [[Int]]
    /// By node: the same of pods on their way out.
    private(set) var terminatingPods: [[Int]]
    /// By node: pods that have no place yet, and for which the scheduler keeps room there. Mostly none.
    private(set) var nominatedPods: [Int: [Int]] = [:]
    /// The row of all counts of the rules between pods.
    private(set) var counts: [Int32]
    /// By tally: its counts together, and with those pods that stand nowhere.
    private(set) var totals: [Int32]

    /// - Parameter requests: what the pods hold now.
    fileprivate init(
        _ cluster: Cluster,
        _ nodeIndex: [String: Int],
        _ requests: ResourceTable,
        _ relations: InterPodRules
    ) {
        let nodes = cluster.nodes.count
        load = ResourceTable(rows: nodes, width: requests.width)
        nodeBoundLoad = load
        initialNode = Array(repeating: nil, count: cluster.pods.count)
        evictablePods = Array(repeating: [], count: nodes)
        nodeBoundPods = evictablePods
        terminatingPods = evictablePods
        counts = Array(repeating: 0, count: relations.width)
        totals = Array(repeating: 0, count: relations.counters.count)
        for (index, pod) in cluster.pods.enumerated() where !pod.isFinished {
            let node = pod.node.flatMap { nodeIndex[$0] }
            count(index, on: node, relations, isEnding: pod.terminating)
            if let node {
                addScheduledPod(index, pod, node, requests, relations)
            } else if let node = pod.reservedNode.flatMap({ nodeIndex[$0] }) {
                nominatedPods[node, default: []].append(index)
            }
        }
    }

    private mutating func addScheduledPod(
        _ index: Int,
        _ pod: Pod,
        _ node: Int,
        _ requests: ResourceTable,
        _ relations: InterPodRules
    ) {
        initialNode[index] = node
        load.add(requests, index, to: node)
        let isOrdinary = relations.ruleSetOfPod[index] == 0
        if !pod.drainBehavior.needsAnotherNode {
            if !pod.terminating { nodeBoundLoad.add(requests, index, to: node) }
            if !isOrdinary { pod.terminating ? terminatingPods[node].append(index) : nodeBoundPods[node].append(index) }
        } else if pod.terminating {
            if !isOrdinary { terminatingPods[node].append(index) }
        } else {
            evictablePods[node].append(index)
        }
    }

    /// Who is on its way out attracts nobody, but is no reason to begin elsewhere.
    private mutating func count(_ pod: Int, on node: Int?, _ relations: InterPodRules, isEnding: Bool) {
        if relations.ruleSetOfPod[pod] == 0 { return }
        let kind = relations.ruleSets[Int(relations.ruleSetOfPod[pod])]
        for counter in kind.satisfies { totals[counter] += 1 }
        guard let node else { return }
        for counter in kind.increments { totals[counter] += 1 }
        for counter in isEnding ? kind.increments : kind.increments + kind.satisfies {
            let index = relations.countIndex(counter, node)
            if index >= 0 { counts[index] += 1 }
        }
    }
}
