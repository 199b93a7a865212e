import ClusterModel

/// How many nodes may be out at once, in all and of each group.
struct WaveMaxUnavailableNodes: Sendable {
    var maxOut: Int
    var oneZoneAtATime: Bool
    /// Groups of nodes with a limit of their own: zones, then pools, then the nodes of services that go down with them.
    private(set) var groups: [(nodes: [Int], limit: Int)] = []
    /// By node: the groups it belongs to.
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

/// Which nodes are to leave in one pass, and how many at once.
struct DrainTask: Sendable {
    /// Nodes that serve the API, in the order in which they go.
    var servers: [Int]
    /// Nodes that have a member of etcd and serve no API.
    var etcdNodes: [Int] = []
    var workers: [Int]
    var limits: WaveMaxUnavailableNodes
    /// Others may go only after all nodes that serve the API: an upgrade.
    var controlPlaneFirst: Bool
    /// These may go only after all other servers of the pass that can.
    var leaders: Set<Int> = []
    /// Workers that go last if that costs no extra wave. The pod that leads there then hands over to one that has moved already.
    var primaryNodes: Set<Int> = []
    /// How many workers are maintained and watched before a wider wave begins.
    var canary: Int?
    /// The nodes come back.
    var returnsNodes = true

    /// They go one at a time, and alone.
    var controlPlane: [Int] { servers + etcdNodes }
    var nodes: [Int] { controlPlane + workers }

    /// How many nodes the next wave of workers may have, and whether it is a canary.
    ///
    /// Budgets or room may keep a canary wave smaller than the policy asks. The next wave is then a canary for the missing nodes.
    func nextWave(after waves: [DraftWave]) -> (most: Int, isCanary: Bool) {
        guard let canary else { return (limits.maxOut, false) }
        let watched = waves.reduce(0) { $0 + ($1.isCanary ? $1.nodes.count : 0) }
        guard let missing = CanaryPolicy.missing(of: canary, after: watched, maxOut: limits.maxOut) else {
            return (limits.maxOut, false)
        }
        return (min(limits.maxOut, missing), true)
    }
}
