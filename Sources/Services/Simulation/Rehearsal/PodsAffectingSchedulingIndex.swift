import ClusterModel

/// Finds the pods that affect the scheduling of a pod. This is computed once per group of equivalent pods, so that
/// scheduling need not scan the whole cluster.
struct PodsAffectingSchedulingIndex: Sendable {
    enum PeerPod: Sendable {
        /// A pod that a drain evicts, identified by its index in the simulation's list of such pods.
        case moving(Int)
        case staying(Pod, node: Int)
    }

    /// The groups of equivalent pods, each with a sample pod and all members.
    private var rows: [(sample: Pod, members: [PeerPod])] = []
    /// For each group of equivalent pods: the indices of the related groups. Two groups are related if one has an
    /// inter-pod rule, such as anti-affinity, that selects the other.
    private var related: [Set<Int>] = []
    /// For each evictable pod: the index of its group of equivalent pods in `rows`.
    private var rowOfPod: [Int] = []
    private var lastNumber: Int32?

    /// Adds a pod. Evictable pods must be added in the order of their indices.
    ///
    /// - Parameter number: identifies the pod's group of equivalent pods in the cluster.
    mutating func add(_ member: PeerPod, _ pod: Pod, row number: Int32) {
        if number != lastNumber { rows.append((pod, [])) }
        lastNumber = number
        rows[rows.count - 1].members.append(member)
        if case .moving = member { rowOfPod.append(rows.count - 1) }
    }

    /// Finds the related groups of pods. Two groups are related if an inter-pod rule of one group, such as
    /// anti-affinity, selects the other group. Call this after the last pod was added.
    mutating func relate(namespaces: [String: Labels]) {
        related = Array(repeating: [], count: rows.count)
        let byNamespace = Dictionary(grouping: rows.indices) { rows[$0].sample.id.namespace }
        let withPorts = rows.indices.filter { !rows[$0].sample.hostPorts.isEmpty }
        for (row, pod) in rows.map(\.sample).enumerated() where pod.hasInterPodRules {
            let terms = pod.podAffinity + pod.podAntiAffinity
            let isWide = terms.contains { $0.namespaceSelector != nil }
            let names = isWide ? Set(byNamespace.keys) : Set(terms.flatMap(\.namespaces) + [pod.id.namespace])
            let candidates = names.flatMap { byNamespace[$0] ?? [] } + (pod.hostPorts.isEmpty ? [] : withPorts)
            for other in candidates where pod.hasRule(about: rows[other].sample, namespaces: namespaces) {
                related[row].insert(other)
                related[other].insert(row)
            }
        }
    }

    func hasAny(_ pod: Int) -> Bool { !related[rowOfPod[pod]].isEmpty }

    /// Returns the pods that are related to `pod` by an inter-pod rule, such as anti-affinity. The result has no
    /// particular order, and may include `pod` itself.
    func relatedPods(_ pod: Int) -> [PeerPod] { related[rowOfPod[pod]].flatMap { rows[$0].members } }
}
