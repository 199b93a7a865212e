import ClusterModel

/// Warns about services that clients reach at the address of a node. A drain moves pods, but not that address.
struct NodeIPDependencyCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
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
}
