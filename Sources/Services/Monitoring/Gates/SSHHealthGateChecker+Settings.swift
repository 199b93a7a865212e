package import ClusterModel
package import Config
package import NodeAccess

extension SSHHealthGateChecker {
    /// Prepares the health checks that run over SSH, from the node in their `via` setting. Nil if there are none.
    ///
    /// - Throws: `UserError` for an unknown node.
    package static func open(
        _ settings: Settings,
        _ access: SSHAccessResolver,
        in cluster: Cluster
    ) async throws -> SSHHealthGateChecker? {
        let named = Set(settings.gates.compactMap(\.via))
        if named.isEmpty { return nil }
        var access = access
        var nodes = try access.targets(
            of: named.subtracting([HealthGateSettings.currentNodePlaceholder]),
            in: cluster,
            for: "gates"
        )
        if named.contains(HealthGateSettings.currentNodePlaceholder) {
            for node in cluster.nodes where nodes[node.name] == nil { nodes[node.name] = access.target(of: node) }
        }
        return SSHHealthGateChecker(
            try await access.makeShell(),
            nodes: nodes,
            authorities: settings.caFile
        )
    }
}
