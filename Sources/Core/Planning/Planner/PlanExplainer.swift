package import ClusterModel
package import PlanModel

/// Explains why a node is not in an earlier wave. To find out, it moves the node into each earlier wave and runs the
/// plan verifier.
package struct PlanExplainer: Sendable {
    private let plan: Plan
    private let cluster: Cluster
    /// Each "why not earlier?" answer needs a new search, which is slow. This is the maximum number of such searches.
    private let maxReplans = 12

    package init(_ plan: Plan, on cluster: Cluster) {
        self.plan = plan
        self.cluster = cluster
    }

    /// Explains why the node with this name is in its wave, or why it is not planned. Returns nil if the cluster has no
    /// such node or machine.
    package func explain(_ name: String) -> NodeWaveAssignmentExplanation? {
        guard let node = cluster.node(name) else { return explain(machine: name) }
        let waveIndices = plan.waves.indices.filter { plan.waves[$0].nodes.contains(name) }
        return NodeWaveAssignmentExplanation(
            node: name,
            assignments: assignments(of: name, at: waveIndices),
            findings: plan.findings.filter { $0.node == name },
            skipReason: plan.request.includes(node) ? nil : whyNotChosen(node)
        )
    }

    private func explain(machine name: String) -> NodeWaveAssignmentExplanation? {
        guard plan.request.hasMachine(named: name) else { return nil }
        let isMaintained = plan.request.machines.contains { $0.name == name }
        let isChosen = isMaintained || plan.obstacles.contains { $0.node == name }
        return NodeWaveAssignmentExplanation(
            node: name,
            assignments: [],
            findings: plan.findings.filter { $0.node == name },
            skipReason: isChosen
                ? nil : "either the plan does not select this machine, or the playbook has no steps for its role",
            isMaintainedMachine: isMaintained
        )
    }

    private func whyNotChosen(_ node: Node) -> String {
        if case .replace(let other, _) = plan.request.purpose { return "the plan only replaces \(other)" }
        if plan.request.skippedNodes.contains(node.name) { return "the plan explicitly skips this node" }
        if !plan.request.selector.matches(node.labels) { return "the node's labels do not match the plan's selector" }
        if node.isVirtual, plan.request.nodeNames == nil { return "it is a virtual node for cloud-hosted pods" }
        if plan.request.selects(node) { return "it runs Windows, and Evenkeel maintains only Linux nodes" }
        return "the plan does not include this node"
    }

    private func assignments(of name: String, at waveIndices: [Int]) -> [NodeWaveAssignmentExplanation.AssignedWave] {
        var state = PredictedClusterState(cluster, request: plan.request)
        var result: [NodeWaveAssignmentExplanation.AssignedWave] = []
        var alternatives: [NodeWaveAssignmentExplanation.AlternativeWave] = []
        var replans = 0
        for (index, wave) in plan.waves.enumerated() where index <= waveIndices.last ?? -1 {
            if waveIndices.contains(index) {
                result.append(
                    NodeWaveAssignmentExplanation.AssignedWave(
                        wave: wave.number,
                        version: wave.version,
                        reason: wave.reason,
                        earlier: alternatives
                    )
                )
                alternatives = []
            } else if let own = waveIndices.first(where: { $0 > index }) {
                let trial = NodeFitsEarlierWaveCheck(plan, at: index, adding: name, from: own, in: state.cluster)
                let verdict = trial.verdict(computesCost: replans < maxReplans)
                if case .possible = verdict { replans += 1 }
                alternatives.append(NodeWaveAssignmentExplanation.AlternativeWave(wave: wave.number, verdict: verdict))
            }
            state.apply(wave)
        }
        return result
    }
}
