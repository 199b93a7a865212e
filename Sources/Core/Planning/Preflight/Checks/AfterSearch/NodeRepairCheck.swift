import ClusterModel
import PlanModel

/// Warns that another program may delete a machine while its maintenance keeps it not Ready.
struct NodeRepairCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        if case .replace = context.request.purpose { return result }
        let counts = Dictionary(nodes.flatMap { cluster.nodes[$0].managers }.map { ($0, 1) }, uniquingKeysWith: +)
        for (manager, count) in counts.sorted(by: { $0.key.key < $1.key.key }) {
            guard let fix = manager.repairSwitch else { continue }
            result.add(
                Finding(
                    rule: .externalMaintenance,
                    severity: .warning,
                    message:
                        "\(manager.name) manages \(count, "node") and, if it has a health check configured, may "
                        + "delete a machine that is NotReady for a few minutes during a reboot. Evenkeel cannot "
                        + "tell whether such a check exists",
                    fix: fix
                )
            )
        }
        return result
    }
}
