import ClusterModel
import PlanModel

/// Names the roles that nodes hold by a Lease, if the holder leaves or the API is away.
struct LeaseHolderCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]
    let earlierFindings: [Finding]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let planned = Set(nodes.map(nodeName))
        // In a replacement, a warning of this rule can be about the member of etcd, and not about an outage.
        let outages = context.request.returnsNodes ? earlierFindings.filter { $0.rule == .controlPlaneQuorum } : []
        let onlyServer = outages.first { $0.severity == .warning }?.node
        let byNode = Dictionary(grouping: cluster.roleHolders.sorted { $0.key < $1.key }, by: \.value)
        for (node, held) in byNode.sorted(by: { $0.key < $1.key }) where cluster.onlyNode == nil {
            let leases = held.map { Self.text(ofLease: $0.key) }.joined(separator: ", ")
            if let onlyServer {
                let message: LocalizableMessage =
                    "\(node) cannot renew Lease \(leases) while the API server on \(onlyServer) is down, so any IP "
                    + "address that the Lease holder announces will be unreachable from outside"
                let fix: LocalizableMessage = "schedule the run off-peak"
                result.add(Finding(rule: .leaseHolder, severity: .warning, node: node, message: message, fix: fix))
            } else if planned.contains(node) {
                result.add(
                    Finding(
                        rule: .leaseHolder,
                        severity: context.indexed.controlPlane.contains(node) ? .warning : .note,
                        node: node,
                        message:
                            "\(node) holds Lease \(leases), so whatever that Lease controls, such as a floating IP, must fail over when the node goes down",
                        fix: "test failover to another node first"
                    )
                )
            }
        }
        if let onlyServer, cluster.onlyNode == nil, !cluster.otherShortLeases.isEmpty {
            let leases: String = cluster.otherShortLeases.sorted().joined(separator: ", ")
            result.add(
                Finding(
                    rule: .leaseHolder,
                    severity: .note,
                    node: onlyServer,
                    message:
                        """
                        while the API server on \(onlyServer) is down, controllers will pause, because they cannot \
                        renew these leader Leases: \(leases)
                        """,
                    fix: "schedule the run off-peak"
                )
            )
        }
        return result
    }

    /// The products whose Leases do not have the product's name, by the start of the Lease's name.
    private static let products = ["plndr-": "kube-vip"]

    private static func text(ofLease name: String) -> String {
        products.first { name.hasPrefix($0.key) }.map { "\(name) (\($0.value))" } ?? name
    }
}
