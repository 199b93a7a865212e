import ClusterModel

/// Reports that the quorum of an external etcd cannot be checked. A drained node might be an etcd host under an address
/// that Evenkeel does not know.
struct ExternalEtcdCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        guard context.indexed.controlPlane.members.isEmpty, !cluster.datastoreHosts.isEmpty else { return result }
        guard let first = nodes.first(where: context.indexed.servesAPI) else { return result }
        let isServerDown = cluster.nodes.indices.contains { context.indexed.servesAPI($0) && !cluster.nodes[$0].ready }
        result.add(
            Finding(
                rule: .controlPlaneQuorum,
                severity: isServerDown ? .warning : .note,
                node: nodeName(first),
                message:
                    "\(cluster.datastore) runs on \(cluster.datastoreHosts.sorted().joined(separator: ", ")), and no node has such an "
                    + "address: its majority is not checked",
                fix: "nothing, if these machines are no nodes of this cluster"
            )
        )
        return result
    }
}
