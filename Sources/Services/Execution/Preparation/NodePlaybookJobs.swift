package import ClusterModel
import Config
package import Planning
import Support

/// What is done on each node of a plan.
package struct NodePlaybookJobs: Sendable {
    package private(set) var byNode: [String: NodePlaybookJob] = [:]
    /// The node that brings the whole cluster to the new version; nil where the playbook has no work for one.
    package let leader: String?

    /// - Parameters:
    ///   - run: its identifier, which scripts may ask for.
    ///   - offNode: its machine is off, so nothing is done there.
    ///   - skipsMissing: nodes that are no longer there have no job; else they are an error.
    ///   - target: how a node is reached.
    /// - Throws: ``Ports/Objection`` for a node that is no longer in the cluster.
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
        leader = work.playbook.hasLeader ? first : nil
        for name in plan.nodes where byNode[name] == nil {
            guard let node = cluster.node(name) else {
                if skipsMissing { continue }
                throw UserError("\(name) is in the plan, but no longer in the cluster: plan again")
            }
            let role = PlaybookNodeRole(of: name, first: first, isServer: servers.contains(name))
            var environment = PlaybookEnvironment(
                node: name,
                role: role,
                fromVersion: node.kubeletVersion?.description ?? "",
                targetVersion: plan.request.installedVersion?.description ?? "",
                runID: run
            )
            environment.upgradeStep = plan.request.trialPhase?.kind.rawValue ?? ""
            byNode[name] = NodePlaybookJob(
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

    /// Those on whose machines anything is done, by the nodes' names.
    package var jobsWithWork: [NodePlaybookJob] {
        byNode.values.filter(\.hasWork).sorted { $0.target.node < $1.target.node }
    }

    /// Whether any step brings a file.
    package var hasUploads: Bool { byNode.values.contains { job in job.steps.contains { !$0.uploads.isEmpty } } }
}
