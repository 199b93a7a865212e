import ClusterModel

/// What a snapshot as people take it does not say. The API always says it.
struct SnapshotCompleteness: Hashable, Sendable {
    /// The list of pods goes on in another page.
    var hasMorePods = false
    /// `kubectl cluster-info dump` has written it, with a list of pods for each namespace.
    var isDump = false
    var podLists = 0
    /// A node says whether it is Ready.
    var hasNodeReadiness = false

    /// A cluster has at least four namespaces of its own.
    private static let minNamespaces = 4

    /// Whether there are other pods in the cluster, for which nobody has asked.
    func isMissingPods(of collector: ObjectCollector) -> Bool {
        if hasMorePods || isDump && podLists < Self.minNamespaces { return true }
        let seen = Set(collector.pods.map(\.id.namespace))
        let system = "kube-system"
        return seen.count == 1 && collector.namespaces[system] != nil && !seen.contains(system)
    }
}

extension ObjectCollector {
    /// Takes what is not said for what is usual, and notes it: silence is no bad news.
    mutating func assumeMissingStatus() {
        hasPartialPods = gaps.isMissingPods(of: self)
        var withoutStatus: [LocalizableMessage] = []
        if !gaps.hasNodeReadiness, !nodes.isEmpty {
            for index in nodes.indices { nodes[index].ready = true }
            withoutStatus.append("nodes")
        }
        let placed = pods.indices.filter { pods[$0].node != nil }
        if !placed.isEmpty, placed.allSatisfy({ pods[$0].phase == .unknown && !pods[$0].ready }) {
            for index in placed { (pods[index].phase, pods[index].ready) = (.running, true) }
            withoutStatus.append("pods")
        }
        if withoutStatus.isEmpty { return }
        let text: LocalizableMessage =
            "the snapshot does not say whether \(withoutStatus.joined(separator: " and ")) are Ready: they are taken to be"
        notes.insert(
            .remark(text, fix: "take it with `kubectl get … -o json`, which has their status", isWarning: true)
        )
    }
}
