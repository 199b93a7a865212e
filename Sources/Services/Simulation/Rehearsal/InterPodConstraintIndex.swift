import ClusterModel

/// Finds the pods that affect the scheduling of a pod. This is computed once per group of equivalent pods, so that
/// scheduling need not scan the whole cluster.
struct InterPodConstraintIndex: Sendable {
    enum EvictedOrStayingPod: Sendable {
        /// A pod that a drain evicts, by its index in the simulation.
        case moving(Int)
        case staying(Pod, node: Int)
    }

    /// The groups of equivalent pods, each with a sample pod and all members.
    private var podGroups: [(sample: Pod, members: [EvictedOrStayingPod])] = []
    /// For each group of pods: the groups that are linked to it by an inter-pod rule, such as anti-affinity.
    private var relatedGroups: [Set<Int>] = []
    /// For each evictable pod: its index in `podGroups`.
    private var groupOfPod: [Int] = []
    private var lastNumber: Int32?

    /// Adds a pod to its group of equivalent pods. Evictable pods must be added in the order of their indices.
    mutating func add(_ member: EvictedOrStayingPod, _ pod: Pod, group number: Int32) {
        if number != lastNumber { podGroups.append((pod, [])) }
        lastNumber = number
        podGroups[podGroups.count - 1].members.append(member)
        if case .moving = member { groupOfPod.append(podGroups.count - 1) }
    }

    /// Finds the groups of pods that an inter-pod rule links, such as anti-affinity. Call it after the last pod was
    /// added.
    mutating func findRelatedGroups(namespaces: [String: Labels]) {
        relatedGroups = Array(repeating: [], count: podGroups.count)
        let byNamespace = Dictionary(grouping: podGroups.indices) { podGroups[$0].sample.id.namespace }
        let withPorts = podGroups.indices.filter { !podGroups[$0].sample.hostPorts.isEmpty }
        for (group, pod) in podGroups.map(\.sample).enumerated() where pod.hasInterPodRules {
            let terms = pod.podAffinity + pod.podAntiAffinity
            let isWide = terms.contains { $0.namespaceSelector != nil }
            let names = isWide ? Set(byNamespace.keys) : Set(terms.flatMap(\.namespaces) + [pod.id.namespace])
            let candidates = names.flatMap { byNamespace[$0] ?? [] } + (pod.hostPorts.isEmpty ? [] : withPorts)
            for other in candidates where pod.hasRule(about: podGroups[other].sample, namespaces: namespaces) {
                relatedGroups[group].insert(other)
                relatedGroups[other].insert(group)
            }
        }
    }

    func hasRelatedPods(_ pod: Int) -> Bool { !relatedGroups[groupOfPod[pod]].isEmpty }

    /// Returns the pods that are related to `pod` by an inter-pod rule, such as anti-affinity. The result has no
    /// particular order, and might include `pod` itself.
    func relatedPods(_ pod: Int) -> [EvictedOrStayingPod] {
        relatedGroups[groupOfPod[pod]].flatMap { podGroups[$0].members }
    }
}
