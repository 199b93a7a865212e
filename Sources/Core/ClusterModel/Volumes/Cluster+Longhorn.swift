extension Volume {
    /// Longhorn's driver.
    package static let longhorn = "driver.longhorn.io"
}

extension Cluster {
    /// Longhorn's replicas, which are down as long as their nodes; nil where it does not run.
    ///
    /// Longhorn lifts the PDB of a cordoned node only if each volume there has a healthy replica on a node that takes pods. With
    /// all replicas of a volume on cordoned nodes, none of their drains would end. Which nodes share a volume is not known here,
    /// so fewer of them may be out at once than a volume has replicas.
    var longhorn: NodeBoundService? {
        let managers = podIndices(whereTemplate: { $0.owner?.kind == "InstanceManager" }).filter {
            !pods[$0].isFinished
        }
        guard let first = managers.first else { return nil }
        let managerNodes = Set(managers.compactMap { pods[$0].node })
        // A drained node has lost its instance manager, and keeps the driver.
        let names = nodes.map(\.name).filter { managerNodes.contains($0) || volumeLimits[$0]?[Volume.longhorn] != nil }
        // The only replica of a volume is down with its node, however few others are out.
        let replicas = volumes.values.compactMap(\.replicas).filter { $0 > 1 }.min() ?? 2
        return NodeBoundService(
            name: "Longhorn's storage",
            nodes: Set(names),
            maxUnavailable: max(1, min(replicas, names.count) - 1),
            pod: pods[first]
        )
    }
}
