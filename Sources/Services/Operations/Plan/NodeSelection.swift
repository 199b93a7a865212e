package import ClusterModel
import Config
package import PlanModel

/// The nodes that the user has chosen for a plan.
package struct NodeSelection: Sendable {
    private let nodes: [String]
    private let selector: String?
    private let skip: [String]

    package init(nodes: [String] = [], selector: String? = nil, skip: [String] = []) {
        (self.nodes, self.selector) = (NodeNameValidator.names(in: nodes), selector)
        self.skip = NodeNameValidator.names(in: skip)
    }

    /// The node names that the user has typed, each with its option.
    package var named: [(option: String, node: String)] { nodes.map { ("--node", $0) } + skip.map { ("--skip", $0) } }

    /// Limits the request to the nodes of `--node`. Refuses a node that the request leaves out for another reason.
    package func limit(_ request: inout PlanRequest, in cluster: Cluster) throws {
        if nodes.isEmpty { return }
        for name in nodes {
            let conflict: String? =
                if request.skippedNodes.contains(name) {
                    "this node is excluded by --skip or the config"
                } else if request.nodeNames?.contains(name) == false {
                    "this node is not in the playbook's `nodes` list"
                } else if let node = cluster.node(name), !request.selector.matches(node.labels) {
                    "this node does not match --selector"
                } else {
                    nil
                }
            if let conflict {
                throw CommandError(
                    "--node \(name): \(conflict); change that setting, or remove the node from --node",
                    code: .usage
                )
            }
        }
        request.nodeNames = nodes
    }

    private func labelSelector() throws -> LabelSelector {
        guard let selector else { return LabelSelector() }
        guard let parsed = LabelSelector(text: selector) else {
            throw CommandError(
                "--selector `\(selector)` is not a valid label selector: use the form pool=gpu,!spot or 'pool in (a, "
                    + "b)', without wildcards or inner quotes",
                code: .usage
            )
        }
        return parsed
    }

    /// Says why the selector leaves no node, by itself or together with the `nodes` of the playbook. Nil if it leaves one.
    func selectorProblem(of request: PlanRequest, in cluster: Cluster) -> String? {
        guard let selector else { return nil }
        if let problem = UnmatchedNodeSelectorExplainer(request.selector, in: cluster).problem {
            return "--selector \(selector): \(problem)"
        }
        guard let allowed = request.nodeNames,
            !allowed.compactMap(cluster.node).contains(where: { request.selector.matches($0.labels) })
        else { return nil }
        return """
            --selector \(selector) matches no node in the playbook's `nodes` list: change the selector or the playbook
            """
    }

    /// Creates the plan request for the selected nodes.
    func planRequest(_ purpose: PlanRequest.PlanKind, _ settings: Settings) throws -> PlanRequest {
        PlanRequest(
            purpose: purpose,
            selector: try labelSelector(),
            skippedNodes: Array(Set(settings.policy.skippedNodes + skip)).sorted()
        )
    }
}
