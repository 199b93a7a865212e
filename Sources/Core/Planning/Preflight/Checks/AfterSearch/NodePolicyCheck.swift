import ClusterModel
import PlanModel

/// Warns about the custom resources that depend on a planned node, or act on it while it is down.
struct NodePolicyCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let planned = Set(nodes.map(nodeName))
        for policy in cluster.nodePolicies.sorted(by: { $0.name < $1.name }) {
            let selected = cluster.nodes.filter { policy.selector.matches($0.labels) }.map(\.name)
            switch policy.effect {
            case .egressGateway:
                guard let node = selected.min(), planned.contains(node) else { continue }
                result.add(
                    Finding(
                        rule: .neededAddress,
                        severity: .warning,
                        node: node,
                        message:
                            "\(node) is the egress gateway for \(policy.name), so the pods that this policy selects will lose external access while \(node) is down",
                        fix: "point the policy at another node first, or schedule this off-peak"
                    )
                )
            case .remediation(let command):
                guard context.request.returnsNodes, !planned.isDisjoint(with: selected) else { continue }
                result.add(
                    Finding(
                        rule: .externalMaintenance,
                        severity: .warning,
                        message:
                            "\(policy.name) may delete or fence a machine that is NotReady for a few minutes, which can happen during a reboot",
                        fix: "pause remediation until the run ends: \(command)"
                    )
                )
            }
        }
        return result
    }
}
