import ClusterModel

extension PreflightChecks {
    /// Nodes that are broken, or in somebody else's hands.
    mutating func checkNodes() {
        for index in chosen {
            let node = indexed.node(index)
            if !node.ready, campaign.returnsNodes {
                block(
                    index,
                    .nodeNotReady,
                    message: "\(node.name) is not Ready, so what a drain does there cannot be seen",
                    fix: "repair \(node.name), or skip it\(wayToFreePods(of: node))"
                )
            }
            if !node.ready, !campaign.returnsNodes, holdsPods(index) { warnOfDeadMachine(node) }
            // The managers of a swarm change their number with the run.
            let hasEtcd = cluster.store == Cluster.etcd && indexed.controlPlane.members[node.name] != nil
            // After a drain by hand it mostly comes back.
            if hasEtcd, !campaign.returnsNodes, !campaign.awaitsUncordon { warnOfMember(node) }
            lookForOthers(index)
        }
        // Nothing else is worth saying of nodes that will be gone.
        leaveOut(chosen.filter { foreignWork[name($0)]?.stage == .deleting && blocked.contains($0) })
    }

    /// The scheduler goes on giving pods to a node whose own network or volumes do not work.
    mutating func checkAgents() {
        for pod in cluster.brokenAgents {
            guard let node = pod.node, cluster.node(node)?.unschedulable == false else { continue }
            note(
                Finding(
                    rule: .nodeNotReady,
                    severity: .warning,
                    node: node,
                    pod: pod.id,
                    message: "new pods may not start on \(node), as \(pod.id) there is not Ready",
                    fix:
                        "wait until \(pod.id) is Ready, and repair it if it does not get there; or cordon \(node) until then"
                )
            )
        }
    }

    /// Pods that never end there keep their volumes, which their successors wait for.
    private func wayToFreePods(of node: Node) -> Message {
        guard terms == Terms(), cluster.pods(on: node.name).contains(where: \.terminating) else { return "" }
        return
            "; if its machine is off, `evenkeel drain \(node.name) --powered-off \(node.name)` lets its pods start elsewhere"
    }

    /// The cluster tells pods of a node that does not answer to end after some minutes, and they do not.
    private func holdsPods(_ index: Int) -> Bool {
        !indexed.evictablePods[index].isEmpty || cluster.pods(on: name(index)).contains(where: \.terminating)
    }

    /// Nodes that somebody else has cordoned, services, or is about to delete.
    private mutating func lookForOthers(_ index: Int) {
        let node = indexed.node(index)
        let work = foreignWork[node.name]
        let owner = waivers.ownCordon(of: node.name)?.cordonOwner
        if let owner {
            block(index, .foreignCordon, message: "\(node.name) was cordoned by \(owner)", fix: "nothing to do")
        }
        if let work, work.isCertain {
            block(
                index,
                .foreignWork,
                message: work.description(on: node.name),
                fix: Self.fix(for: work, on: node.name)
            )
        } else if node.unschedulable, node.cordonOwner == nil, owner == nil {
            block(
                index,
                .foreignCordon,
                message: "\(node.name) has been \(terms.cordoned) by somebody else"
                    + (work.map { ": \($0.description(on: node.name))" } ?? ""),
                fix: work.map { "ask who did, or wait until \($0.worker) is done with \(node.name)" }
                    ?? "ask who did, then run `evenkeel uncordon \(node.name) --owner nobody`, or leave it out"
            )
        } else if let work {
            note(
                Finding(
                    rule: .foreignWork,
                    severity: .warning,
                    node: node.name,
                    message: work.description(on: node.name),
                    fix:
                        "nothing, if \(node.name) may be gone before its turn; else leave it out with --skip \(node.name)"
                )
            )
        }
    }

    private static func fix(for work: ForeignWork, on node: String) -> Message {
        if work.hasFailed { return "\(work.worker) has failed there and needs help: see its logs, then plan again" }
        return switch work.stage {
        case .deleting: "plan again once \(node) is gone, or leave it out with --skip \(node)"
        case .holding: "plan again after that, or remove the annotation if the node is no longer needed"
        case .cordoned: fix(forCordonOf: work.worker, on: node)
        case .working, .maybeDeleting: "wait until \(work.worker) is done with \(node), then plan again"
        }
    }

    /// The cluster does not tell whether a run was given up.
    private static func fix(forCordonOf owner: String, on node: String) -> Message {
        let command: Message = "give the node back with `evenkeel uncordon \(node) --owner \(ShellWord.quoted(owner))`"
        return Node.isRun(owner)
            ? "\(command) if that run was aborted, else resume it" : "ask \(owner), or \(command)"
    }

    /// Nobody ends the pods of a machine that is off.
    private mutating func warnOfDeadMachine(_ node: Node) {
        note(
            Finding(
                rule: .nodeNotReady,
                severity: .warning,
                node: node.name,
                message: "\(node.name) is not Ready: if its machine is off, its pods never end by themselves",
                fix: "in that case carry this plan out by `evenkeel run PLAN --powered-off \(node.name)`"
            )
        )
    }

    /// In an upgrade, others wait until all nodes that serve the API can go.
    mutating func holdWorkersBack() {
        guard campaign.targetVersion != nil else { return }
        guard chosen.contains(where: { indexed.servesAPI($0) && blocked.contains($0) }) else { return }
        let obstacles = findings.filter { $0.severity == .obstacle }
        let waiting = Set(obstacles.compactMap(\.node))
            .subtracting(obstacles.filter { $0.rule != .controlPlaneFirst }.compactMap(\.node))
        let causes = chosen.filter { indexed.isControlPlane($0) && blocked.contains($0) && !waiting.contains(name($0)) }
        let servers = causes.filter(indexed.servesAPI)
        // Servers may wait for a node that only has etcd.
        let awaited = servers.isEmpty ? causes : servers
        holdBack(chosen.filter { !indexed.servesAPI($0) && !awaited.contains($0) }, for: awaited)
    }

    /// - Parameter controlPlane: the nodes that they wait for. The message names the first one.
    mutating func holdBack(_ nodes: [Int], for controlPlane: [Int]) {
        guard let first = controlPlane.first else { return }
        for node in nodes {
            var finding = Finding(
                rule: .controlPlaneFirst,
                severity: .obstacle,
                node: name(node),
                message: "\(name(node)) waits: control-plane node \(name(first)) cannot be upgraded yet",
                fix: "remove the obstacles of \(name(first)) first"
            )
            finding.waitsFor = controlPlane.map(name)
            note(finding)
            exclude(node)
        }
    }
}
