extension Volume {
    /// The name of Longhorn's CSI driver.
    package static let longhorn = "driver.longhorn.io"
}

extension Cluster {
    /// Longhorn's storage nodes, with a limit on how many may be out of service at once. Nil if Longhorn is not
    /// installed.
    ///
    /// Longhorn removes the PDB of a cordoned node only if each volume there has a healthy replica on a schedulable
    /// node. If all replicas of a volume are on cordoned nodes, their drains never end. Evenkeel does not know which
    /// nodes share a volume, so it drains fewer nodes at once than a volume has replicas.
    var longhorn: NodeBoundService? {
        let managers = podIndices(whereTemplate: { $0.owner?.kind == "InstanceManager" }).filter {
            !pods[$0].isFinished
        }
        guard let first = managers.first else { return nil }
        let managerNodes = Set(managers.compactMap { pods[$0].node })
        // Also count nodes that only have Longhorn's CSI driver. A drained node has lost its instance manager pod, but
        // is still a Longhorn node.
        let names = nodes.map(\.name).filter { managerNodes.contains($0) || volumeLimits[$0]?[Volume.longhorn] != nil }
        // Ignore volumes with one replica. Such a volume is unavailable while its node is down, however few nodes are
        // drained at once.
        let replicas = volumes.values.compactMap(\.replicas).filter { $0 > 1 }.min() ?? 2
        return NodeBoundService(
            name: "Longhorn's storage",
            nodes: Set(names),
            maxUnavailable: max(1, min(replicas, names.count) - 1),
            pod: pods[first]
        )
    }
}
