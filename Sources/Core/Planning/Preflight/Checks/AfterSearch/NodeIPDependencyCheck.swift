import ClusterModel

/// Warns about services that clients reach at the address of a node. A drain moves pods, but not that address.
struct NodeIPDependencyCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        if !context.request.letsPodsWait {
            result.findings = nodes.compactMap { settingsWarning(context.indexed.node($0)) }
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
                        "\(first)\(others) can only be reached at the address of \(node.name), and not while that is out",
                    fix: "stop who uses it for that time, or move it to another address first"
                )
            )
        }
        return result
    }

    private func settingsWarning(_ node: Node) -> Finding? {
        let settings = Set(node.namesAndAddresses.flatMap { cluster.upgradeCheckData.settingsByHost[$0, default: []] })
        if settings.isEmpty { return nil }
        let names: String = settings.sorted().joined(separator: ", ")
        return Finding(
            rule: .neededAddress,
            severity: .warning,
            node: node.name,
            message: "the ConfigMap \(names) has the address of \(node.name), which goes for good",
            fix:
                "change it first, and the kubeconfig files of the nodes too: otherwise they lose the API, and none can join"
        )
    }
}
