import ClusterModel

/// Which pods have a say in where a pod goes. It is worked out once for each row of pods that are alike, so that a placement
/// looks at these few and not at the whole cluster.
struct SchedulingRelevantPodsIndex: Sendable {
    enum RelatedPod: Sendable {
        /// By its number among those that a drain evicts.
        case moving(Int)
        case staying(Pod, node: Int)
    }

    /// By row: one of its pods, and all of them.
    private var rows: [(sample: Pod, members: [RelatedPod])] = []
    /// By row: the rows that it has a rule about, or that have one about it.
    private var related: [Set<Int>] = []
    /// By pod that moves: its row.
    private var rowOfPod: [Int] = []
    private var lastNumber: Int32?

    /// Pods that move come in the order of their numbers.
    ///
    /// - Parameter number: of the pod's row in the cluster.
    mutating func add(_ member: RelatedPod, _ pod: Pod, row number: Int32) {
        if number != lastNumber { rows.append((pod, [])) }
        lastNumber = number
        rows[rows.count - 1].members.append(member)
        if case .moving = member { rowOfPod.append(rows.count - 1) }
    }

    /// Comes after the last pod was added.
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

    /// In no order; the pod itself may be among them.
    func relatedPods(_ pod: Int) -> [RelatedPod] { related[rowOfPod[pod]].flatMap { rows[$0].members } }
}
