import ClusterModel

/// A node that failed after its uncordon lacks its new cordon if Evenkeel crashed right after the failure.
struct CordonFailedNode: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard node.progress.hasFailedInService, !node.progress.isCordoned else { return nil }
        return .wait(node.wait(for: "cordoning"), doing: [.cordon(node: node.name)])
    }
}

/// Some software uncordons its node after each boot, as NVIDIA's driver manager does. The node is not proven yet.
///
/// A person who has repaired a failed node may uncordon it.
struct KeepCordon: NodeRule {
    private static let maxUncordons = 3

    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard node.progress.isCordoned, !node.progress.hasFailed, node.progress.externalUncordons < Self.maxUncordons,
            let cluster = run.cluster, run.session.cordons.hasLostCordon(node.name, cluster), run.spec.returnsNodes,
            NodeFitness.uncordonBlocker(of: node.name, cluster, in: run) != nil
        else { return nil }
        return .wait(node.wait(for: "cordoning"), doing: [.cordon(node: node.name)])
    }
}

struct WaitUntilFit: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard run.spec.returnsNodes, let cluster = run.cluster,
            let decision = NodeFitness.awaitFitness(of: node.name, cluster, in: run)
        else { return nil }
        return node.wave.mode == .stopSoon ? .idle : decision
    }
}

struct RecordVerification: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        .record(.verified(node: node.name))
    }
}

/// The node stays cordoned if a gate has failed, or if the run must halt before the gates have passed.
struct WaitForNodeGates: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        if run.recorded.failedGate != nil { return .idle }
        return run.session.gates.awaitGates(beforeReturnOf: node.name, in: run).map {
            node.wave.mode == .stopSoon ? .idle : $0
        }
    }
}

struct ReturnNode: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        if run.spec.returnsNodes { return .wait(node.wait(for: "uncordoning"), doing: [.uncordon(node: node.name)]) }
        guard run.spec.deletesNodes else { return .record(.retired(node: node.name)) }
        return .wait(node.wait(for: "deleting the Node object"), doing: [.deleteNode(node: node.name)])
    }
}

/// An uncordoned node has recovered when its workloads are healthy again. ``WorkOnWave`` has the deadline for that.
struct WaitForWorkloads: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard node.progress.phase == .returned, node.wave.mode == .normal, let cluster = run.cluster else { return nil }
        if let since = run.comparison.returnedNodes.notReadySince[node.name] {
            return .wait(Wait("the node is NotReady again", since: since, deadline: nil))
        }
        let missing = run.session.recovery.workloadsToRecover[node.name, default: []].compactMap {
            run.shortfall(of: $0, in: cluster, nodesAreOut: !run.spec.returnsNodes)
        }
        return missing.min { $0.workload < $1.workload }.map { .wait(node.wait(for: StuckPods.text($0, in: run))) }
    }
}
