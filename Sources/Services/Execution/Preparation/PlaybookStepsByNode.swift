package import ClusterModel
import Config
package import NodeAPI
package import PlanModel
import Support

/// The playbook steps for each node of a plan.
package struct PlaybookStepsByNode: Sendable {
    /// The steps by node name. Also includes machines outside Kubernetes, such as external etcd members.
    package private(set) var byNode: [String: NodePlaybookSteps] = [:]
    /// The playbook's `once` steps, grouped by location: this computer, or a control-plane node.
    package private(set) var once: [NodePlaybookSteps] = []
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
        machineTargets: [String: NodeSSHTarget] = [:],
        target: (Node) -> NodeSSHTarget
    ) throws {
        let playbook = work.playbook
        let isUpgrade = plan.request.installedVersion != nil
        let servers = cluster.controlPlane.servers.keys
        let first = plan.nodes.first(where: servers.contains)
        leader = playbook.hasFirstControlPlaneSteps ? first : nil
        let machines = plan.request.machines.compactMap { machineTargets[$0.name] }
        let machineList = machines.map { "\($0.node) \($0.ssh.host)" }.joined(separator: " ")

        func makeJob(on target: NodeSSHTarget, as role: PlaybookNodeRole, from version: Version?) -> NodePlaybookSteps {
            var environment = ScriptEnvironmentVariables(
                node: target.node,
                role: role,
                fromVersion: version?.description ?? "",
                targetVersion: plan.request.installedVersion?.description ?? "",
                runID: run
            )
            environment.upgradeStep = plan.request.trialPhase?.kind.rawValue ?? ""
            let replaceable = [
                ScriptEnvironmentVariables.addressName: target.ssh.host,
                ScriptEnvironmentVariables.machinesName: machineList,
            ]
            var job = NodePlaybookSteps(
                target: target,
                steps: [],
                variables: replaceable.merging(playbook.variables(environment, inputs: work.inputs)) { $1 },
                rebootTimeout: playbook.rebootTimeout
            )
            job.usesSSH = playbook.mainLocation == .node
            return job
        }

        let inPlace =
            plan.hasChoiceOfMethod(with: playbook, on: cluster.wording) && !plan.policy.alwaysDrain
            ? playbook.inPlace : nil
        for name in plan.nodes where byNode[name] == nil {
            guard let node = cluster.node(name) else {
                if skipsMissing { continue }
                throw UserError("\(name) is in the plan, but no longer in the cluster: plan again")
            }
            let role = PlaybookNodeRole(of: name, firstControlPlaneNode: first, runsAPIServer: servers.contains(name))
            byNode[name] = makeJob(on: target(node), as: role, from: node.kubeletVersion)
            if name != offNode { byNode[name]?.addSteps(of: playbook, for: role, isUpgrade: isUpgrade) }
            byNode[name]?.inPlace = inPlace
            byNode[name]?.installAhead = inPlace == nil ? nil : playbook.installAhead
        }
        if plan.hasEtcdSnapshot, playbook.mainLocation == .node, let first {
            byNode[first]?.preflight.append(EtcdSnapshot.preflight)
        }
        let startVersion = plan.tasks.first?.fromVersion ?? cluster.nodes.compactMap(\.kubeletVersion).min()
        for machine in plan.request.machines {
            guard let target = machineTargets[machine.name] else { continue }
            var job = makeJob(on: target, as: PlaybookNodeRole(of: machine), from: startVersion)
            job.addSteps(of: playbook, for: PlaybookNodeRole(of: machine), isUpgrade: isUpgrade)
            // The etcd check needs SSH, even if all steps run on the operator's computer.
            job.usesSSH = true
            byNode[machine.name] = job
        }
        let onceSteps = Dictionary(grouping: plan.onceSteps(of: playbook), by: \.location)
        if let steps = onceSteps[.operator] {
            var job = makeJob(on: .operatorComputer, as: .worker, from: startVersion)
            (job.steps, job.usesSSH, job.variables["ROLE"]) = (steps, false, "")
            once.append(job)
        }
        let readyServer = cluster.nodes.filter { $0.ready && servers.contains($0.name) }.min { $0.name < $1.name }
        if let steps = onceSteps[.node], let node = first.flatMap(cluster.node) ?? readyServer {
            var job = makeJob(on: target(node), as: .firstControlPlane, from: startVersion)
            (job.steps, job.usesSSH) = (steps, true)
            once.append(job)
        }
    }

    private mutating func limitUpdates(on nodes: [String], to limit: UpdateLimit) {
        let variables = limit.variables
        for node in nodes { byNode[node]?.variables.merge(variables) { $1 } }
    }

    /// Gives each machine exactly its planned updates.
    package mutating func limitUpdates(to updates: PlannedUpdates?) {
        for list in updates?.lists ?? [] { limitUpdates(on: list.nodes, to: .exact(list.packages)) }
    }

    /// Lets each machine prefer the versions that its kind has tested.
    package mutating func preferUpdates(_ versions: PreferredVersions, kinds: [String: String]) {
        for (kind, nodes) in Dictionary(grouping: kinds.keys, by: { kinds[$0, default: ""] }) {
            let targets = versions.targets(for: kind)
            limitUpdates(on: nodes, to: versions.excludesOthers ? .tested(targets) : .preferred(targets))
        }
    }

    /// The playbook steps of each node, sorted by node name. Omits the nodes that have no command to run.
    package var jobsWithWork: [NodePlaybookSteps] {
        byNode.values.filter(\.hasWork).sorted { $0.target.node < $1.target.node }
    }

    /// The steps that need an SSH login. A node can appear twice: for its own steps, and for `once` steps.
    package var jobsOverSSH: [NodePlaybookSteps] { (jobsWithWork + once).filter(\.usesSSH) }

    /// True if any step uploads a file.
    package var hasUploads: Bool { byNode.values.contains { job in job.steps.contains { !$0.uploads.isEmpty } } }
}

extension NodePlaybookSteps {
    fileprivate mutating func addSteps(of playbook: Playbook, for role: PlaybookNodeRole, isUpgrade: Bool) {
        (needed, preflight) = (playbook.needed.scripts(for: role, isUpgrade: isUpgrade), playbook.preflight(for: role))
        (preparations, steps) = (playbook.preparations(for: role), playbook.steps(for: role))
    }
}
