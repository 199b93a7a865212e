package import ClusterModel
package import PlanModel

/// Adds the findings of the playbook's checks on the nodes' hosts. Blocks the nodes on which the playbook would fail.
struct PlaybookHostRequirementsCheck: PreflightCheck {
    let context: PreflightContext
    let machineFindings: [Finding]
    let earlier: PreflightReport

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let byNode = Dictionary(grouping: machineFindings, by: \.node)
        var failedServers: [Int] = []
        for node in earlier.nodes {
            for finding in byNode[nodeName(node), default: []] {
                guard finding.severity == .obstacle else {
                    result.add(finding)
                    continue
                }
                let subjects = [finding.subject, finding.node].compactMap(\.self)
                result.add(
                    DrainObstacle(
                        node: node,
                        rule: finding.rule,
                        subjects: subjects,
                        message: finding.problem,
                        fix: finding.advice
                    )
                )
                let isWaived = context.waiver(for: finding.rule, subjects: subjects) != nil
                if context.indexed.servesAPI(node), !isWaived, failedServers.last != node { failedServers.append(node) }
            }
        }
        // If a check has blocked one API server node, block the other API server nodes too. Upgrading only some of them
        // would leave the control plane with two versions.
        if context.request.installedVersion != nil {
            let others = earlier.drainableNodes.filter { context.indexed.servesAPI($0) && !failedServers.contains($0) }
            result.block(others, waitingFor: failedServers, in: context)
        }
        return result
    }
}

extension MaintenancePolicy {
    /// True if the user has accepted this finding of a playbook check. A run calls this when it repeats those checks.
    package func waives(machineFinding finding: Finding, at moment: Instant) -> Bool {
        let subjects = [finding.subject, finding.node].compactMap(\.self)
        return ActiveWaivers(policy: self, moment: moment).matchingWaiver(for: finding.rule, subjects) != nil
    }
}
