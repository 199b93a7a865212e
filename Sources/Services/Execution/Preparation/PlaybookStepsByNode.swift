package import ClusterModel
import Config
package import Planning
import Support

/// The playbook steps for each node of a plan.
package struct PlaybookStepsByNode: Sendable {
    package private(set) var byNode: [String: NodePlaybookSteps] = [:]
    /// The node that runs the playbook's cluster-wide upgrade steps, such as `kubeadm upgrade apply`. Nil if the
    /// playbook has no such steps.
    package let leader: String?

    /// Determines the playbook steps and the SSH target for each node of the plan.
    ///
    /// - Parameter offNode: a powered-off node, which gets no steps.
    /// - Throws: ``UserError`` for a node that has left the cluster, unless `skipsMissing` is true.
    package init(
        _ plan: Plan,
        _ work: PlaybookWithInputs,
        in cluster: Cluster,
        run: String,
        offNode: String? = nil,
        skipsMissing: Bool = false,
        target: (Node) -> NodeSSHTarget
    ) throws {
        let servers = cluster.controlPlane.servers.keys
        let first = plan.nodes.first(where: servers.contains)
        leader = work.playbook.hasFirstControlPlaneSteps ? first : nil
        for name in plan.nodes where byNode[name] == nil {
            guard let node = cluster.node(name) else {
                if skipsMissing { continue }
                throw UserError("\(name) is in the plan, but no longer in the cluster: plan again")
            }
            let role = PlaybookNodeRole(of: name, firstControlPlaneNode: first, runsAPIServer: servers.contains(name))
            var environment = ScriptEnvironmentVariables(
                node: name,
                role: role,
                fromVersion: node.kubeletVersion?.description ?? "",
                targetVersion: plan.request.installedVersion?.description ?? "",
                runID: run
            )
            environment.upgradeStep = plan.request.trialPhase?.kind.rawValue ?? ""
            byNode[name] = NodePlaybookSteps(
                target: target(node),
                needed: name == offNode ? nil : work.playbook.needed,
                preparations: name == offNode ? [] : work.playbook.preparations(for: role),
                steps: name == offNode ? [] : work.playbook.steps(for: role),
                variables: work.playbook.variables(environment, inputs: work.inputs),
                rebootTimeout: work.playbook.rebootTimeout
            )
            if name != offNode { byNode[name]?.preflight = work.playbook.preflight(for: role) }
        }
    }

    /// The playbook steps of each node, sorted by node name. Omits the nodes that have no command to run.
    package var jobsWithWork: [NodePlaybookSteps] {
        byNode.values.filter(\.hasWork).sorted { $0.target.node < $1.target.node }
    }

    /// True if any step uploads a file.
    package var hasUploads: Bool { byNode.values.contains { job in job.steps.contains { !$0.uploads.isEmpty } } }
}
