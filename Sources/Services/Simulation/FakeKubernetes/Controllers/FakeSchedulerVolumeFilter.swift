import ClusterModel

/// The scheduler's volume filters for one pod: the node affinity of its volumes, and the attach limits of a node.
struct FakeSchedulerVolumeFilter: Sendable {
    private let store: FakeObjectStore
    /// The scheduler's message if a claim is missing or unbound. The pod then fits on no node.
    private var claimProblem: String?
    /// The node affinity of each volume that has one. A node must match at least one term of every volume.
    private var nodeAffinities: [[NodeSelectorTerm]] = []
    /// The CSI driver of each volume, by volume name.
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

    func failureMessage(on node: Node, beside pods: FakePodIndex) -> String? {
        if let claimProblem { return claimProblem }
        let isInReach = nodeAffinities.allSatisfy { terms in terms.contains { $0.matches(node) } }
        if !isInReach { return "node(s) had volume node affinity conflict" }
        return exceedsLimits(of: node.name, beside: pods) ? "node(s) exceed max volume count" : nil
    }

    /// True if the pod's volumes would exceed the node's attach limits. A volume counts once, however many pods use it.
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
