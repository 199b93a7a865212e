import ClusterModel

/// Signs that a snapshot file is incomplete: it lacks data that the Kubernetes API always returns.
struct SignsOfIncompleteSnapshot: Hashable, Sendable {
    /// True if the pod list has a `continue` token, so more pages exist.
    var hasMorePods = false
    /// True for the output of `kubectl cluster-info dump`, which has one pod list for each namespace.
    var isClusterInfoDump = false
    var podLists = 0
    /// True if at least one node has a Ready condition.
    var hasAnyReadyCondition = false

    /// Every cluster has at least four namespaces. A complete `kubectl cluster-info dump` has one pod list for each.
    private static let minNamespaces = 4

    /// True if the cluster seems to have pods that are not in the snapshot.
    func isMissingPods(of collector: KubernetesObjectCollector) -> Bool {
        if hasMorePods || isClusterInfoDump && podLists < Self.minNamespaces { return true }
        let seen = Set(collector.pods.map(\.id.namespace))
        let system = "kube-system"
        return seen.count == 1 && collector.namespaces[system] != nil && !seen.contains(system)
    }
}

extension KubernetesObjectCollector {
    /// If the snapshot has no status for nodes or pods, assumes that they are Ready, and adds a warning.
    mutating func assumeMissingStatus() {
        hasPartialPods = signsOfIncompleteness.isMissingPods(of: self)
        var withoutStatus: [LocalizableMessage] = []
        if !signsOfIncompleteness.hasAnyReadyCondition, !nodes.isEmpty {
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
            "the snapshot has no Ready status for \(withoutStatus.joined(separator: " and ")), so they are assumed to be Ready"
        notes.insert(
            .remark(
                text,
                fix: "take the snapshot with `kubectl get … -o json`, which includes the status fields",
                isWarning: true
            )
        )
    }
}
