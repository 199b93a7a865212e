import ClusterModel
import PlanModel

/// Blocks a node if etcd would lose its quorum without it, or if it runs the last working API server.
struct ControlPlaneQuorumCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]
    private let external: ExternalControlPlane

    init(context: PreflightContext, nodes: [Int]) {
        (self.context, self.nodes) = (context, nodes)
        let machines = context.request.allMachines
        external = ExternalControlPlane(of: context.cluster, context.indexed.controlPlane, machines: machines)
    }

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let plane = context.indexed.controlPlane
        for node in nodes {
            let obstacle =
                quorumObstacle(
                    node,
                    store: cluster.datastore,
                    plane.members,
                    voters: plane.voters,
                    outside: external.members
                )
                ?? quorumObstacle(
                    node,
                    store: Cluster.eventsEtcd,
                    plane.eventMembers,
                    voters: plane.eventMembers.count
                )
                ?? lastServerObstacle(node)
            if let obstacle {
                result.add(obstacle)
            } else if let warning = outageWarning(node) {
                result.add(warning)
            }
        }
        return result
    }

    /// Blocks the node if its drain would break the etcd quorum. The check needs at least three members: with fewer,
    /// every maintenance breaks the quorum.
    ///
    /// - Parameter outside: The number of voters on machines without a Node object.
    private func quorumObstacle(
        _ node: Int,
        store: String,
        _ members: [String: ControlPlane.ComponentHealth],
        voters: Int,
        outside: Int = 0
    ) -> DrainObstacle? {
        let (count, voters) = (members.count + outside, voters + outside)
        guard members[nodeName(node)] != nil, count >= 3 else { return nil }
        let majority = voters / 2 + 1
        let unavailable = unavailableMembers(of: store, among: members, except: nodeName(node))
        let available = count - 1 - unavailable.count
        guard available < majority, let first = unavailable.first else { return nil }
        let quorum: LocalizableMessage = voters < count ? "with \(voters) voting members, quorum" : "quorum"
        return DrainObstacle(
            node: node,
            rule: .controlPlaneQuorum,
            message:
                "taking \(nodeName(node)) down would risk losing quorum, because only \(available) of \(count) "
                + "\(store) members could be relied on (\(quorum) requires \(majority)): "
                + "\(unavailable.map(\.why).joined(separator: "; "))",
            fix: first.fix,
            waiverLosesMajority: true
        )
    }

    private func lastServerObstacle(_ node: Int) -> DrainObstacle? {
        let servers = context.indexed.controlPlane.servers
        guard servers[nodeName(node)] != nil, servers.count > 1, external.servers == 0 else { return nil }
        let unavailable = unavailableMembers(of: "API server", among: servers, except: nodeName(node))
        guard unavailable.count == servers.count - 1, let first = unavailable.first else { return nil }
        return DrainObstacle(
            node: node,
            rule: .controlPlaneQuorum,
            message:
                "without \(nodeName(node)), no API server would be available, because \(unavailable.map(\.why).joined(separator: "; "))",
            fix: first.fix
        )
    }

    /// Warns if the control plane is too small to stay available without the node.
    private func outageWarning(_ node: Int) -> Finding? {
        let plane = context.indexed.controlPlane
        let isServer = plane.servers[nodeName(node)] != nil
        let (members, servers) = (plane.members.count + external.members, plane.servers.count + external.servers)
        let hasFewMembers = plane.members[nodeName(node)] != nil && members < 3
        guard hasFewMembers || isServer && servers == 1 else { return nil }
        if let only = cluster.onlyNode {
            return Finding(
                rule: .controlPlaneQuorum,
                severity: .warning,
                node: only,
                message:
                    "\(only) is the only node, so maintenance will take all workloads down "
                    + "\(context.outageDuration(on: node)), and the API may be unavailable during that time",
                fix: "announce the outage, and run Evenkeel outside this cluster"
            )
        }
        let hasFewServers = isServer && servers < 3
        let kind = hasFewServers ? wording.server : "etcd node"
        let count = hasFewServers ? servers : members
        return Finding(
            rule: .controlPlaneQuorum,
            severity: .warning,
            node: nodeName(node),
            message:
                "the cluster has only \(count, kind), so the API may be unavailable while \(nodeName(node)) is down",
            fix: "run three \(kind)s, or plan for an API outage"
        )
    }

    /// Returns the control-plane nodes in `nodes` that are unavailable, sorted by name. Leaves out the node `name`.
    private func unavailableMembers(
        of component: String,
        among nodes: [String: ControlPlane.ComponentHealth],
        except name: String
    ) -> [UnavailableControlPlaneNode] {
        nodes.filter { $0.key != name }.sorted { $0.key < $1.key }.compactMap { other, health in
            let node = cluster.node(other)
            return node.flatMap { unavailability(of: $0) }
                ?? UnavailableControlPlaneNode(of: component, on: other, health, staticPods: node?.staticPodFolder)
        }
    }

    /// Why the control-plane node is unavailable, for example NotReady. Nil if it is available.
    ///
    /// A cordon is ignored if this run or the plan's author has set it. Such a cordon ends after the maintenance.
    private func unavailability(of node: Node) -> UnavailableControlPlaneNode? {
        let isWaived = ActiveWaivers.externalRules.contains { context.waivers.waives($0, [node.name]) }
        if !node.ready {
            return UnavailableControlPlaneNode(why: "\(node.name) is not Ready", fix: "repair \(node.name) first")
        }
        if let maintenance = context.externalMaintenance[node.name], maintenance.takesNodeOut, !isWaived {
            let fix: LocalizableMessage = "wait until \(maintenance.agent) is done with \(node.name), then plan again"
            return UnavailableControlPlaneNode(why: maintenance.description(on: node.name), fix: fix)
        }
        if node.unschedulable, node.cordonOwner == nil, !isWaived, context.waivers.ownCordon(of: node.name) == nil {
            let hint: LocalizableMessage =
                context.externalMaintenance[node.name].map { ", and \($0.description(on: "it"))" } ?? ""
            let why: LocalizableMessage = "someone has \(wording.cordoned) \(node.name) and may take it down\(hint)"
            return UnavailableControlPlaneNode(
                why: why,
                fix: "find out who is working on that node, and wait until they are done"
            )
        }
        return nil
    }
}

