import ClusterModel

/// A parsed CSIDriver.
struct CSIDriver {
    var name = ""
    /// True if the driver publishes its storage capacity, and the scheduler checks it.
    var reportsCapacity = false
    /// Nil if the field is not set.
    var attachRequired: Bool?

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        var head = ObjectMetadata()
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "spec": try readSpec(&cursor)
            default: try cursor.skip()
            }
        }
        name = head.name
    }

    private mutating func readSpec(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "storageCapacity": reportsCapacity = try cursor.boolean()
            case "attachRequired": attachRequired = try cursor.scalar().map { $0 == "true" }
            default: try cursor.skip()
            }
        }
    }
}

/// A CSIStorageCapacity: the free space for new volumes of a StorageClass, and the nodes that can use it.
struct CSIStorageCapacity {
    var id = PodID(namespace: "", name: "")
    var storageClass = ""
    /// Zero if the driver reports no free space.
    var freeBytes: Int64 = 0
    /// Nil selects no node.
    var nodeTopology: LabelSelector?

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        var head = ObjectMetadata()
        var limits: [Int64] = []
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "storageClassName": storageClass = try cursor.text()
            // `maximumVolumeSize` limits one volume, and `capacity` limits all volumes together.
            case "capacity", "maximumVolumeSize": if let limit = try cursor.quantity() { limits.append(limit) }
            case "nodeTopology": nodeTopology = try LabelSelector(ifPresent: &cursor)
            default: try cursor.skip()
            }
        }
        id = head.id
        freeBytes = limits.min() ?? 0
    }

    /// One label of the `nodeTopology` selector, as `key=value`, for fast lookup by node. Empty without `matchLabels`.
    fileprivate var indexLabel: String {
        nodeTopology?.matchLabels.min { $0.key < $1.key }.map { "\($0.key)=\($0.value)" } ?? ""
    }
}

extension JSONCursor {
    /// Reads a quantity in whole units. Nil for null or an invalid quantity.
    mutating func quantity() throws -> Int64? {
        try scalar().flatMap { QuantityParser.units($0) }.map { min(max(0, $0), ResourceAmounts.maxAmount) }
    }
}

extension PersistentVolumeIndex {
    /// The storage capacity that a new volume for this claim needs. Empty if the scheduler does not check the capacity
    /// of the claim's StorageClass.
    func requiredCapacity(for claim: PersistentVolumeClaim) -> [String: Int64] {
        guard claim.requestedBytes > 0, let name = storageClass(of: claim).flatMap(capacityResourceName) else {
            return [:]
        }
        return [name: claim.requestedBytes]
    }

    /// Evenkeel counts a StorageClass's capacity as a resource, like CPU or memory. Returns the name of that resource.
    /// Nil if the scheduler does not check the capacity.
    private func capacityResourceName(of storageClass: StorageClass) -> String? {
        guard !storageCapacities.isEmpty, storageClass.waitsForPod, let driver = storageClass.driver,
            capacityReportingDrivers.contains(driver)
        else { return nil }
        return Volume.capacityKey(of: driver, for: storageClass.name)
    }

    /// The bytes that are available for new volumes, by node and then by StorageClass. The key of a StorageClass comes
    /// from `capacityResourceName`.
    func capacity(on nodes: [Node], with pods: [Pod]) -> [String: [String: Int64]] {
        var available: [String: [String: Int64]] = [:]
        if storageCapacities.isEmpty || capacityReportingDrivers.isEmpty { return available }
        let taken = ephemeralUsage(by: pods)
        for storageClass in classes.values {
            guard let name = capacityResourceName(of: storageClass) else { continue }
            let own = EphemeralVolumeUsage(byNode: taken[name] ?? [:])
            let offers = poolAssignments(of: storageClass.name, among: nodes).flatMap {
                own.capacities(of: $0.nodes, sharing: $0.free)
            }
            for (node, amount) in Array(own.byNode) + offers { available[node, default: [:]][name] = amount }
        }
        return available
    }

    /// The bytes that ephemeral volumes use now, by StorageClass and then by node. The key of a StorageClass comes from
    /// `capacityResourceName`.
    private func ephemeralUsage(by pods: [Pod]) -> [String: [String: Int64]] {
        var taken: [String: [String: Int64]] = [:]
        for pod in pods where !pod.isFinished {
            guard let node = pod.node else { continue }
            for name in pod.claims {
                let claim = claims[ClaimID(namespace: pod.id.namespace, name: name)]
                guard let claim, claim.isEphemeral, claim.isBound else { continue }
                for (name, size) in requiredCapacity(for: claim) {
                    taken[name, default: [:]][node, default: 0].addCapped(by: size)
                }
            }
        }
        return taken
    }

    /// The storage pools (CSIStorageCapacity objects) of a StorageClass, each with its nodes. Each node is assigned to
    /// the largest pool that it can use.
    private func poolAssignments(of storageClass: String, among nodes: [Node]) -> [(free: Int64, nodes: [String])] {
        let candidates = Dictionary(
            grouping: storageCapacities.values.filter { $0.storageClass == storageClass },
            by: \.indexLabel
        )
        if candidates.isEmpty { return [] }
        var members: [PodID: [String]] = [:]
        for node in nodes {
            let indexLabels = [""] + node.labels.map { "\($0.key)=\($0.value)" }
            let reached = indexLabels.flatMap { candidates[$0] ?? [] }.filter {
                $0.nodeTopology?.matches(node.labels) ?? false
            }
            guard let best = reached.max(by: { ($0.freeBytes, $0.id) < ($1.freeBytes, $1.id) }) else { continue }
            members[best.id, default: []].append(node.name)
        }
        return members.map { (free: storageCapacities[$0.key]?.freeBytes ?? 0, nodes: $0.value) }
    }
}

/// The storage that the ephemeral volumes of one StorageClass use.
private struct EphemeralVolumeUsage {
    let byNode: [String: Int64]
    private let sum: Int64

    init(byNode: [String: Int64]) {
        self.byNode = byNode
        sum = byNode.values.reduce(into: 0) { $0.addCapped(by: $1) }
    }

    /// Computes each node's capacity in a storage pool with `free` unused bytes. Evictions delete ephemeral volumes, so
    /// their space is added.
    ///
    /// Normally each node may use all of `free`. If moved pods could overfill the pool, the nodes share `free` equally.
    func capacities(of nodes: [String], sharing free: Int64) -> [(key: String, value: Int64)] {
        let own = nodes.reduce(into: Int64(0)) { $0.addCapped(by: byNode[$1] ?? 0) }
        let isAmple = sum - own <= free
        return nodes.map { node in
            var offer = isAmple ? own : byNode[node] ?? 0
            offer.addCapped(by: isAmple ? free : free / Int64(nodes.count))
            return (key: node, value: offer)
        }
    }
}

extension Int64 {
    /// Adds an amount, capped so that sums over a cluster cannot overflow.
    fileprivate mutating func addCapped(by amount: Int64) { self = Swift.min(self + amount, ResourceAmounts.maxAmount) }
}
