import ClusterModel
import PlanModel

/// Reports nodes that another controller, run or user has cordoned, is maintaining, or is about to delete.
struct NodeMaintenanceByOthersCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        for index in nodes {
            let node = context.indexed.node(index)
            let maintenance = context.externalMaintenance[node.name]
            let owner = context.waivers.ownCordon(of: node.name)?.cordonOwner
            // The plan's author has cordoned this node. Report the cordon like any other. It becomes a mere warning
            // later, because a plan accepts its author's cordons.
            if let owner {
                result.add(
                    DrainObstacle(
                        node: index,
                        rule: .externalCordon,
                        message: "\(node.name) was cordoned by \(owner)",
                        fix: "no action is needed"
                    )
                )
            }
            if let maintenance, maintenance.isCertain {
                result.add(
                    DrainObstacle(
                        node: index,
                        rule: .externalMaintenance,
                        message: maintenance.description(on: node.name),
                        fix: Self.fix(for: maintenance, on: node.name)
                    )
                )
            } else if node.unschedulable, node.cordonOwner == nil, owner == nil {
                result.add(
                    DrainObstacle(
                        node: index,
                        rule: .externalCordon,
                        message: "\(node.name) has been \(wording.cordoned) by someone else"
                            + (maintenance.map { ": \($0.description(on: node.name))" } ?? ""),
                        fix: maintenance.map {
                            "find out who took the node out of service, or wait until \($0.agent) is done with \(node.name)"
                        }
                            ?? "the node has no recorded owner, so check that it can return to service, then run `evenkeel uncordon \(node.name) --owner nobody`; otherwise skip the node"
                    )
                )
            } else if let maintenance {
                result.add(
                    Finding(
                        rule: .externalMaintenance,
                        severity: .warning,
                        node: node.name,
                        message: maintenance.description(on: node.name),
                        fix:
                            "no action is needed if \(node.name) can safely be deleted before it is maintained; otherwise use --skip \(node.name)"
                    )
                )
            }
        }
        result.findings += queueWarnings
        return result
    }

    private var queueWarnings: [Finding] {
        NodeMaintenanceByOthers.queueLabels.compactMap { agent, key, value in
            let queued = nodes.filter { cluster.nodes[$0].labels[key] == value }
            if queued.isEmpty { return nil }
            return Finding(
                rule: .externalMaintenance,
                severity: .warning,
                message: """
                    \(agent) has queued \(queued.count, "node") for maintenance (\(value)) and may start a drain \
                    during the run
                    """,
                fix: "wait for it to finish, or pause it"
            )
        }
    }

    private static func fix(for maintenance: NodeMaintenanceByOthers, on node: String) -> LocalizableMessage {
        if maintenance.hasFailed {
            return """
                \(maintenance.agent) is stuck after a failure on this node; check its logs and resolve the failure, \
                then plan again
                """
        }
        return switch maintenance.state {
        case .deleting: "plan again once \(node) is gone, or exclude it with --skip \(node)"
        case .holding:
            "plan again once the hold ends, or remove the annotation if the node no longer has to stay in service"
        case .cordoned: fix(forCordonOf: maintenance.agent, on: node)
        case .working, .maybeDeleting: "wait until \(maintenance.agent) is done with \(node), then plan again"
        }
    }

    /// The advice for a node that another Evenkeel run has cordoned. The cluster does not show whether that run is
    /// still active or has ended, so the advice covers both cases.
    private static func fix(forCordonOf owner: String, on node: String) -> LocalizableMessage {
        let command: LocalizableMessage =
            "uncordon the node with `evenkeel uncordon \(node) --owner \(ShellQuoting.quoted(owner))`"
        return Node.isRun(owner)
            ? "\(command) if that run has ended; otherwise resume the run" : "check with \(owner), or \(command)"
    }
}