/// Why a control-plane node does not count as available, and how to fix that.
private struct UnavailableControlPlaneNode {
    var why: LocalizableMessage
    var fix: LocalizableMessage
}

extension UnavailableControlPlaneNode {
    /// Describes why a control-plane component on the node is unavailable. Nil if the component is healthy.
    ///
    /// - Parameter staticPods: The folder of the static pod manifests on the node, if the user can access it.
    fileprivate init?(
        of component: String,
        on node: String,
        _ health: ControlPlane.ComponentHealth,
        staticPods: String?
    ) {
        switch health {
        case .healthy: return nil
        case .notReady(let pod):
            self.init(why: "\(pod) is not Ready", fix: "repair \(pod) on \(node) first; start with the pod's logs")
        case .missing:
            self.init(
                why: "\(node) has no \(component) pod, unlike its peers",
                fix: "check the kubelet on \(node) and its static pods" + (staticPods.map { " in \($0)" } ?? "")
            )
        case .withoutVote(let problem):
            let condition = "\(EtcdMemberProblem.condition)=False, \(problem.rawValue)"
            if problem == .learner {
                self.init(
                    why: "the \(component) member on \(node) is still a non-voting learner and reports \(condition)",
                    fix: "wait until the learner is promoted, then plan again"
                )
            } else {
                self.init(
                    why: "the \(component) member on \(node) is unhealthy (\(condition))",
                    fix: "repair the member first: check the k3s or rke2-server logs on \(node)"
                )
            }
        }
    }
}
