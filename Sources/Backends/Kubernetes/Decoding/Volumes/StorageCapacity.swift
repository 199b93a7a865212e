import ClusterModel

/// A CSIDriver.
struct CSIDriver {
    var name = ""
    /// It reports how much room it has, and the scheduler goes by that.
    var reportsCapacity = false
    /// Whether its volumes have to be attached to a node; nil where it does not say.
    var attaches: Bool?

    init(json cursor: inout JSONCursor, _ shared: ParseCache) throws {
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
            case "attachRequired": attaches = try cursor.scalar().map { $0 == "true" }
            default: try cursor.skip()
            }
        }
    }
}

/// A CSIStorageCapacity: how much room a driver has for new volumes of a StorageClass, and for which nodes.
struct CSIStorageCapacity {
    var id = PodID(namespace: "", name: "")
    var storageClass = ""
    /// Bytes; none where the driver could not say.
    var free: Int64 = 0
    /// Nil for no node at all.
    var nodes: LabelSelector?

    init(json cursor: inout JSONCursor, _ shared: ParseCache) throws {
        var head = ObjectMetadata()
        var limits: [Int64] = []
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "storageClassName": storageClass = try cursor.text()
            // One volume must not be larger than the second, and all together not larger than the first.
            case "capacity", "maximumVolumeSize": if let limit = try cursor.quantity() { limits.append(limit) }
            case "nodeTopology": nodes = try LabelSelector(ifPresent: &cursor)
            default: try cursor.skip()
            }
        }
        id = head.id
        free = limits.min() ?? 0
    }

    /// A label that all its nodes have; empty where that is not known.
    fileprivate var indexLabel: String {
        nodes?.matchLabels.min { $0.key < $1.key }.map { "\($0.key)=\($0.value)" } ?? ""
    }
}

extension JSONCursor {
    /// A quantity in whole units; nil for null, and for what is none.
    mutating func quantity() throws -> Int64? {
        try scalar().flatMap { QuantityParser.units($0) }.map { min(max(0, $0), Resources.maxAmount) }
    }
}

extension StorageObjects {
    /// What a volume that is still to be made needs of its node, where the scheduler goes by that.
    func requiredCapacity(for claim: PersistentVolumeClaim) -> [String: Int64] {
        guard claim.size > 0, let name = storageClass(of: claim).flatMap(capacityResourceName) else { return [:] }
        return [name: claim.size]
    }

    /// Nil where the scheduler does not ask: the driver reports nothing, or makes volumes before it is known where their pods run.
    private func capacityResourceName(of storageClass: StorageClass) -> String? {
        guard !pools.isEmpty, storageClass.waitsForPod, let driver = storageClass.driver,
            capacityReportingDrivers.contains(driver)
        else { return nil }
        return Volume.capacityKey(of: driver, for: storageClass.name)
    }

    /// See ``Cluster/storageRoom``.
    func capacity(on nodes: [Node], with pods: [Pod]) -> [String: [String: Int64]] {
        var available: [String: [String: Int64]] = [:]
        if pools.isEmpty || capacityReportingDrivers.isEmpty { return available }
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

    /// By name and node: what volumes take now that go with their pods.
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

    /// The pools of a class, each with the nodes that have no larger one.
    private func poolAssignments(of storageClass: String, among nodes: [Node]) -> [(free: Int64, nodes: [String])] {
        let candidates = Dictionary(grouping: pools.values.filter { $0.storageClass == storageClass }, by: \.indexLabel)
        if candidates.isEmpty { return [] }
        var members: [PodID: [String]] = [:]
        for node in nodes {
            let indexLabels = [""] + node.labels.map { "\($0.key)=\($0.value)" }
            let reached = indexLabels.flatMap { candidates[$0] ?? [] }.filter {
                $0.nodes?.matches(node.labels) ?? false
            }
            guard let best = reached.max(by: { ($0.free, $0.id) < ($1.free, $1.id) }) else { continue }
            members[best.id, default: []].append(node.name)
        }
        return members.map { (free: pools[$0.key]?.free ?? 0, nodes: $0.value) }
    }
}

/// What volumes of one class take that go with their pods.
private struct EphemeralVolumeUsage {
    let byNode: [String: Int64]
    private let sum: Int64

    init(byNode: [String: Int64]) {
        self.byNode = byNode
        sum = byNode.values.reduce(into: 0) { $0.addCapped(by: $1) }
    }

    /// A pool takes back what its own pods leave. Where those of other pools could overfill it, each of its nodes has a part.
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
    /// No amount gets larger than what a whole cluster's can be added up of.
    fileprivate mutating func addCapped(by amount: Int64) { self = Swift.min(self + amount, Resources.maxAmount) }
}
