import ClusterModel
import PlanModel

/// Leaves Windows nodes and already upgraded nodes out of the plan. Reports a finding if no node is left.
struct NodeSelectionCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        var supportedCount = 0
        for node in nodes {
            let version = cluster.nodes[node].kubeletVersion
            if context.request.cannotMaintain(cluster.nodes[node]) {
                result.add(
                    Finding(
                        rule: .windowsNode,
                        severity: .warning,
                        node: nodeName(node),
                        message: "\(nodeName(node)) runs Windows and is skipped: Evenkeel maintains only Linux nodes",
                        fix: "maintain the node separately; --skip \(nodeName(node)) silences this warning"
                    )
                )
                result.ignoredNodes.insert(node)
                continue
            }
            supportedCount += 1
            if let target = context.request.targetVersion, let version, cluster.reaches(target, on: cluster.nodes[node])
            {
                result.add(
                    Finding(
                        rule: .alreadyAtVersion,
                        severity: .note,
                        node: nodeName(node),
                        message: "\(nodeName(node)) already runs \(version)",
                        fix: "no action is needed"
                    )
                )
                result.ignoredNodes.insert(node)
            }
        }
        if supportedCount == 0, !nodes.isEmpty {
            result.add(
                Finding(
                    rule: .nothingToDo,
                    severity: .warning,
                    message: "all selected nodes run Windows",
                    fix: "select Linux nodes"
                )
            )
        } else if nodes.isEmpty, context.request.machines.isEmpty, isSelectorUnmatched {
            result.add(
                Finding(
                    rule: .nothingToDo,
                    severity: .warning,
                    subject: Finding.selectorSubject,
                    message: "no node matches the selector",
                    fix: "correct the selector, unless that pool is currently empty"
                )
            )
        } else if result.ignoredNodes.count == nodes.count, let target = targetWithUnreportedBuild {
            result.add(
                Finding(
                    rule: .nothingToDo,
                    severity: .warning,
                    message: """
                        the nodes report their version without the build suffix, so Evenkeel cannot tell whether they \
                        already run \(target)
                        """,
                    fix: "install this build manually, or choose a later patch release, which Evenkeel can tell apart"
                )
            )
        } else if result.ignoredNodes.count == nodes.count, context.request.machines.isEmpty {
            let isUpToDate = supportedCount > 0
            result.add(
                Finding(
                    rule: .nothingToDo,
                    severity: isUpToDate ? .note : .warning,
                    message: isUpToDate
                        ? "all selected nodes are up to date" : "no cluster nodes are selected",
                    fix: isUpToDate ? "no action is needed" : "check the selector and the node names"
                )
            )
        }
        return result
    }

    private var isSelectorUnmatched: Bool {
        let selector = context.request.selector
        return !selector.isEmpty && !cluster.nodes.contains { selector.matches($0.labels) }
    }

    /// A kubelet of `+k0s.0` and one of `+k0s.1` both report `+k0s`. No build is older than the one with the number 0.
    private var targetWithUnreportedBuild: Version? {
        guard let target = context.request.targetVersion, !target.suffix.isEmpty, !target.suffix.hasSuffix(".0") else {
            return nil
        }
        let versions = nodes.compactMap { cluster.nodes[$0].kubeletVersion }
        return versions.contains { $0.satisfies(target) && $0.suffix != target.suffix } ? target : nil
    }
}
