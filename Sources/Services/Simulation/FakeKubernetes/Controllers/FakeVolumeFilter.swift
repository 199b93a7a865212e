import ClusterModel

/// From where the volumes of a pod's claims can be reached, and whether a node can attach them.
struct FakeVolumeFilter: Sendable {
    private let store: FakeObjectStore
    /// A claim that is missing, or has no volume: the pod can run nowhere.
    private var claimProblem: String?
    /// For each volume that says so, the alternatives of which a node must meet one.
    private var nodeAffinities: [[NodeSelectorTerm]] = []
    /// The drivers of its volumes, by volume.
    private let drivers: [String: String]

    init(of pod: FakePodState, in store: FakeObjectStore) {
        self.store = store
        drivers = Self.drivers(of: pod, in: store)
        for name in pod.rules.pod.claims {
            guard let claim = store[.persistentVolumeClaim, ObjectKey(namespace: pod.key.namespace, name: name)] else {
                claimProblem = "persistentvolumeclaim \"\(name)\" not found"
                return
            }
            guard let volume = claim["spec", "volumeName"]?.string, !volume.isEmpty else {
                claimProblem = "pod has unbound immediate PersistentVolumeClaims"
                return
            }
            let terms = store[.persistentVolume, ObjectKey(name: volume)]?[
                "spec",
                "nodeAffinity",
                "required",
                "nodeSelectorTerms"
            ]
            if let terms = terms?.array { nodeAffinities.append(terms.map(NodeSelectorTerm.init(json:))) }
        }
    }

    private static func drivers(of pod: FakePodState, in store: FakeObjectStore) -> [String: String] {
        var drivers: [String: String] = [:]
        for name in pod.rules.pod.claims {
            let claim = store[.persistentVolumeClaim, ObjectKey(namespace: pod.key.namespace, name: name)]
            guard let volume = claim?["spec", "volumeName"]?.string else { continue }
            drivers[volume] = store[.persistentVolume, ObjectKey(name: volume)]?["spec", "csi", "driver"]?.string
        }
        return drivers
    }

    func obstacle(on node: Node, beside pods: FakePodIndex) -> String? {
        if let claimProblem { return claimProblem }
        let isInReach = nodeAffinities.allSatisfy { terms in terms.contains { $0.matches(node) } }
        if !isInReach { return "node(s) had volume node affinity conflict" }
        return exceedsLimits(of: node.name, beside: pods) ? "node(s) exceed max volume count" : nil
    }

    /// A volume counts once, however many pods of the node use it.
    private func exceedsLimits(of node: String, beside pods: FakePodIndex) -> Bool {
        if drivers.isEmpty { return false }
        let limits = store[.csiNode, ObjectKey(name: node)]?["spec", "drivers"]?.array ?? []
        if limits.isEmpty { return false }
        var attached: [String: String] = [:]
        for pod in pods.keys(on: node).compactMap({ pods[$0] }) where !pod.isFinished {
            attached.merge(Self.drivers(of: pod, in: store)) { $1 }
        }
        return limits.contains { entry in
            guard let driver = entry["name"]?.string, let limit = entry["allocatable", "count"]?.integer else {
                return false
            }
            let fresh = drivers.count { $0.value == driver && attached[$0.key] == nil }
            return fresh > 0 && attached.count { $0.value == driver } + fresh > limit
        }
    }
}
