extension Volume {
    /// The name of Longhorn's CSI driver.
    package static let longhorn = "driver.longhorn.io"
}

extension Cluster {
    /// Longhorn's storage nodes, and how many of them may be drained at once. Nil if Longhorn is not installed.
    ///
    /// Longhorn blocks the drains forever if all replicas of a volume are on cordoned nodes. Evenkeel does not know
    /// where the replicas are. So with three replicas, it drains at most two nodes at once.
    var longhorn: DaemonSetLikeWorkload? {
        let managers = podIndices(whereTemplate: { $0.owner?.kind == "InstanceManager" }).filter {
            !pods[$0].isFinished
        }
        guard let first = managers.first else { return nil }
        let managerNodes = Set(managers.compactMap { pods[$0].node })
        // A drained Longhorn node has no instance manager pod. So also look for Longhorn's CSI driver.
        let names = nodes.map(\.name).filter { managerNodes.contains($0) || volumeLimits[$0]?[Volume.longhorn] != nil }
        // Find the lowest replica count. Ignore volumes with one replica, because they are down with their node in any
        // case.
        let replicas = volumes.values.compactMap(\.replicas).filter { $0 > 1 }.min() ?? 2
        return DaemonSetLikeWorkload(
            name: "Longhorn's storage",
            nodes: Set(names),
            maxUnavailable: max(1, min(replicas, names.count) - 1),
            pod: pods[first]
        )
    }
}
