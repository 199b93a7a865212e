import ClusterModel
import PlanModel

/// How many nodes may be out of service at once, in total and in each group of nodes, such as a zone.
struct UnavailableNodeLimits: Sendable {
    var maxOut: Int
    var oneZoneAtATime: Bool
    /// Groups of nodes, each with the number that may be out of service at once. A group is a zone, a pool, or the
    /// nodes of a service such as a DaemonSet.
    private(set) var groups: [(nodes: [Int], limit: Int)] = []
    /// For each node: the indices of the entries in `groups` (such as a zone or a pool) that contain the node.
    private(set) var groupsOf: [[Int]]

    init(_ policy: MaintenancePolicy, _ cluster: Cluster) {
        maxOut = policy.nodesOut(of: cluster.nodes.count)
        oneZoneAtATime = policy.oneZoneAtATime
        groupsOf = Array(repeating: [], count: cluster.nodes.count)
        if let perZone = policy.perZone {
            let zones = Dictionary(grouping: cluster.nodes.indices) { cluster.nodes[$0].zone ?? "" }
            for (_, nodes) in zones.sorted(by: { $0.key < $1.key }) { add(nodes, perZone) }
        }
        for pool in policy.pools {
            add(cluster.nodes.indices.filter { pool.selector.matches(cluster.nodes[$0].labels) }, pool.maxOut)
        }
        for service in cluster.nodeBoundServices {
            add(
                cluster.nodes.indices.filter { service.nodes.contains(cluster.nodes[$0].name) },
                .count(service.maxUnavailable)
            )
        }
    }

    private mutating func add(_ nodes: [Int], _ value: CountOrPercent) {
        for node in nodes { groupsOf[node].append(groups.count) }
        groups.append((nodes, MaintenancePolicy.limit(value, of: nodes.count)))
    }
}

/// The input of the search for waves: the nodes to drain, their order, and how many may be out of service at once.
struct WaveSearchInput: Sendable {
    /// In drain order.
    var apiServerNodes: [Int]
    /// The nodes with an etcd member but no API server.
    var etcdNodes: [Int] = []
    var workers: [Int]
    var limits: UnavailableNodeLimits
    /// True in an upgrade: all API server nodes must be done before any other node.
    var controlPlaneFirst: Bool
    /// The nodes that run the current leader of the controller manager or the scheduler. They are drained after the
    /// other API server nodes.
    var leaders: Set<Int> = []
    /// The workers that run a database primary. The primary should fail over to a replica that has already moved. So
    /// these workers are drained last, unless that adds a wave.
    var primaryNodes: Set<Int> = []
    /// The number of canary nodes: workers that are maintained first, and are then observed before a larger wave
    /// begins. Nil if the policy asks for none.
    var canary: Int?
    /// True if the drained nodes return to service. False if they are removed.
    var returnsNodes = true
    /// True if one worker goes before the control plane.
    var startsWithWorker = false
    /// The control-plane nodes that may share a wave with workers.
    var besideWorkers: Set<Int> = []
    /// How many worker waves leave room for a control-plane node. They are the first ones after the canary.
    var reservedSlots = 0

    var controlPlane: [Int] { apiServerNodes + etcdNodes }
    var nodes: [Int] { controlPlane + workers }

    /// Returns the maximum size of the next worker wave, and whether it is a canary (a small test wave).
    ///
    /// Canary waves repeat until they cover as many nodes as the policy asks.
    func nextWave(after waves: [DraftWave]) -> (most: Int, isCanary: Bool) {
        if let canary {
            let watched = waves.reduce(0) { $0 + ($1.isCanary ? $1.nodes.count : 0) }
            if let missing = CanaryPolicy.remainingNodes(of: canary, completed: watched, maxOut: limits.maxOut) {
                return (min(limits.maxOut, missing), true)
            }
        }
        let isReserved = reservedSlots > 0 && waves.count { !$0.isCanary } < reservedSlots
        return (limits.maxOut - (isReserved ? 1 : 0), false)
    }
}
