import ClusterModel
import PlanModel

/// Warns about services that clients reach at the address of a node. A drain moves pods, but not that address.
struct NodeIPDependencyCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]
    let earlierFindings: [Finding]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let settings = cluster.onlyNode == nil ? cluster.settingsByNode : [:]
        result.findings = nodes.map(nodeName).compactMap { node in settings[node].flatMap { warning($0, naming: node) }
        }
        if cluster.dependentsByAddress.isEmpty { return result }
        for index in nodes {
            let node = context.indexed.node(index)
            let dependents = Set(node.namesAndAddresses.flatMap { cluster.dependentsByAddress[$0, default: []] })
                .sorted()
            guard let first = dependents.first else { continue }
            let others: LocalizableMessage = dependents.count == 1 ? "" : " and \(dependents.count - 1, "other")"
            result.add(
                Finding(
                    rule: .neededAddress,
                    severity: .warning,
                    node: node.name,
                    message:
                        "\(first)\(others) can be reached only at the address of \(node.name), and will be unavailable while that node is down",
                    fix: "stop the clients during maintenance, or move the service to another address first"
                )
            )
        }
        return result
    }

    private func warning(_ settings: Set<AddressSetting>, naming node: String) -> Finding? {
        let (servers, returns) = (context.indexed.controlPlane.servers, context.request.letsPodsWait)
        let isServer = servers[node] != nil
        if returns, isServer, servers.count > 1, settings.contains(where: \.isControlPlaneEndpoint) {
            return Finding(
                rule: .neededAddress,
                severity: .warning,
                node: node,
                message:
                    "the cluster's controlPlaneEndpoint is the address of \(node), so the API is unreachable while \(node) is down",
                fix: "put a load balancer or floating IP in front of the API servers, or schedule this off-peak"
            )
        }
        let all = Set(settings.filter { !returns || $0.isAlwaysNeeded }.map(\.name)).sorted()
        // `ControlPlaneQuorumCheck` reports the outage of the only API server.
        if all.isEmpty || returns && isServer && servers.count == 1 { return nil }
        if returns, earlierFindings.contains(where: { $0.rule == .fixedAPIServer && $0.node == node }) { return nil }
        let names: String = all.prefix(3).joined(separator: ", ") + (all.count > 3 ? ", …" : "")
        return Finding(
            rule: .neededAddress,
            severity: .warning,
            node: node,
            message: returns
                ? """
                clients will lose access while \(node) is down, because its address is the only one listed in \(names)
                """
                : "\(node) is being removed, but its address is still configured in \(names)",
            fix: isServer && !returns
                ? "update that setting and the nodes' kubeconfig files first; otherwise existing nodes lose API access and new nodes cannot join"
                : "replace that address with one that does not depend on this node"
        )
    }
}
