extension Volume {
    /// The name of Longhorn's CSI driver.
    package static let longhorn = "driver.longhorn.io"
}

extension Cluster {
    /// Longhorn's storage nodes, with a limit on how many may be out of service at once. Nil if Longhorn is not
    /// installed.
    ///
    /// Longhorn uses a PDB to block the drain of a node. It allows the drain once each volume on the node has a healthy
    /// replica on a schedulable node. So if all replicas of a volume are on cordoned nodes, these drains never end.
    /// Evenkeel does not know which nodes share a volume. So it drains fewer nodes at once than a volume has replicas:
    /// for example, two nodes with three replicas.
    var longhorn: NonEvictedWorkload? {
        let managers = podIndices(whereTemplate: { $0.owner?.kind == "InstanceManager" }).filter {
            !pods[$0].isFinished
        }
        guard let first = managers.first else { return nil }
        let managerNodes = Set(managers.compactMap { pods[$0].node })
        // Find the Longhorn nodes. Such a node normally has an instance manager pod, but a drain removes that pod. So a
        // node also counts if Longhorn's CSI driver is registered on it.
        let names = nodes.map(\.name).filter { managerNodes.contains($0) || volumeLimits[$0]?[Volume.longhorn] != nil }
        // Find the lowest replica count among the volumes, which limits how many nodes are drained at once. Ignore
        // volumes with one replica, because no limit can keep such a volume available while its node is down.
        let replicas = volumes.values.compactMap(\.replicas).filter { $0 > 1 }.min() ?? 2
        return NonEvictedWorkload(
            name: "Longhorn's storage",
            nodes: Set(names),
            maxUnavailable: max(1, min(replicas, names.count) - 1),
            pod: pods[first]
        )
    }
}
